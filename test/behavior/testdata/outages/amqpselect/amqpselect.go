// Package amqpselect turns on autoAck in a helper, and receives in a select.
package amqpselect

import (
	"context"
	"database/sql"
	"encoding/json"
	"log"

	amqp "github.com/rabbitmq/amqp091-go"

	"example.com/services/env"
)

func subscribe() (<-chan amqp.Delivery, error) {
	return env.Channel().Consume(env.Queue, "", true, false, false, false, nil)
}

func Run(ctx context.Context, db *sql.DB) error {
	msgs, err := subscribe()
	if err != nil {
		return err
	}
	for {
		select {
		case <-ctx.Done():
			return nil
		case d, ok := <-msgs:
			if !ok {
				return nil
			}
			var e env.Payload
			if err := json.Unmarshal(d.Body, &e); err != nil {
				break
			}
			if err := env.Store(ctx, db, e.Text); err != nil {
				log.Print(err)
			}
		}
	}
}
