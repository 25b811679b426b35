// Package quiet records the message after its commit, and ignores a conflict.
package quiet

import (
	"context"
	"database/sql"

	"example.com/services/event"
)

//deliverylint:handler ack=return on-error=redeliver message=2
func Handle(ctx context.Context, db *sql.DB, e event.Envelope) error {
	var seen bool
	if err := db.QueryRowContext(ctx, "SELECT EXISTS (SELECT 1 FROM processed_quietly WHERE event_id = $1)", e.EventID).Scan(&seen); err != nil || seen {
		return err
	}
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if _, err := tx.ExecContext(ctx, "UPDATE accounts SET balance = balance + $2 WHERE id = $1", e.ID, e.Amount); err != nil {
		return err
	}
	if err := tx.Commit(); err != nil {
		return err
	}
	_, err = db.ExecContext(ctx, "INSERT INTO processed_quietly (event_id) VALUES ($1) ON CONFLICT DO NOTHING", e.EventID)
	return err
}
