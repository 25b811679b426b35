package stock

import (
	"context"
	"database/sql"
	"errors"
	"fmt"

	"example.com/warehouse/internal/database"
)

var ErrNotFound = errors.New("not found")

type Publisher interface {
	Emit(ctx context.Context, topic string, event any) error
}

type Manager struct {
	db     *sql.DB
	events Publisher
}

func NewManager(db *sql.DB, p Publisher) *Manager { return &Manager{db: db, events: p} }

func (m *Manager) Pack(ctx context.Context, id string) error {
	err := database.WithTx(ctx, m.db, func(tx *sql.Tx) error {
		res, err := tx.ExecContext(ctx, `UPDATE picklists SET status = 'packed' WHERE id = $1 AND status = 'open'`, id)
		if err != nil {
			return err
		}
		if n, _ := res.RowsAffected(); n == 0 {
			return ErrNotFound
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("pack %s: %w", id, err)
	}
	return m.events.Emit(ctx, TopicPicklistPacked, map[string]string{"picklist_id": id})
}

func (m *Manager) Deduct(ctx context.Context, e ItemSold) error {
	return database.WithTx(ctx, m.db, func(tx *sql.Tx) error {
		var onHand int64
		if err := tx.QueryRowContext(ctx, `SELECT on_hand FROM items WHERE sku = $1 FOR UPDATE`, e.Sku).Scan(&onHand); err != nil {
			return err
		}
		_, err := tx.ExecContext(ctx, `UPDATE items SET on_hand = $2 WHERE sku = $1`, e.Sku, onHand-e.Quantity)
		return err
	})
}

func (m *Manager) Restock(ctx context.Context, e GoodsReceived) error {
	var n int
	if err := m.db.QueryRowContext(ctx, `SELECT count(*) FROM inbox WHERE message_id = $1`, e.EventID).Scan(&n); err != nil {
		return err
	}
	if n > 0 {
		return nil
	}
	err := database.WithTx(ctx, m.db, func(tx *sql.Tx) error {
		_, err := tx.ExecContext(ctx, `UPDATE items SET on_hand = on_hand + $2 WHERE sku = $1`, e.Sku, e.Quantity)
		return err
	})
	if err != nil {
		return err
	}
	_, err = m.db.ExecContext(ctx, `INSERT INTO inbox (message_id) VALUES ($1) ON CONFLICT DO NOTHING`, e.EventID)
	return err
}

func (m *Manager) Reprice(ctx context.Context, e PriceChanged) error {
	_, err := m.db.ExecContext(ctx, `UPDATE items SET price_cents = $2, revision = $3 WHERE sku = $1`, e.Sku, e.PriceCents, e.Revision)
	return err
}
