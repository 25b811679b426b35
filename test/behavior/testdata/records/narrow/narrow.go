// Package narrow has an inbox whose column is too short for both a handler's name and a UUID.
package narrow

import (
	"context"
	"database/sql"

	"example.com/services/event"
)

//deliverylint:handler ack=return on-error=redeliver message=2
func Handle(ctx context.Context, db *sql.DB, e event.Envelope) error {
	_, err := db.ExecContext(ctx, "UPDATE accounts SET points = points + $2 WHERE id = $1", e.ID, e.Amount)
	return err
}

//deliverylint:handler ack=return on-error=redeliver message=2
func Credit(ctx context.Context, db *sql.DB, e event.Envelope) error {
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	res, err := tx.ExecContext(ctx, "INSERT INTO processed_messages (event_id) VALUES ($1) ON CONFLICT DO NOTHING", e.EventID)
	if err != nil {
		return err
	}
	if n, err := res.RowsAffected(); err != nil || n == 0 {
		return err
	}
	if _, err := tx.ExecContext(ctx, "UPDATE accounts SET balance = balance + $2 WHERE id = $1", e.ID, e.Amount); err != nil {
		return err
	}
	return tx.Commit()
}
