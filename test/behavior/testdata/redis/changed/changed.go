// Package changed changes its message after the write.
package changed

import (
	"context"
	"database/sql"

	"github.com/redis/go-redis/v9"
)

func Place(ctx context.Context, db *sql.DB, rdb *redis.Client, id string) error {
	if _, err := db.ExecContext(ctx, "INSERT INTO orders (id) VALUES ($1)", id); err != nil {
		return err
	}
	mark(&id)
	return rdb.RPush(ctx, "orders", id).Err()
}

func mark(id *string) {
	*id += "!"
}
