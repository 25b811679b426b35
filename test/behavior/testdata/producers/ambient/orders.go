// Package ambient keeps its transaction in the context.
package ambient

import (
	"context"

	"example.com/services/events"
)

func Place(ctx context.Context, store *events.Store, bus *events.Bus, id string) error {
	err := store.InContext(ctx, func(ctx context.Context) error {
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
