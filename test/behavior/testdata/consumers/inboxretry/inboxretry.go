// Package inboxretry calls its handler again until it succeeds.
package inboxretry

import (
	"context"
	"database/sql"
	"encoding/json"
	"log"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"example.com/services/env"
)

func Run(ctx context.Context, db *sql.DB) error {
	_, err := env.Consumer(ctx, "service").Consume(func(m jetstream.Msg) {
		if err := retry(ctx, db, m.Data()); err != nil {
			log.Print(err)
			_ = m.NakWithDelay(10 * time.Millisecond)
			return
		}
		_ = m.Ack()
	})
	return err
}

func retry(ctx context.Context, db *sql.DB, body []byte) (err error) {
	for range 3 {
		if err = apply(ctx, db, body); err == nil {
			break
		}
	}
	return err
}

func apply(ctx context.Context, db *sql.DB, body []byte) error {
	var e env.Payload
	if err := json.Unmarshal(body, &e); err != nil {
		return err
	}
	_, err := db.ExecContext(ctx, "UPDATE accounts SET balance = balance + $2 WHERE id = $1", e.ID, e.Amount)
	return err
}
