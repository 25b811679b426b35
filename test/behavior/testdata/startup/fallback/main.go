// Command fallback goes on without its broker, with a publisher that does nothing.
package main

import (
	"context"
	"database/sql"
	"os"

	"github.com/nats-io/nats.go/jetstream"

	"example.com/services/env"
)

type Publisher interface {
	Publish(ctx context.Context, id string) error
}

type stubBus struct{}

func (stubBus) Publish(context.Context, string) error { return nil }

type Bus struct{ js jetstream.JetStream }

func (b *Bus) Publish(ctx context.Context, id string) error {
	_, err := b.js.Publish(ctx, "shop.placed", []byte(id))
	return err
}

type Service struct {
	db  *sql.DB
	bus Publisher
}

func (s *Service) place(ctx context.Context, id string) error {
	if _, err := s.db.ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id); err != nil {
		return err
	}
	return s.bus.Publish(ctx, id)
}

func main() {
	db := env.DB()
	var bus Publisher = stubBus{}
	if os.Getenv("NATS") != "" {
		bus = &Bus{env.JetStream()}
	}
	s := &Service{db, bus}
	env.Check(s.place(context.Background(), os.Getenv("ORDER")))
}
