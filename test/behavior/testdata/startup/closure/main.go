// Command closure publishes in a closure of main.
package main

import (
	"context"
	"os"

	"github.com/nats-io/nats.go/jetstream"

	"example.com/services/env"
)

type Bus struct{ js jetstream.JetStream }

func (b *Bus) Publish(ctx context.Context, id string) error {
	_, err := b.js.Publish(ctx, "shop.placed", []byte(id))
	return err
}

func main() {
	db := env.DB()
	bus := &Bus{env.JetStream()}
	place := func(ctx context.Context, id string) error {
		if _, err := db.ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id); err != nil {
			return err
		}
		return bus.Publish(ctx, id)
	}
	env.Check(place(context.Background(), os.Getenv("ORDER")))
}
