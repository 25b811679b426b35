// Package dualwrite stores a payment and tells of it, in no transaction.
package dualwrite

import (
	"context"
	"database/sql"
)

// A Publisher announces changes to orders.
type Publisher interface {
	OrderPaid(ctx context.Context, id string) error
}

// Orders are the orders of a shop.
type Orders struct {
	db  *sql.DB
	pub Publisher
}

// New makes the service.
func New(db *sql.DB, pub Publisher) *Orders { return &Orders{db, pub} }

// Pay keeps the payment of an order.
func (o *Orders) Pay(ctx context.Context, id string) error {
	//example:begin publishoutsidetx/dual-write:wrong
	if _, err := o.db.ExecContext(ctx, `INSERT INTO payments (id, account, cents) VALUES ($1, 'shop', 100)`, id); err != nil {
		return err
	}
	return o.pub.OrderPaid(ctx, id)
	//example:end
}
