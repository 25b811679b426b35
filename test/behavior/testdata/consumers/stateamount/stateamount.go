// Package stateamount stores an amount together with a state that has declared successors.
package stateamount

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
	if e.Text == "shipped" {
		_, err := db.ExecContext(ctx, "UPDATE sales SET status = 'shipped' WHERE id = $1", e.ID)
		return err
	}
	_, err := db.ExecContext(ctx, "UPDATE sales SET status = 'paid', amount = $2 WHERE id = $1", e.ID, e.Amount)
	return err
}
