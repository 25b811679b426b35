// Package plain adds to a balance.
package plain

import (
	"context"
	"database/sql"

	"example.com/services/event"
)

//deliverylint:handler ack=return on-error=redeliver message=2
func Handle(ctx context.Context, db *sql.DB, e event.Envelope) error {
	_, err := db.ExecContext(ctx, "UPDATE accounts SET balance = balance + $2 WHERE id = $1", e.ID, e.Amount)
	return err
}
