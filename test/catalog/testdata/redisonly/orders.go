// Package redisonly keeps its records in Redis, which would be a cache beside another database.
package redisonly

import (
	"context"

	"github.com/redis/go-redis/v9"
)

type Event struct{ ID, Status string }

//deliverylint:handler
func Handle(ctx context.Context, e Event, db *redis.Client) error {
	if err := db.HSet(ctx, "order:"+e.ID, "status", e.Status).Err(); err != nil {
		return err
	}
	return db.Incr(ctx, "orders:"+e.Status).Err()
}
