// Package statenamed stores states whose order the settings declare.
package statenamed

import (
	"context"
	"database/sql"
	"encoding/json"
	"log"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"example.com/services/env"
)

// A notice has no version or time.
type notice struct{ ID, Text string }

func Run(ctx context.Context, db *sql.DB) error {
	_, err := env.Consumer(ctx, "service").Consume(func(m jetstream.Msg) {
		var e notice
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

func apply(ctx context.Context, db *sql.DB, e notice) error {
	if e.Text == "paid" {
		_, err := db.ExecContext(ctx, "UPDATE bank_payments SET status = 'paid' WHERE id = $1", e.ID)
		return err
	}
	_, err := db.ExecContext(ctx, "UPDATE bank_payments SET status = 'failed' WHERE id = $1", e.ID)
	return err
}
