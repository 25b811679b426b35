// Package stream adds an entry whose fields JSON would not restore from a map.
package stream

import (
	"context"
	"database/sql"

	"github.com/redis/go-redis/v9"
)

type Service struct {
	db  *sql.DB
	rdb *redis.Client
}

func New(db *sql.DB, rdb *redis.Client) *Service { return &Service{db: db, rdb: rdb} }

func (s *Service) Place(ctx context.Context, id string, cents int64) error {
	if _, err := s.db.ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id); err != nil {
		return err
	}
	return s.rdb.XAdd(ctx, &redis.XAddArgs{Stream: "orders", Values: map[string]any{"id": []byte(id), "cents": cents}}).Err()
}
