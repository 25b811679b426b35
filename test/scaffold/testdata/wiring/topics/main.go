package main

import (
	"context"
	"database/sql"

	"github.com/twmb/franz-go/pkg/kgo"
)

func producer(topic string) *kgo.Client {
	opts := []kgo.Opt{kgo.SeedBrokers("kafka")}
	opts = append(opts, kgo.DefaultProduceTopic(topic))
	client, _ := kgo.NewClient(opts...)
	return client
}

func charge(ctx context.Context, db *sql.DB, client *kgo.Client) error {
	db.Exec("UPDATE orders SET paid = true")
	return client.ProduceSync(ctx, &kgo.Record{}).FirstErr()
}

func book(ctx context.Context, db *sql.DB, client *kgo.Client) (int64, error) {
	db.Exec("UPDATE orders SET booked = true")
	results := client.ProduceSync(ctx, &kgo.Record{Topic: "ledger"})
	return results[0].Record.Offset, results.FirstErr()
}

func main() {
	db, _ := sql.Open("pgx", "")
	charge(context.Background(), db, producer("charges"))
	book(context.Background(), db, producer("refunds"))
}
