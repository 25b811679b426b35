package main

import (
	"context"
	"database/sql"

	"example.org/testdata/sql/outbox"
)

var db *sql.DB

func placeOrder(ctx context.Context, id string, payload []byte) error {
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if _, err := tx.ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id); err != nil {
		return err
	}
	if err := outbox.Enqueue(ctx, tx, outbox.Message{Topic: "orders", Key: []byte(id), Payload: payload}); err != nil {
		return err
	}
	return tx.Commit()
}

// main runs relay in a goroutine.
func relay(ctx context.Context) error {
	return outbox.NewRelay(db, outbox.PublisherFunc(func(ctx context.Context, m outbox.Message) error {
		return send(ctx, m.Topic, m.Key, m.Payload)
	})).Run(ctx)
}

func credit(ctx context.Context, e Event) error {
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	claim, err := tx.ExecContext(ctx, "INSERT INTO processed_messages (consumer, message_id) VALUES ('credit', $1) ON CONFLICT DO NOTHING", e.MessageID)
	if err != nil {
		return err
	}
	if n, err := claim.RowsAffected(); err != nil || n == 0 {
		return err // nil for a duplicate
	}
	if _, err := tx.ExecContext(ctx, "UPDATE accounts SET balance = balance + $1 WHERE id = $2", e.Amount, e.Account); err != nil {
		return err
	}
	return tx.Commit()
}

func settle(ctx context.Context, e Event) error {
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	claim, err := tx.ExecContext(ctx, "UPDATE orders SET status = 'paid' WHERE id = $1 AND status = 'pending'", e.Order)
	if err != nil {
		return err
	}
	if n, err := claim.RowsAffected(); err != nil || n == 0 {
		return err // nil for a duplicate
	}
	if _, err := tx.ExecContext(ctx, "UPDATE accounts SET balance = balance + $1 WHERE id = $2", e.Amount, e.Account); err != nil {
		return err
	}
	return tx.Commit()
}

// The column event_version is NOT NULL DEFAULT 0. A late message changes no row.
func setStatus(ctx context.Context, e Event) error {
	_, err := db.ExecContext(ctx, "UPDATE orders SET status = $1, event_version = $2 WHERE id = $3 AND event_version <= $2", e.Status, e.Version, e.Order)
	return err
}
