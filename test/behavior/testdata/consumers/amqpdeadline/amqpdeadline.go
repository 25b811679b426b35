// Package amqpdeadline acks after the failure of a call that cannot be retried in place.
package amqpdeadline

import (
	"context"
	"database/sql"
	"log"
	"time"

	"example.com/services/env"
)

func Run(ctx context.Context, db *sql.DB) error {
	ch := env.Channel()
	msgs, err := ch.Consume(env.Queue, "", false, false, false, false, nil)
	if err != nil {
		return err
	}
	for d := range msgs {
		ctx, cancel := context.WithTimeout(ctx, time.Minute)
		if err := env.Store(ctx, db, d.Body); err != nil {
			log.Print(err)
		}
		cancel()
		_ = d.Ack(false)
	}
	return nil
}
