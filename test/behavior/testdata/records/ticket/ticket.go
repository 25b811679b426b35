// Package ticket sells seats. Its EventID names a concert.
package ticket

import (
	"context"
	"database/sql"

	"example.com/services/event"
)

//deliverylint:handler ack=return on-error=redeliver message=2
func Handle(ctx context.Context, db *sql.DB, e event.Envelope) error {
	if _, err := db.ExecContext(ctx, "INSERT INTO tickets (event_id, account) VALUES ($1, $2)", e.EventID, e.ID); err != nil {
		return err
	}
	_, err := db.ExecContext(ctx, "UPDATE accounts SET balance = balance + $2 WHERE id = $1", e.ID, e.Amount)
	return err
}
