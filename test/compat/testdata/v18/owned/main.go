// The command stores an order and its event for each argument, and prints the events that its relay sends.
package main

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log"
	"os"

	"example.org/wired/outbox"
)

func main() {
	if owner, ok := os.LookupEnv("OWNER"); ok {
		outbox.Owner = owner
	}
	db, err := sql.Open("pgx", os.Getenv("DSN"))
	if err != nil {
		log.Fatal(err)
	}
	relay := outbox.NewRelay(db, outbox.PublisherFunc(func(_ context.Context, m outbox.Message) error {
		_, err := fmt.Printf("%s %s %s %q\n", m.Topic, m.Key, m.Payload, m.Headers)
		return err
	}))
	ctx, stop := context.WithCancel(context.Background())
	for _, id := range os.Args[1:] {
		if err := place(ctx, db, id); err != nil {
			log.Fatal(err)
		}
	}
	stop() // the relay still sends what is waiting
	if err := relay.Run(ctx); err != nil {
		log.Fatal(err)
	}
}

func place(ctx context.Context, db *sql.DB, id string) error {
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	if _, err := tx.ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id); err != nil {
		return errors.Join(err, tx.Rollback())
	}
	headers := []outbox.Header{{Key: "tenant", Value: []byte("north")}}
	if err := outbox.Enqueue(ctx, tx, outbox.Message{Topic: "placed", Key: []byte("ann"), Payload: []byte(id), Headers: headers}); err != nil {
		return errors.Join(err, tx.Rollback())
	}
	return tx.Commit()
}
