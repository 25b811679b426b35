// Package markstatus sets a status before its effect, in the branch of its check.
package markstatus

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
	c, err := env.JetStream().CreateConsumer(ctx, env.Queue, jetstream.ConsumerConfig{Durable: "service", AckWait: time.Hour, MaxDeliver: 5})
	if err != nil {
		return err
	}
	_, err = c.Consume(func(m jetstream.Msg) {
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
	var status string
	if err := db.QueryRowContext(ctx, "SELECT status FROM invoices WHERE id = $1", e.ID).Scan(&status); err != nil {
		return err
	}
	if status == "open" {
		if _, err := db.ExecContext(ctx, "UPDATE invoices SET status = 'paid' WHERE id = $1", e.ID); err != nil {
			return err
		}
		_, err := db.ExecContext(ctx, "UPDATE accounts SET balance = balance + $2 WHERE id = $1", e.ID, e.Amount)
		return err
	}
	return nil
}
