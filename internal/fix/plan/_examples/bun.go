package main

import (
	"context"

	"example.org/testdata/bun/outbox"
	"github.com/uptrace/bun"
)

var db *bun.DB

func placeOrder(ctx context.Context, id string, payload []byte) error {
	return db.RunInTx(ctx, nil, func(ctx context.Context, tx bun.Tx) error {
		if _, err := tx.NewInsert().Model(&Order{ID: id}).Exec(ctx); err != nil {
			return err
		}
		return outbox.Enqueue(ctx, tx, outbox.Message{Topic: "orders", Key: []byte(id), Payload: payload})
	})
}

// main runs relay in a goroutine.
func relay(ctx context.Context) error {
	return outbox.NewRelay(db.DB, outbox.PublisherFunc(func(ctx context.Context, m outbox.Message) error {
		return send(ctx, m.Topic, m.Key, m.Payload)
	})).Run(ctx)
}

func credit(ctx context.Context, e Event) error {
	return db.RunInTx(ctx, nil, func(ctx context.Context, tx bun.Tx) error {
		claim, err := tx.ExecContext(ctx, "INSERT INTO processed_messages (consumer, message_id) VALUES ('credit', ?) ON CONFLICT DO NOTHING", e.MessageID)
		if err != nil {
			return err
		}
		if n, err := claim.RowsAffected(); err != nil || n == 0 {
			return err // nil for a duplicate
		}
		_, err = tx.NewUpdate().Table("accounts").Set("balance = balance + ?", e.Amount).Where("id = ?", e.Account).Exec(ctx)
		return err
	})
}

func settle(ctx context.Context, e Event) error {
	return db.RunInTx(ctx, nil, func(ctx context.Context, tx bun.Tx) error {
		claim, err := tx.ExecContext(ctx, "UPDATE orders SET status = 'paid' WHERE id = ? AND status = 'pending'", e.Order)
		if err != nil {
			return err
		}
		if n, err := claim.RowsAffected(); err != nil || n == 0 {
			return err // nil for a duplicate
		}
		_, err = tx.NewUpdate().Table("accounts").Set("balance = balance + ?", e.Amount).Where("id = ?", e.Account).Exec(ctx)
		return err
	})
}

// The column event_version is NOT NULL DEFAULT 0. A late message changes no row.
func setStatus(ctx context.Context, e Event) error {
	_, err := db.NewUpdate().Table("orders").Set("status = ?", e.Status).Set("event_version = ?", e.Version).
		Where("id = ? AND event_version <= ?", e.Order, e.Version).Exec(ctx)
	return err
}
