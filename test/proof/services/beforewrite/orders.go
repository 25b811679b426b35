// Package beforewrite tells of a paid order and stores it then.
package beforewrite

import (
	"context"
	"database/sql"

	"github.com/deliverylint/deliverylint/test/proof/services/events"
)

// Orders are the orders of a shop.
type Orders struct {
	db  *sql.DB
	pub *events.Publisher
}

// New makes the service.
func New(db *sql.DB, pub *events.Publisher) *Orders { return &Orders{db, pub} }

// Pay marks an order as paid.
func (o *Orders) Pay(ctx context.Context, id string) error {
	//example:begin publishoutsidetx/before-write:wrong
	if err := o.pub.OrderPaid(ctx, id); err != nil {
		return err
	}
	_, err := o.db.ExecContext(ctx, `UPDATE orders SET state = 'paid' WHERE id = $1`, id)
	//example:end
	return err
}
