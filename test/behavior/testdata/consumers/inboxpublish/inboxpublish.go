// Package inboxpublish relies on redelivery to repeat what follows its commit.
package inboxpublish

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
		var e env.Payload
		if err := json.Unmarshal(m.Data(), &e); err != nil {
			_ = m.Term()
			return
		}
		if err := apply(ctx, db, e); err != nil {
			log.Print(err)
			_ = m.NakWithDelay(10 * time.Millisecond)
			return
		}
		_ = m.Ack()
	})
	return err
}

func apply(ctx context.Context, db *sql.DB, e env.Payload) error {
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if _, err := tx.ExecContext(ctx, "UPDATE accounts SET balance = balance + $2 WHERE id = $1", e.ID, e.Amount); err != nil {
		return err
	}
	if err := tx.Commit(); err != nil {
		return err
	}
	// The first publish fails, because no stream has its subject.
	subject := env.Queue
	if attempts++; attempts == 1 {
		subject = "missing"
	}
	if e.Text == "" {
		return nil
	}
	_, err = env.JetStream().Publish(ctx, subject, []byte(e.Text))
	return err
}

var attempts int
