// Package keyless keeps its records in a table without a key.
package keyless

import (
	"context"
	"database/sql"

	"example.com/services/event"
)

//deliverylint:handler ack=return on-error=redeliver message=2
func Handle(ctx context.Context, db *sql.DB, e event.Envelope) error {
	var seen bool
	if err := db.QueryRowContext(ctx, "SELECT EXISTS (SELECT 1 FROM processed_loosely WHERE event_id = $1)", e.EventID).Scan(&seen); err != nil || seen {
		return err
	}
	if _, err := db.ExecContext(ctx, "UPDATE accounts SET balance = balance + $2 WHERE id = $1", e.ID, e.Amount); err != nil {
		return err
	}
	_, err := db.ExecContext(ctx, "INSERT INTO processed_loosely (event_id) VALUES ($1)", e.EventID)
	return err
}
