// Command passed connects its publisher after it has passed that to the service.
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

type Service struct {
	db  *sql.DB
	bus *Bus
}

func place(ctx context.Context, s *Service, id string) error {
	if _, err := s.db.ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id); err != nil {
		return err
	}
	return s.bus.Publish(ctx, id)
}

func main() {
	db, bus := env.DB(), &Bus{}
	s := &Service{db, bus}
	bus.Connect()
	env.Check(place(context.Background(), s, os.Getenv("ORDER")))
}
