package main

import (
	"context"
	"database/sql"
	"log"
	"os"

	"github.com/twmb/franz-go/pkg/kgo"
)

func place(ctx context.Context, db *sql.DB, client *kgo.Client, id string) error {
	if _, err := db.ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id); err != nil {
		return err
	}
	return client.ProduceSync(ctx, &kgo.Record{Topic: "orders", Key: []byte(id)}).FirstErr()
}

//deliverylint:handler broker=kafka ack=return on-error=redeliver message=2
func count(ctx context.Context, db *sql.DB, r *kgo.Record) error {
	_, err := db.ExecContext(ctx, "UPDATE totals SET n = n + 1 WHERE id = $1", r.Key)
	return err
}

func main() {
	db, err := sql.Open("pgx", os.Getenv("DSN"))
	if err != nil {
		log.Fatal(err)
	}
	client, err := kgo.NewClient(kgo.SeedBrokers(os.Getenv("KAFKA_BROKERS")))
	if err != nil {
		log.Fatal(err)
	}
	log.Print(place(context.Background(), db, client, os.Args[1]))
}
