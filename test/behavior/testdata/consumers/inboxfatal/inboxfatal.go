// Package inboxfatal exits if its write fails, which a duplicate must not trigger.
package inboxfatal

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
	(&ledger{db}).Add(ctx, e.ID, e.Amount)
	return nil
}

type ledger struct{ db *sql.DB }

func (l *ledger) Add(ctx context.Context, id string, amount int) {
	if _, err := l.db.ExecContext(ctx, "UPDATE accounts SET balance = balance + $2 WHERE id = $1", id, amount); err != nil {
		log.Fatal(err)
	}
}
