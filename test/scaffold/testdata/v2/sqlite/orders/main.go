// This command stores and announces an order for each argument, subject=payload, and exits
// with a status. Its route is named after its directory.
package main

import (
	"context"
	"database/sql"
	"log"
	"os"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	_ "modernc.org/sqlite"

	"example.com/written/outbox"
)

func place(ctx context.Context, db *sql.DB, js jetstream.JetStream, subject, payload string) error {
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if _, err := tx.ExecContext(ctx, "INSERT INTO orders (id) VALUES ('an order')"); err != nil {
		return err
	}
	if _, err := outbox.WrapJetStream(outbox.WithTx(ctx, tx), "orders.run", js).Publish(ctx, subject, []byte(payload)); err != nil {
		return err
	}
	return tx.Commit()
}

func run() int {
	db, err := sql.Open("sqlite", os.Getenv("DSN"))
	if err != nil {
		log.Fatal(err)
	}
	outbox.Start(db)
	conn, err := nats.Connect(os.Getenv("NATS_URL"), nats.Timeout(time.Minute))
	if err != nil {
		log.Fatal(err)
	}
	js, err := jetstream.New(conn)
	if err != nil {
		log.Fatal(err)
	}
	outbox.UseJetStream("orders.run", js)
	for _, arg := range os.Args[1:] {
		subject, payload, _ := strings.Cut(arg, "=")
		if payload == "huge" {
			payload = strings.Repeat("x", 2<<20)
		}
		if err := place(context.Background(), db, js, subject, payload); err != nil {
			log.Fatal(err)
		}
	}
	return 0
}

func main() {
	defer outbox.Stop()
	os.Exit(run())
}
