// Package natstwice acks both during and after the work.
package natstwice

import (
	"context"
	"database/sql"
	"log"

	"github.com/nats-io/nats.go/jetstream"

	"example.com/services/env"
)

func Run(ctx context.Context, db *sql.DB) error {
	_, err := env.Consumer(ctx, "service").Consume(func(m jetstream.Msg) {
		done := make(chan error)
		go func() { done <- env.Store(ctx, db, m.Data()) }()
		_ = m.Ack()
		if err := <-done; err != nil {
			log.Print(err)
			return
		}
		_ = m.Ack()
	})
	return err
}
