// Package status tests a status before its transaction.
package status

import (
	"context"
	"database/sql"

	"example.com/services/event"
)

//deliverylint:handler ack=return on-error=redeliver message=2
func Handle(ctx context.Context, db *sql.DB, e event.Envelope) error {
	var status string
	if err := db.QueryRowContext(ctx, "SELECT status FROM purchases WHERE id = $1", e.ID).Scan(&status); err != nil {
		return err
	}
	if status != "pending" {
		return nil
	}
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if _, err := tx.ExecContext(ctx, "UPDATE purchases SET status = 'paid' WHERE id = $1", e.ID); err != nil {
		return err
	}
	if _, err := tx.ExecContext(ctx, "UPDATE accounts SET balance = balance + $2 WHERE id = $1", e.ID, e.Amount); err != nil {
		return err
	}
	return tx.Commit()
}
