// Package wrapped adds an entry in a method of its own.
package wrapped

import (
	"context"
	"database/sql"

	"github.com/redis/go-redis/v9"
)

type Service struct {
	db  *sql.DB
	bus *Bus
}

func New(db *sql.DB, bus *Bus) *Service { return &Service{db: db, bus: bus} }

func (s *Service) Place(ctx context.Context, id string, cents int64) error {
	if _, err := s.db.ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id); err != nil {
		return err
	}
	return s.bus.Publish(ctx, id)
}

type Bus struct{ Client *redis.Client }

func (b *Bus) Publish(ctx context.Context, id string) error {
	return b.Client.XAdd(ctx, &redis.XAddArgs{Stream: "orders", Values: []string{"id", id}}).Err()
}
