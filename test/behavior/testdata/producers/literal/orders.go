// Package literal publishes after a transaction helper returns.
package literal

import (
	"context"
	"database/sql"

	"example.com/services/events"
)

func Place(ctx context.Context, db *sql.DB, bus *events.Bus, id string) error {
	err := events.InTx(ctx, db, func(tx *sql.Tx) error {
		if _, err := tx.ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id); err != nil {
			return err
		}
		return nil
	})
	if err != nil {
		return err
	}
	return bus.Publish(ctx, "placed", []byte(id))
}
