// Package natsfirst acks first.
package natsfirst

import (
	"context"
	"database/sql"
	"log"

	"github.com/nats-io/nats.go/jetstream"

	"example.com/services/env"
)

func Run(ctx context.Context, db *sql.DB) error {
	_, err := env.Consumer(ctx, "service").Consume(func(m jetstream.Msg) {
		_ = m.Ack()
		if err := env.Store(ctx, db, m.Data()); err != nil {
			log.Print(err)
		}
	})
	return err
}
