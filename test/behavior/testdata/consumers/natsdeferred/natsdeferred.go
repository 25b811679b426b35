// Package natsdeferred defers its ack.
package natsdeferred

import (
	"context"
	"database/sql"
	"log"

	"github.com/nats-io/nats.go/jetstream"

	"example.com/services/env"
)

func Run(ctx context.Context, db *sql.DB) error {
	_, err := env.Consumer(ctx, "service").Consume(func(m jetstream.Msg) {
		defer m.Ack()
		if err := env.Store(ctx, db, m.Data()); err != nil {
			log.Print(err)
		}
	})
	return err
}
