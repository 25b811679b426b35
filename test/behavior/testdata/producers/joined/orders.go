// Package joined writes without a transaction, through a function that would join that of its context.
package joined

import (
	"context"

	"example.com/services/events"
)

func Place(ctx context.Context, store *events.Store, bus *events.Bus, id string) error {
	if err := insert(ctx, store, id); err != nil {
		return err
	}
	return bus.Publish(ctx, "placed", []byte(id))
}

func insert(ctx context.Context, store *events.Store, id string) error {
	_, err := store.On(ctx).ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id)
	return err
}
