// Command copied has a publisher that a relay could only get a copy of.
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

func (b *Bus) Connect() { b.js = env.JetStream() }

func main() {
	db := env.DB()
	var bus Bus
	bus.Connect()
	place := func(ctx context.Context, id string) error {
		if _, err := db.ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id); err != nil {
			return err
		}
		return bus.Publish(ctx, id)
	}
	env.Check(place(context.Background(), os.Getenv("ORDER")))
}
