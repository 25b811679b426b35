// Package amqpfirst acks before its work.
package amqpfirst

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
		_ = d.Ack(false)
		var e env.Payload
		if json.Unmarshal(d.Body, &e) != nil {
			continue
		}
		if err := env.Store(db, e.Text); err != nil {
			log.Print(err)
		}
	}
	return nil
}
