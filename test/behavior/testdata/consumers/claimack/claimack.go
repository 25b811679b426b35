// Package claimack ignores its claim and acks in the same function.
package claimack

import (
	"context"
	"database/sql"
	"encoding/json"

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
		if err := handle(ctx, db, d); err != nil {
			_ = d.Nack(false, true)
		}
	}
	return nil
}

func handle(ctx context.Context, db *sql.DB, d amqp.Delivery) error {
	var e struct {
		ID     string
		Amount int
	}
	if err := json.Unmarshal(d.Body, &e); err != nil {
		return err
	}
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if _, err := tx.ExecContext(ctx, "INSERT INTO processed_messages (event_id) VALUES ($1) ON CONFLICT DO NOTHING", d.MessageId); err != nil {
		return err
	}
	if _, err := tx.ExecContext(ctx, "UPDATE accounts SET balance = balance + $2 WHERE id = $1", e.ID, e.Amount); err != nil {
		return err
	}
	if err := tx.Commit(); err != nil {
		return err
	}
	return d.Ack(false)
}
