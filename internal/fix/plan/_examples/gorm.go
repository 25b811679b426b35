package main

import (
	"context"

	"example.org/testdata/gorm/outbox"
	"gorm.io/gorm"
)

var db *gorm.DB

func placeOrder(ctx context.Context, id string, payload []byte) error {
	return db.WithContext(ctx).Transaction(func(tx *gorm.DB) error {
		if err := tx.Create(&Order{ID: id}).Error; err != nil {
			return err
		}
		return outbox.Enqueue(ctx, tx, outbox.Message{Topic: "orders", Key: []byte(id), Payload: payload})
	})
}

// main runs relay in a goroutine.
func relay(ctx context.Context) error {
	pool, err := db.DB()
	if err != nil {
		return err
	}
	return outbox.NewRelay(pool, outbox.PublisherFunc(func(ctx context.Context, m outbox.Message) error {
		return send(ctx, m.Topic, m.Key, m.Payload)
	})).Run(ctx)
}

func credit(ctx context.Context, e Event) error {
	return db.WithContext(ctx).Transaction(func(tx *gorm.DB) error {
		claim := tx.Exec("INSERT INTO processed_messages (consumer, message_id) VALUES ('credit', ?) ON CONFLICT DO NOTHING", e.MessageID)
		if claim.Error != nil || claim.RowsAffected == 0 {
			return claim.Error // nil for a duplicate
		}
		return tx.Table("accounts").Where("id = ?", e.Account).Update("balance", gorm.Expr("balance + ?", e.Amount)).Error
	})
}

func settle(ctx context.Context, e Event) error {
	return db.WithContext(ctx).Transaction(func(tx *gorm.DB) error {
		claim := tx.Exec("UPDATE orders SET status = 'paid' WHERE id = ? AND status = 'pending'", e.Order)
		if claim.Error != nil || claim.RowsAffected == 0 {
			return claim.Error // nil for a duplicate
		}
		return tx.Table("accounts").Where("id = ?", e.Account).Update("balance", gorm.Expr("balance + ?", e.Amount)).Error
	})
}

// The column event_version is NOT NULL DEFAULT 0. A late message changes no row.
// Do not use Save, which inserts if no row matches.
func setStatus(ctx context.Context, e Event) error {
	return db.WithContext(ctx).Model(&Order{}).Where("id = ? AND event_version <= ?", e.Order, e.Version).
		Updates(map[string]any{"status": e.Status, "event_version": e.Version}).Error
}
