// Command opened opens its global pool in a helper, after it has connected.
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
	db  *sql.DB
	bus *Bus
)

func open() { db = env.DB() }

func place(ctx context.Context, db *sql.DB, id string) error {
	if _, err := db.ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id); err != nil {
		return err
	}
	return bus.Publish(ctx, id)
}

func main() {
	bus = &Bus{env.JetStream()}
	open()
	env.Check(place(context.Background(), db, os.Getenv("ORDER")))
}
