// Command degraded goes on without its broker, and then fails each publish.
package main

import (
	"context"
	"database/sql"
	"errors"
	"os"

	"github.com/nats-io/nats.go/jetstream"

	"example.com/services/env"
)

var errOffline = errors.New("not connected")

type Bus struct{ js jetstream.JetStream }

func (b *Bus) Publish(ctx context.Context, id string) error {
	err := errOffline
	if b.js != nil {
		_, err = b.js.Publish(ctx, "shop.placed", []byte(id))
	}
	return err
}

type Service struct {
	db  *sql.DB
	bus *Bus
}

func (s *Service) place(ctx context.Context, id string) error {
	if _, err := s.db.ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id); err != nil {
		return err
	}
	return s.bus.Publish(ctx, id)
}

func connect() *Bus {
	if os.Getenv("NATS") == "" {
		return &Bus{}
	}
	return &Bus{env.JetStream()}
}

func main() {
	db, bus := env.DB(), connect()
	s := &Service{db, bus}
	env.Check(s.place(context.Background(), os.Getenv("ORDER")))
}
