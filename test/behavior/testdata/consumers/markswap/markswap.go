// Package markswap changes a status with a conditional update before its effect.
package markswap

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
	res, err := db.ExecContext(ctx, "UPDATE invoices SET status = 'paid' WHERE id = $1 AND status = 'open'", e.ID)
	if err != nil {
		return err
	}
	if n, err := res.RowsAffected(); err != nil || n == 0 {
		return err
	}
	_, err = db.ExecContext(ctx, "UPDATE accounts SET balance = balance + $2 WHERE id = $1", e.ID, e.Amount)
	return err
}
