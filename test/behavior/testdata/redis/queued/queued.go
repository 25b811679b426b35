// Package queued only queues its command.
package queued

import (
	"context"
	"database/sql"

	"github.com/redis/go-redis/v9"
)

func Place(ctx context.Context, db *sql.DB, rdb redis.Pipeliner, id string) error {
	if _, err := db.ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id); err != nil {
		return err
	}
	return rdb.RPush(ctx, "orders", id).Err()
}
