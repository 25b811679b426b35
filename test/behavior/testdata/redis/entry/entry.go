// Package entry remembers the entries of a stream by their IDs, in keys that expire.
package entry

import (
	"context"
	"database/sql"
	"time"

	"github.com/redis/go-redis/v9"
)

//deliverylint:handler ack=return on-error=redeliver message=3
func Handle(ctx context.Context, db *sql.DB, rdb *redis.Client, m redis.XMessage) error {
	seenKey := "seen:" + m.ID
	if n, err := rdb.Exists(ctx, seenKey).Result(); err != nil || n > 0 {
		return err
	}
	if _, err := db.ExecContext(ctx, "UPDATE accounts SET balance = balance + 1 WHERE id = $1", m.Values["account"]); err != nil {
		return err
	}
	return rdb.Set(ctx, seenKey, true, time.Hour).Err()
}
