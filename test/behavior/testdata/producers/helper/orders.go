// Package helper publishes through a function of its own.
package helper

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
	return announce(ctx, bus, id)
}

func announce(ctx context.Context, bus *events.Bus, id string) error {
	return bus.Publish(ctx, "placed", []byte(id))
}
