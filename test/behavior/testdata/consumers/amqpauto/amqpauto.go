// Package amqpauto consumes with autoAck.
package amqpauto

import (
	"context"
	"database/sql"
	"log"

	"example.com/services/env"
)

func Run(ctx context.Context, db *sql.DB) error {
	ch := env.Channel()
	msgs, err := ch.Consume(env.Queue, "", true, false, false, false, nil)
	if err != nil {
		return err
	}
	for d := range msgs {
		if err := env.Store(ctx, db, d.Body); err != nil {
			log.Print(err)
		}
	}
	return nil
}
