// Package orders has an outbox that takes no options, and a publish that passes none.
package orders

import (
	"context"
	"database/sql"

	"github.com/nats-io/nats.go/jetstream"
)

func Place(ctx context.Context, db *sql.DB, js jetstream.JetStream, id string) error {
	if _, err := db.ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id); err != nil {
		return err
	}
	_, err := js.Publish(ctx, "shop.placed", []byte(id))
	return err
}

func Add(ctx context.Context, tx *sql.Tx, topic string, data []byte) error {
	_, err := tx.ExecContext(ctx, "INSERT INTO outbox (topic, data) VALUES ($1, $2)", topic, data)
	return err
}

// Relay sends the oldest row.
func Relay(ctx context.Context, db *sql.DB, js jetstream.JetStream) error {
	var id int
	var topic string
	var data []byte
	if err := db.QueryRowContext(ctx, "SELECT id, topic, data FROM outbox ORDER BY id LIMIT 1").Scan(&id, &topic, &data); err != nil {
		return err
	}
	if _, err := js.Publish(ctx, topic, data); err != nil {
		return err
	}
	_, err := db.ExecContext(ctx, "DELETE FROM outbox WHERE id = $1", id)
	return err
}
