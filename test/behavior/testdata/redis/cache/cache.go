// Package cache remembers its messages only in Redis.
package cache

import (
	"context"
	"database/sql"
	"time"

	"github.com/redis/go-redis/v9"
)

type Credited struct{ EventID, Account string }

//deliverylint:handler ack=return on-error=redeliver message=3
func Handle(ctx context.Context, db *sql.DB, rdb *redis.Client, e Credited) error {
	if err := rdb.Get(ctx, "processed:"+e.EventID).Err(); err == nil {
		return nil
	}
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if _, err := tx.ExecContext(ctx, "UPDATE accounts SET balance = balance + 1 WHERE id = $1", e.Account); err != nil {
		return err
	}
	if err := tx.Commit(); err != nil {
		return err
	}
	return rdb.Set(ctx, "processed:"+e.EventID, 1, time.Hour).Err()
}
