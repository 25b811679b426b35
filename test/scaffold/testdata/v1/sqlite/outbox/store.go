package outbox

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"time"
)

const (
	takeLease = `
UPDATE outbox_relay SET owner = ?1, expires_at = ?2
WHERE name = 'relay' AND (owner = ?1 OR expires_at < ?3)`

	freeLease = `UPDATE outbox_relay SET expires_at = 0 WHERE name = 'relay' AND owner = ?`

	// Rows of a key whose first row was refused wait until it is tried again.
	readWaiting = `
SELECT position, id, aggregatetype, aggregateid, type, payload
FROM outbox AS o
WHERE published_at IS NULL
  AND NOT EXISTS (
    SELECT 1 FROM outbox AS r
    WHERE r.aggregatetype = o.aggregatetype AND r.aggregateid = o.aggregateid
      AND r.published_at IS NULL AND r.retry_at IS NOT NULL AND r.retry_at > ?)
ORDER BY position
LIMIT ?`

	// Only the owner of the lease marks.
	markPublished = `
UPDATE outbox SET published_at = ?1, retry_at = NULL
WHERE position IN (SELECT value FROM json_each(?2))
  AND EXISTS (SELECT 1 FROM outbox_relay WHERE owner = ?3)`

	// A refused row is tried again after 1, 2, 4 ... 256 seconds.
	markRefused = `
UPDATE outbox SET attempts = attempts + 1, retry_at = ?1 + (1 << min(attempts, 8)) * 1000
WHERE position IN (SELECT value FROM json_each(?2))`

	deletePublished = `
DELETE FROM outbox WHERE position IN (
  SELECT position FROM outbox WHERE published_at IS NOT NULL AND published_at < ? LIMIT ?)`

	readStats = `SELECT count(*), coalesce(min(created_at), 0), count(retry_at) FROM outbox WHERE published_at IS NULL`
)

// acquire takes the lease, or prolongs it, and tells whether this relay has it.
func acquire(ctx context.Context, db *sql.DB, owner string, lease time.Duration) (bool, error) {
	now := time.Now()
	res, err := db.ExecContext(ctx, takeLease, owner, now.Add(lease).UnixMilli(), now.UnixMilli())
	if err != nil {
		return false, fmt.Errorf("outbox: taking the lease: %w", err)
	}
	n, err := res.RowsAffected()
	return n == 1, err
}

// release gives the lease back, so that another relay needs not wait for its end.
func release(ctx context.Context, db *sql.DB, owner string) error {
	if _, err := db.ExecContext(ctx, freeLease, owner); err != nil {
		return fmt.Errorf("outbox: giving the lease back: %w", err)
	}
	return nil
}

func waiting(ctx context.Context, db *sql.DB, limit int) ([]row, error) {
	rows, err := db.QueryContext(ctx, readWaiting, time.Now().UnixMilli(), limit)
	if err != nil {
		return nil, fmt.Errorf("outbox: reading rows: %w", err)
	}
	return scan(rows)
}

func scan(rows *sql.Rows) ([]row, error) {
	defer rows.Close()
	var list []row
	for rows.Next() {
		var r row
		err := rows.Scan(&r.position, &r.msg.ID, &r.msg.AggregateType, &r.msg.AggregateID, &r.msg.Type, &r.msg.Payload)
		if err != nil {
			return nil, fmt.Errorf("outbox: reading a row: %w", err)
		}
		list = append(list, r)
	}
	if err := rows.Err(); err != nil {
		return nil, fmt.Errorf("outbox: reading rows: %w", err)
	}
	return list, nil
}

// settle marks what the broker has confirmed and puts off what it has refused.
func settle(ctx context.Context, db *sql.DB, owner string, out outcome) error {
	published, err := json.Marshal(out.published)
	if err != nil {
		return err
	}
	now := time.Now().UnixMilli()
	res, err := db.ExecContext(ctx, markPublished, now, string(published), owner)
	if err != nil {
		return fmt.Errorf("outbox: marking rows: %w", err)
	}
	if n, err := res.RowsAffected(); err != nil || n == 0 {
		return errors.Join(errors.New("outbox: the lease was lost: another relay publishes these rows again"), err)
	}
	if len(out.refused) == 0 {
		return nil
	}
	refused, err := json.Marshal(out.refused)
	if err != nil {
		return err
	}
	if _, err := db.ExecContext(ctx, markRefused, now, string(refused)); err != nil {
		return fmt.Errorf("outbox: putting rows off: %w", err)
	}
	return nil
}

// prune deletes what was published longer than keep ago, a piece at a time.
func prune(ctx context.Context, db *sql.DB, keep time.Duration) error {
	const piece = 1000
	for {
		res, err := db.ExecContext(ctx, deletePublished, time.Now().Add(-keep).UnixMilli(), piece)
		if err != nil {
			return fmt.Errorf("outbox: pruning: %w", err)
		}
		if n, err := res.RowsAffected(); err != nil || n < piece {
			return err
		}
	}
}

func stats(ctx context.Context, db *sql.DB) (Stats, error) {
	var s Stats
	var oldest int64
	if err := db.QueryRowContext(ctx, readStats).Scan(&s.Depth, &oldest, &s.Refused); err != nil {
		return Stats{}, fmt.Errorf("outbox: reading the depth: %w", err)
	}
	if s.Depth > 0 {
		s.Age = time.Since(time.UnixMilli(oldest))
	}
	return s, nil
}
