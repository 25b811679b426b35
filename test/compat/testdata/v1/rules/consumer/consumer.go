// Package consumer acknowledges too early and ignores a claim.
package consumer

import (
	"database/sql"

	amqp "github.com/rabbitmq/amqp091-go"
)

func EmptyCarts(db *sql.DB, ch *amqp.Channel) error { // handler amqp auto drop
	deliveries, err := ch.Consume("carts", "", true, false, false, false, nil)
	if err != nil {
		return err
	}
	for d := range deliveries {
		if _, err := db.Exec("DELETE FROM carts WHERE id = $1", string(d.Body)); err != nil {
			return err
		}
	}
	return nil
}

//deliverylint:handler broker=amqp ack=return on-error=redeliver
func Reserve(db *sql.DB, d amqp.Delivery) error { // handler amqp return redeliver
	tx, err := db.Begin()
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if _, err := tx.Exec("INSERT INTO inbox (message_id) VALUES ($1) ON CONFLICT DO NOTHING", d.MessageId); err != nil {
		return err
	}
	if _, err := tx.Exec("UPDATE stock SET reserved = reserved + 1 WHERE id = $1", string(d.Body)); err != nil {
		return err
	}
	return tx.Commit()
}
