// Package amqpfailure acks after a failure.
package amqpfailure

import (
	"context"
	"database/sql"
	"log"

	"example.com/services/env"
)

func Run(ctx context.Context, db *sql.DB) error {
	ch := env.Channel()
	msgs, err := ch.Consume(env.Queue, "", false, false, false, false, nil)
	if err != nil {
		return err
	}
	for d := range msgs {
		err := env.Store(ctx, db, d.Body)
		if err != nil {
			log.Print(err)
		}
		if err = d.Ack(false); err != nil {
			return err
		}
	}
	return nil
}
