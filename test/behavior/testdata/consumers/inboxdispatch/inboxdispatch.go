// Package inboxdispatch registers two handlers with one dispatcher, which they share with a decorator.
package inboxdispatch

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
	if err := subscribe(ctx, "ledger", logged{&ledger{db}}); err != nil {
		return err
	}
	return subscribe(ctx, "loyalty", &loyalty{db})
}

func subscribe(ctx context.Context, name string, h handler) error {
	_, err := env.Consumer(ctx, name).Consume(func(m jetstream.Msg) {
		var e env.Payload
		if err := json.Unmarshal(m.Data(), &e); err != nil {
			_ = m.Term()
			return
		}
		if err := h.Handle(ctx, e); err != nil {
			log.Print(err)
			_ = m.NakWithDelay(10 * time.Millisecond)
			return
		}
		_ = m.Ack()
	})
	return err
}

type handler interface {
	Handle(context.Context, env.Payload) error
}

type logged struct{ next handler }

func (l logged) Handle(ctx context.Context, e env.Payload) error {
	log.Print(e.EventID)
	return l.next.Handle(ctx, e)
}

type ledger struct{ db *sql.DB }

func (l *ledger) Handle(ctx context.Context, e env.Payload) error {
	_, err := l.db.ExecContext(ctx, "UPDATE accounts SET balance = balance + $2 WHERE id = $1", e.ID, e.Amount)
	return err
}

type loyalty struct{ db *sql.DB }

func (l *loyalty) Handle(ctx context.Context, e env.Payload) error {
	_, err := l.db.ExecContext(ctx, "UPDATE accounts SET points = points + $2 WHERE id = $1", e.ID, e.Amount)
	return err
}
