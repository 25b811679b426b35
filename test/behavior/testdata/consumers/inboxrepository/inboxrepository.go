// Package inboxrepository writes through a repository that takes no context and hides its errors.
package inboxrepository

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
	return (&ledger{db}).Add(e.ID, e.Amount)
}

type ledger struct{ db *sql.DB }

func (l *ledger) Add(id string, amount int) error {
	if _, err := l.db.Exec("UPDATE accounts SET balance = balance + $2 WHERE id = $1", id, amount); err != nil {
		return sql.ErrNoRows
	}
	return nil
}
