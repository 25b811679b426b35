// Package dedupe has the duplicate check of all services.
package dedupe

import (
	"context"
	"database/sql"
)

func Once(ctx context.Context, db *sql.DB, id string, work func() error) error {
	var n int
	if err := db.QueryRowContext(ctx, "SELECT count(*) FROM processed_messages WHERE id = $1", id).Scan(&n); err != nil {
		return err
	}
	if n > 0 {
		return nil
	}
	if err := work(); err != nil {
		return err
	}
	_, err := db.ExecContext(ctx, "INSERT INTO processed_messages (id) VALUES ($1)", id)
	return err
}
