// Package bonus has work that reads the records: a first deposit earns a bonus.
package bonus

import (
	"context"
	"database/sql"

	"example.com/services/event"
)

//deliverylint:handler ack=return on-error=redeliver message=2
func Handle(ctx context.Context, db *sql.DB, e event.Envelope) error {
	var seen bool
	if err := db.QueryRowContext(ctx, "SELECT EXISTS (SELECT 1 FROM deposits WHERE event_id = $1)", e.EventID).Scan(&seen); err != nil || seen {
		return err
	}
	if _, err := db.ExecContext(ctx, "UPDATE accounts SET balance = balance + 500 WHERE id = $1 AND NOT EXISTS (SELECT 1 FROM deposits WHERE account = $1)", e.ID); err != nil {
		return err
	}
	if _, err := db.ExecContext(ctx, "UPDATE accounts SET balance = balance + $2 WHERE id = $1", e.ID, e.Amount); err != nil {
		return err
	}
	_, err := db.ExecContext(ctx, "INSERT INTO deposits (event_id, account) VALUES ($1, $2)", e.EventID, e.ID)
	return err
}
