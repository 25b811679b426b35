// Package helper adds an entry in a function that is given the client.
package helper

import (
	"context"
	"database/sql"

	"github.com/redis/go-redis/v9"
)

func Place(ctx context.Context, db *sql.DB, rdb *redis.Client, id string) error {
	if _, err := db.ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id); err != nil {
		return err
	}
	return emit(ctx, rdb, "orders", id)
}

func emit(ctx context.Context, rdb *redis.Client, stream, id string) error {
	return rdb.XAdd(ctx, &redis.XAddArgs{Stream: stream, Values: []string{"id", id}}).Err()
}
