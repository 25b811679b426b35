package outbox

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"
	"time"
)

const (
	// The lock is freed by the end of the transaction, however it ends.
	lockRelay = `SELECT name FROM outbox_relay WHERE name = 'relay' FOR UPDATE SKIP LOCKED`

	// Rows of a key whose first row was refused wait until it is tried again.
	readWaiting = `
SELECT position, id, aggregatetype, aggregateid, type, payload
FROM outbox AS o
WHERE published_at IS NULL
  AND NOT EXISTS (
    SELECT 1 FROM outbox AS r
    WHERE r.aggregatetype = o.aggregatetype AND r.aggregateid = o.aggregateid
      AND r.published_at IS NULL AND r.retry_at > UTC_TIMESTAMP(6))
ORDER BY position
LIMIT ?`

	markPublished = `UPDATE outbox SET published_at = UTC_TIMESTAMP(6), retry_at = NULL WHERE position IN (%s)`

	// A refused row is tried again after 1, 2, 4 ... 256 seconds. MySQL assigns from
	// left to right, so retry_at is made of the old attempts.
	markRefused = `
UPDATE outbox SET retry_at = UTC_TIMESTAMP(6) + INTERVAL (1 << LEAST(attempts, 8)) SECOND, attempts = attempts + 1
WHERE position IN (%s)`

	deletePublished = `DELETE FROM outbox WHERE published_at < UTC_TIMESTAMP(6) - INTERVAL ? SECOND LIMIT ?`

	readStats = `
SELECT COUNT(*), COALESCE(TIMESTAMPDIFF(MICROSECOND, MIN(created_at), UTC_TIMESTAMP(6)), 0), COUNT(retry_at)
FROM outbox WHERE published_at IS NULL`
)

// claim takes the relay's lock and reads what waits; it reads nothing if another
// relay has the lock.
func claim(ctx context.Context, tx *sql.Tx, limit int) ([]row, error) {
	var name string
	err := tx.QueryRowContext(ctx, lockRelay).Scan(&name)
	if errors.Is(err, sql.ErrNoRows) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("outbox: taking the lock: %w", err)
	}
	rows, err := tx.QueryContext(ctx, readWaiting, limit)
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
func settle(ctx context.Context, tx *sql.Tx, out outcome) error {
	if err := mark(ctx, tx, markPublished, out.published); err != nil {
		return fmt.Errorf("outbox: marking rows: %w", err)
	}
	if len(out.refused) == 0 {
		return nil
	}
	if err := mark(ctx, tx, markRefused, out.refused); err != nil {
		return fmt.Errorf("outbox: putting rows off: %w", err)
	}
	return nil
}

func mark(ctx context.Context, tx *sql.Tx, query string, positions []int64) error {
	args := make([]any, len(positions))
	for i, p := range positions {
		args[i] = p
	}
	list := strings.TrimSuffix(strings.Repeat("?,", len(positions)), ",")
	_, err := tx.ExecContext(ctx, fmt.Sprintf(query, list), args...)
	return err
}

// prune deletes what was published longer than keep ago, a piece at a time.
func prune(ctx context.Context, db *sql.DB, keep time.Duration) error {
	const piece = 1000
	for {
		res, err := db.ExecContext(ctx, deletePublished, int64(keep.Seconds()), piece)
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
	var micros int64
	if err := db.QueryRowContext(ctx, readStats).Scan(&s.Depth, &micros, &s.Refused); err != nil {
		return Stats{}, fmt.Errorf("outbox: reading the depth: %w", err)
	}
	s.Age = time.Duration(micros) * time.Microsecond
	return s, nil
}
