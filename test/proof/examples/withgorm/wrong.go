package withgorm

import (
	"context"
	"encoding/json"

	"gorm.io/gorm"
)

func (s *Shop) credit(ctx context.Context, data []byte) error {
	var e credited
	if err := json.Unmarshal(data, &e); err != nil {
		return err
	}
	return s.db.WithContext(ctx).Model(&Account{}).Where("id = ?", e.Account).Update("cents", gorm.Expr("cents + ?", e.Cents)).Error
}

func (s *Shop) track(ctx context.Context, data []byte) error {
	var e statusChanged
	if err := json.Unmarshal(data, &e); err != nil {
		return err
	}
	return s.db.WithContext(ctx).Model(&Shipment{}).Where("id = ?", e.Order).
		Updates(map[string]any{"status": e.Status, "version": e.Version}).Error
}

// Pay marks an order as paid.
func (s *Shop) Pay(ctx context.Context, id string) error {
	res := s.db.WithContext(ctx).Model(&Order{}).Where("id = ? AND state = 'new'", id).Update("state", "paid")
	if res.Error != nil || res.RowsAffected == 0 {
		return res.Error
	}
	_, err := s.js.Publish(ctx, "orders.paid", []byte(id))
	return err
}

// Relay has nothing to send.
func (s *Shop) Relay(context.Context) error { return nil }
