// Package app is shared by two programs.
package app

import (
	"context"
	"database/sql"
	"os"

	"github.com/redis/go-redis/v9"

	"example.org/wired/dbtx"
	"example.org/wired/outbox"
)

type Service struct {
	db     *sql.DB
	client *redis.Client
}

func New(db *sql.DB) *Service {
	client := redis.NewClient(&redis.Options{Network: "unix", Addr: os.Getenv("REDIS_SOCKET")})
	outbox.UseRedis("app.New@", client)
	return &Service{db, client}
}

func (s *Service) Save(ctx context.Context, id string) error {
	txCtx, unit := outbox.Begin(ctx)
	defer unit.Rollback()
	if _, err := dbtx.SQL(txCtx, s.db).ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id); err != nil {
		return err
	}
	if err := outbox.WrapRedis(txCtx, "app.New@", s.client).XAdd(ctx, &redis.XAddArgs{Stream: "orders", Values: []string{"order", id}}).Err(); err != nil {
		return err
	}
	return unit.Commit()
}
