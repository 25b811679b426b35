// Command inprocess goes on without its broker, with a publisher whose messages stay in the process.
package main

import (
	"context"
	"database/sql"
	"os"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"

	"example.com/services/env"
)

type Service struct {
	db  *sql.DB
	bus message.Publisher
}

func (s *Service) place(ctx context.Context, id string) error {
	if _, err := s.db.ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id); err != nil {
		return err
	}
	return s.bus.Publish("shop.placed", message.NewMessage(id, []byte(id)))
}

var dial func(url string) message.Publisher

func main() {
	db := env.DB()
	var bus message.Publisher = gochannel.NewGoChannel(gochannel.Config{}, nil)
	if url := os.Getenv("NATS"); url != "" {
		bus = dial(url)
	}
	s := &Service{db, bus}
	env.Check(s.place(context.Background(), os.Getenv("ORDER")))
}
