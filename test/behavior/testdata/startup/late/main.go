// Command late connects its publisher in the background, although another constructor would do so at once.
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

func Dial() *Bus { return &Bus{js: env.JetStream()} }

func (b *Bus) Connect() { b.js = env.JetStream() }

func main() {
	db := env.DB()
	bus := &Bus{}
	place := func(ctx context.Context, id string) error {
		if _, err := db.ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id); err != nil {
			return err
		}
		return bus.Publish(ctx, id)
	}
	go bus.Connect()
	env.Check(place(context.Background(), os.Getenv("ORDER")))
}
