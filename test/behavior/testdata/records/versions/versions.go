// Package versions does not pass the version of a message to the function that writes.
package versions

import (
	"context"
	"database/sql"
)

type ParcelUpdated struct {
	ID, Status string
	Version    int64
}

//deliverylint:handler ack=return on-error=redeliver message=2
func Handle(ctx context.Context, db *sql.DB, e ParcelUpdated) error {
	return track(ctx, db, e.ID, e.Status)
}

func track(ctx context.Context, db *sql.DB, id, status string) error {
	return SetStatus(ctx, db, id, status)
}

func SetStatus(ctx context.Context, db *sql.DB, id, status string) error {
	_, err := db.ExecContext(ctx, "UPDATE parcels SET status = $2 WHERE id = $1", id, status)
	return err
}
