// Package amqporder overwrites a value, which a retry could do after a newer message.
package amqporder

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
		"x-expires": int64(300_000), "x-dead-letter-exchange": "amq.fanout", "x-queue-type": "quorum", "x-delivery-limit": 1,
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
		if _, err := db.Exec("UPDATE orders SET note = $2 WHERE id = $1", e.ID, e.Text); err != nil {
			log.Print(err)
		}
		_ = d.Ack(false)
	}
	return nil
}
