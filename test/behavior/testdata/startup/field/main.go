// Command field puts its publisher in a field of a global.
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

var app struct{ bus *Bus }

func place(ctx context.Context, db *sql.DB, id string) error {
	if _, err := db.ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id); err != nil {
		return err
	}
	return app.bus.Publish(ctx, id)
}

func main() {
	db := env.DB()
	app.bus = &Bus{env.JetStream()}
	env.Check(place(context.Background(), db, os.Getenv("ORDER")))
}
