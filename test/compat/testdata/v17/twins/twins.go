// Package twins has several findings of one category in each function.
package twins

import (
	"context"
	"database/sql"

	amqp "github.com/rabbitmq/amqp091-go"
)

func Transfer(db *sql.DB, d amqp.Delivery) error {
	if _, err := db.Exec("UPDATE wallets SET cents = cents - 1 WHERE id = $1", d.UserId); err != nil {
		return err
	}
	if _, err := db.Exec("UPDATE wallets SET cents = cents + 1 WHERE id = $1", d.ReplyTo); err != nil {
		return err
	}
	if _, err := db.Exec("UPDATE wallets SET points = points + 1 WHERE id = $1", d.UserId); err != nil {
		return err
	}
	return d.Ack(false)
}

func Place(ctx context.Context, db *sql.DB, ch *amqp.Channel, id string) error {
	if _, err := db.Exec("INSERT INTO orders (id, status) VALUES ($1, 'placed')", id); err != nil {
		return err
	}
	if err := ch.PublishWithContext(ctx, "", "placed", false, false, amqp.Publishing{Body: []byte(id)}); err != nil {
		return err
	}
	if err := ch.PublishWithContext(ctx, "", "reserved", false, false, amqp.Publishing{Body: []byte(id)}); err != nil {
		return err
	}
	return ch.PublishWithContext(ctx, "", "placed", false, false, amqp.Publishing{Body: []byte("copy of " + id)})
}
