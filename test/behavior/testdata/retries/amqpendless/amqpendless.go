// Package amqpendless acks a failure, on a queue that would requeue it forever.
package amqpendless

import (
	"context"
	"database/sql"
	"encoding/json"
	"log"

	amqp "github.com/rabbitmq/amqp091-go"

	"example.com/services/env"
)

func Run(ctx context.Context, db *sql.DB) error {
	ch := env.Must(env.Must(amqp.Dial(env.Address)).Channel())
	env.Must(ch, ch.Qos(1, 0, false))
	q, err := ch.QueueDeclare(env.Queue, true, false, false, false, amqp.Table{
		"x-expires": int64(300_000),
	})
	if err != nil {
		return err
	}
	deliveries, err := ch.ConsumeWithContext(ctx, q.Name, "", false, false, false, false, nil)
	if err != nil {
		return err
	}
	for d := range deliveries {
		var e env.Payload
		if json.Unmarshal(d.Body, &e) != nil {
			_ = d.Ack(false)
			continue
		}
		if err := env.Store(db, e.Text); err != nil {
			log.Print(err)
		}
		_ = d.Ack(false)
	}
	return nil
}
