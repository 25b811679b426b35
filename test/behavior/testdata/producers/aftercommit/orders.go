// Package aftercommit publishes after the commit.
package aftercommit

import (
	"context"
	"database/sql"

	"example.com/services/events"
)

func Place(ctx context.Context, db *sql.DB, bus *events.Bus, id string) error {
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if _, err := tx.ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id); err != nil {
		return err
	}
	if err := tx.Commit(); err != nil {
		return err
	}
	return bus.Publish(ctx, "placed", []byte(id))
}
