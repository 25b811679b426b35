// Package foreign has a record that refers to a row which the work creates.
package foreign

import (
	"context"
	"database/sql"

	"example.com/services/event"
)

//deliverylint:handler ack=return on-error=redeliver message=2
func Handle(ctx context.Context, db *sql.DB, e event.Envelope) error {
	var seen bool
	if err := db.QueryRowContext(ctx, "SELECT EXISTS (SELECT 1 FROM openings WHERE event_id = $1)", e.EventID).Scan(&seen); err != nil || seen {
		return err
	}
	if _, err := db.ExecContext(ctx, "INSERT INTO accounts (id, balance) VALUES ($1, $2) ON CONFLICT (id) DO UPDATE SET balance = accounts.balance + $2", e.ID, e.Amount); err != nil {
		return err
	}
	_, err := db.ExecContext(ctx, "INSERT INTO openings (event_id, account) VALUES ($1, $2)", e.EventID, e.ID)
	return err
}
