// Package amqpfirst acks first and has early returns.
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
	ch := env.Channel()
	msgs, err := ch.Consume(env.Queue, "", false, false, false, false, nil)
	if err != nil {
		return err
	}
	for d := range msgs {
		handle(ctx, db, d)
	}
	return nil
}

func handle(ctx context.Context, db *sql.DB, d amqp.Delivery) {
	_ = d.Ack(false)
	var e env.Payload
	if err := json.Unmarshal(d.Body, &e); err != nil {
		log.Print(err)
		return
	}
	if _, err := db.ExecContext(ctx, "INSERT INTO documents (body) VALUES ($1) ON CONFLICT DO NOTHING", e.Text); err != nil {
		log.Print(err)
		return
	}
}
