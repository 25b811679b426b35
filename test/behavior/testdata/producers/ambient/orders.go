// Package ambient keeps its transaction in the context.
package ambient

import (
	"context"
	"database/sql"

	"example.com/services/events"
)

func Place(ctx context.Context, db *sql.DB, bus *events.Bus, id string) error {
	err := events.InContext(ctx, db, func(ctx context.Context) error {
		if _, err := events.Tx(ctx).ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id); err != nil {
			return err
		}
		return nil
	})
	if err != nil {
		return err
	}
	return bus.Publish(ctx, "placed", []byte(id))
}
