package main

import (
	"context"

	"example.org/testdata/pgx/outbox"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

var db *pgxpool.Pool

func placeOrder(ctx context.Context, id string, payload []byte) error {
	return pgx.BeginFunc(ctx, db, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, "INSERT INTO orders (id) VALUES ($1)", id); err != nil {
			return err
		}
		return outbox.Enqueue(ctx, tx, outbox.Message{Topic: "orders", Key: []byte(id), Payload: payload})
	})
}

// main runs relay in a goroutine.
func relay(ctx context.Context) error {
	return outbox.NewRelay(db, outbox.PublisherFunc(func(ctx context.Context, m outbox.Message) error {
		return send(ctx, m.Topic, m.Key, m.Payload)
	})).Run(ctx)
}

func credit(ctx context.Context, e Event) error {
	return pgx.BeginFunc(ctx, db, func(tx pgx.Tx) error {
		claim, err := tx.Exec(ctx, "INSERT INTO processed_messages (consumer, message_id) VALUES ('credit', $1) ON CONFLICT DO NOTHING", e.MessageID)
		if err != nil || claim.RowsAffected() == 0 {
			return err // nil for a duplicate
		}
		_, err = tx.Exec(ctx, "UPDATE accounts SET balance = balance + $1 WHERE id = $2", e.Amount, e.Account)
		return err
	})
}

func settle(ctx context.Context, e Event) error {
	return pgx.BeginFunc(ctx, db, func(tx pgx.Tx) error {
		claim, err := tx.Exec(ctx, "UPDATE orders SET status = 'paid' WHERE id = $1 AND status = 'pending'", e.Order)
		if err != nil || claim.RowsAffected() == 0 {
			return err // nil for a duplicate
		}
		_, err = tx.Exec(ctx, "UPDATE accounts SET balance = balance + $1 WHERE id = $2", e.Amount, e.Account)
		return err
	})
}

// The column event_version is NOT NULL DEFAULT 0. A late message changes no row.
func setStatus(ctx context.Context, e Event) error {
	_, err := db.Exec(ctx, "UPDATE orders SET status = $1, event_version = $2 WHERE id = $3 AND event_version <= $2", e.Status, e.Version, e.Order)
	return err
}
