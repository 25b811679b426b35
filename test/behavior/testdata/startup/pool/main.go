// Command pool puts its pool in a field of a global, after its publisher is ready.
package main

import (
	"context"
	"database/sql"
	"os"

	"github.com/nats-io/nats.go/jetstream"

	"example.com/services/env"
)

type Bus struct{ js jetstream.JetStream }

func (b *Bus) Publish(ctx context.Context, id string) error {
	_, err := b.js.Publish(ctx, "shop.placed", []byte(id))
	return err
}

var (
	app struct{ db *sql.DB }
	bus = &Bus{env.JetStream()}
)

func place(ctx context.Context, id string) error {
	if _, err := app.db.ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id); err != nil {
		return err
	}
	return bus.Publish(ctx, id)
}

func main() {
	db := env.DB()
	app.db = db
	env.Check(place(context.Background(), os.Getenv("ORDER")))
}
