// Command global connects a global publisher.
package main

import (
	"context"
	"database/sql"
	"os"

	"github.com/nats-io/nats.go/jetstream"

	"example.com/services/env"
)

type Bus struct{ js jetstream.JetStream }

func (b *Bus) Connect() { b.js = env.JetStream() }

func (b *Bus) Publish(ctx context.Context, id string) error {
	_, err := b.js.Publish(ctx, "shop.placed", []byte(id))
	return err
}

var bus = &Bus{}

func place(ctx context.Context, db *sql.DB, id string) error {
	if _, err := db.ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id); err != nil {
		return err
	}
	return bus.Publish(ctx, id)
}

func main() {
	db := env.DB()
	bus.Connect()
	env.Check(place(context.Background(), db, os.Getenv("ORDER")))
}
