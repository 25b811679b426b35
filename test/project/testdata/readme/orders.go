package shop

import (
	"context"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/nats-io/nats.go/jetstream"
)

func Place(ctx context.Context, db *pgxpool.Pool, js jetstream.JetStream, id string, event []byte) error {
	tx, err := db.Begin(ctx)
	if err != nil {
		return err
	}
	defer tx.Rollback(ctx)
	if _, err := tx.Exec(ctx, `INSERT INTO orders (id) VALUES ($1)`, id); err != nil {
		return err
	}
	if err := tx.Commit(ctx); err != nil {
		return err
	}
	_, err = js.Publish(ctx, "orders.placed", event)
	return err
}

func Relay(ctx context.Context, db *pgxpool.Pool, js jetstream.JetStream) error {
	for {
		var (
			id      int64
			topic   string
			payload []byte
		)
		row := db.QueryRow(ctx, `SELECT id, topic, payload FROM outbox ORDER BY id LIMIT 1`)
		if err := row.Scan(&id, &topic, &payload); err != nil {
			return err
		}
		if _, err := js.Publish(ctx, topic, payload); err != nil {
			return err
		}
		if _, err := db.Exec(ctx, `DELETE FROM outbox WHERE id = $1`, id); err != nil {
			return err
		}
	}
}

func StartRelay(ctx context.Context, db *pgxpool.Pool, js jetstream.JetStream) { go Relay(ctx, db, js) }
