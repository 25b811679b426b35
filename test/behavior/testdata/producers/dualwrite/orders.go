// Package dualwrite writes and publishes without a transaction.
package dualwrite

import (
	"context"
	"database/sql"

	"example.com/services/events"
)

func Place(ctx context.Context, db *sql.DB, bus *events.Bus, id string) error {
	if _, err := db.ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id); err != nil {
		return err
	}
	return bus.Publish(ctx, "placed", []byte(id))
}
