//go:build ignore

package withgorm

import (
	"context"
	"encoding/json"

	"gorm.io/gorm"
	"gorm.io/gorm/clause"

	"github.com/deliverylint/deliverylint/test/proof/examples/withgorm/outbox"
)

func (s *Shop) credit(ctx context.Context, data []byte) error {
	var e credited
	if err := json.Unmarshal(data, &e); err != nil {
		return err
	}
	//example:begin claim/gorm
	return s.db.WithContext(ctx).Transaction(func(tx *gorm.DB) error {
		// The two fields are the primary key. The model has no associations, which a duplicate would still save.
		// e.ID must differ for each message, and be the same in each delivery of it. With the ID of an account
		// or an order, every later message about it would be dropped.
		res := tx.Clauses(clause.OnConflict{DoNothing: true}).Create(&HandledMessage{Consumer: "credits", MessageID: e.ID})
		if res.Error != nil || res.RowsAffected == 0 {
			return res.Error // nil for a duplicate, which is then acknowledged
		}
		return tx.Model(&Account{}).Where("id = ?", e.Account).Update("cents", gorm.Expr("cents + ?", e.Cents)).Error
	})
	//example:end
}

func (s *Shop) track(ctx context.Context, data []byte) error {
	var e statusChanged
	if err := json.Unmarshal(data, &e); err != nil {
		return err
	}
	//example:begin version/gorm
	// The row exists, and its version is never NULL. A late message changes no row, which is no error.
	// Do not use Save: it falls back to an upsert if no row matches.
	return s.db.WithContext(ctx).Model(&Shipment{}).Where("id = ? AND version < ?", e.Order, e.Version).
		Updates(map[string]any{"status": e.Status, "version": e.Version}).Error
	//example:end
}

// Pay marks an order as paid.
func (s *Shop) Pay(ctx context.Context, id string) error {
	//example:begin outbox/gorm
	return s.db.WithContext(ctx).Transaction(func(tx *gorm.DB) error {
		res := tx.Model(&Order{}).Where("id = ? AND state = 'new'", id).Update("state", "paid")
		if res.Error != nil || res.RowsAffected == 0 {
			return res.Error
		}
		event := outbox.Message{Topic: "orders.paid", Key: []byte(id), Payload: []byte(id)}
		return outbox.Enqueue(ctx, tx, event)
	})
	//example:end
}

// Relay sends the stored events until ctx is done.
func (s *Shop) Relay(ctx context.Context) error {
	//example:begin outbox/gorm
	// In a goroutine that main starts, with the publisher for your broker:
	pool, err := s.db.DB()
	if err != nil {
		return err
	}
	return outbox.NewRelay(pool, outbox.NewNATS(s.js)).Run(ctx)
	//example:end
}
