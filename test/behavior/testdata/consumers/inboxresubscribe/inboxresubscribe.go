// Package inboxresubscribe registers one handler twice, so one claim would skip its second run.
package inboxresubscribe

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
	l := &ledger{db}
	if err := subscribe(ctx, "first", logged{l}); err != nil {
		return err
	}
	return subscribe(ctx, "second", l)
}

func subscribe(ctx context.Context, name string, h handler) error {
	_, err := env.Consumer(ctx, name).Consume(func(m jetstream.Msg) {
		var e env.Payload
		if err := json.Unmarshal(m.Data(), &e); err != nil {
			_ = m.Term()
			return
		}
		if err := h.Apply(ctx, e); err != nil {
			log.Print(err)
			_ = m.NakWithDelay(10 * time.Millisecond)
			return
		}
		_ = m.Ack()
	})
	return err
}

type handler interface {
	Apply(context.Context, env.Payload) error
}

type logged struct{ next handler }

func (l logged) Apply(ctx context.Context, e env.Payload) error {
	log.Print(e.EventID)
	return l.next.Apply(ctx, e)
}

type ledger struct{ db *sql.DB }

func (l *ledger) Apply(ctx context.Context, e env.Payload) error {
	_, err := l.db.ExecContext(ctx, "UPDATE accounts SET balance = balance + $2 WHERE id = $1", e.ID, e.Amount)
	return err
}
