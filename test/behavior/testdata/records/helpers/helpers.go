// Package helpers gives its pool to a function for each of the check, the work and the record.
package helpers

import (
	"context"
	"database/sql"

	"example.com/services/event"
)

//deliverylint:handler ack=return on-error=redeliver message=2
func Handle(ctx context.Context, db *sql.DB, e event.Envelope) error {
	if seen, err := wasHandled(ctx, db, e.EventID); err != nil || seen {
		return err
	}
	if err := credit(ctx, db, e.ID, e.Amount); err != nil {
		return err
	}
	return markHandled(ctx, db, e.EventID)
}

// Grant handles no message, and keeps passing the pool.
func Grant(ctx context.Context, db *sql.DB, account string) error {
	return credit(ctx, db, account, 5)
}

func wasHandled(ctx context.Context, db *sql.DB, id string) (seen bool, err error) {
	err = db.QueryRowContext(ctx, "SELECT EXISTS (SELECT 1 FROM handled_events WHERE event_id = $1)", id).Scan(&seen)
	return seen, err
}

func credit(ctx context.Context, db *sql.DB, account string, amount int) error {
	_, err := db.ExecContext(ctx, "UPDATE accounts SET balance = balance + $2 WHERE id = $1", account, amount)
	return err
}

func markHandled(ctx context.Context, db *sql.DB, id string) error {
	_, err := db.ExecContext(ctx, "INSERT INTO handled_events (event_id) VALUES ($1)", id)
	return err
}
