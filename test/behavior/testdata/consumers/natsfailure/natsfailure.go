// Package natsfailure acks after a failure.
package natsfailure

import (
	"context"
	"database/sql"
	"log"

	"github.com/nats-io/nats.go/jetstream"

	"example.com/services/env"
)

func Run(ctx context.Context, db *sql.DB) error {
	_, err := env.Consumer(ctx, "service").Consume(func(m jetstream.Msg) {
		if err := env.Store(ctx, db, m.Data()); err != nil {
			log.Print(err)
		}
		_ = m.Ack()
	})
	return err
}
