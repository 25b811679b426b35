// Package list pushes to a list, and reads the outcome with Result.
package list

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
	_, err := s.rdb.RPush(ctx, "orders", id).Result()
	return err
}
