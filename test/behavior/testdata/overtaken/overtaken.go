// Package overtaken has a second publish, which no fix would store.
package overtaken

import (
	"context"
	"database/sql"

	"github.com/redis/go-redis/v9"
)

func Place(ctx context.Context, db *sql.DB, rdb *redis.Client, id string) error {
	if _, err := db.ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id); err != nil {
		return err
	}
	return rdb.RPush(ctx, "steps", id).Err()
}

func Finish(ctx context.Context, rdb *redis.Client) error {
	return rdb.RPush(ctx, "steps", "end").Err()
}
