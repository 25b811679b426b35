package main

import (
	"context"
	"database/sql"
	"log"
	"os"

	"github.com/twmb/franz-go/pkg/kgo"
)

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
	log.Print(count(context.Background(), db, &kgo.Record{Key: []byte(os.Args[1])}))
}
