package outbox

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"
)

// An unpublished row with a retry_at has failed and holds back the other rows of its
// key. If it also has a parked_at, it is not retried.
const (
	selectRows = `
SELECT position, id, aggregatetype, aggregateid, type, payload, coalesce(topic, ''), message_key,
  coalesce(headers, ''), tombstone, attempts, refusals, coalesce(last_error, '')
FROM outbox AS o`

	countLockRows = `SELECT count(*) FROM outbox_relay WHERE name = 'relay'`

	// The lock is released when the transaction ends, however it ends.
	lockRelay = `SELECT name FROM outbox_relay WHERE name = 'relay' FOR UPDATE SKIP LOCKED`

	// Hashes compare keys exactly, whatever the collation of the columns.
	keyHash = `SHA2(CONCAT(HEX(aggregatetype), '/', aggregateid), 256)`

	selectWaiting = selectRows + `
WHERE published_at IS NULL AND ` + keyHash + ` NOT IN (
  SELECT ` + keyHash + ` FROM outbox WHERE published_at IS NULL AND retry_at IS NOT NULL)
ORDER BY position LIMIT ?`

	selectDue = selectRows + `
WHERE published_at IS NULL AND parked_at IS NULL AND retry_at <= UTC_TIMESTAMP(6)
ORDER BY retry_at LIMIT ?`

	markPublished = `UPDATE outbox SET published_at = UTC_TIMESTAMP(6), retry_at = NULL WHERE position IN (%s)`

	markFailed = `
UPDATE outbox SET attempts = attempts + 1, refusals = ?, last_error = ?,
  retry_at = UTC_TIMESTAMP(6) + INTERVAL (? * 1000) MICROSECOND,
  parked_at = CASE WHEN ? THEN UTC_TIMESTAMP(6) END
WHERE position IN (%s)`

	deletePublished = `DELETE FROM outbox WHERE published_at < UTC_TIMESTAMP(6) - INTERVAL (? * 1000) MICROSECOND LIMIT ?`

	selectStats = `
SELECT COUNT(*), COUNT(retry_at), COUNT(parked_at),
  COALESCE(TIMESTAMPDIFF(MICROSECOND, MIN(created_at), UTC_TIMESTAMP(6)), 0)
FROM outbox WHERE published_at IS NULL`
)

// maxBatchBytes is the total payload size at which a batch is cut short.
const maxBatchBytes = 64 << 20

// A row is a stored message and its delivery state.
type row struct {
	position           int64
	msg                Message
	attempts, refusals int
	lastError          string
	// invalid is set if the row cannot be decoded.
	invalid error
}

// A selection determines the rows of a batch.
type selection int

const (
	firstAttempts selection = iota // rows whose key has no failed row
	retries                        // failed rows that are due
)

// acquire tries to take the relay lock and reports whether tx holds it.
func acquire(ctx context.Context, tx *sql.Tx) (bool, error) {
	var name string
	err := tx.QueryRowContext(ctx, lockRelay).Scan(&name)
	if errors.Is(err, sql.ErrNoRows) {
		return false, checkLockRow(ctx, tx)
	}
	if err != nil {
		return false, fmt.Errorf("outbox: taking the lock: %w", err)
	}
	return true, nil
}

// checkLockRow tells a row that another relay holds from one that is missing, as
// after a schema-only restore. Only the latter is an error.
func checkLockRow(ctx context.Context, tx *sql.Tx) error {
	var n int
	if err := tx.QueryRowContext(ctx, countLockRows).Scan(&n); err != nil {
		return fmt.Errorf("outbox: looking for the lock row: %w", err)
	}
	if n == 0 {
		return errors.New("outbox: cannot publish because outbox_relay is empty: run the last statement of outbox.up.sql")
	}
	return nil
}

// readBatch returns up to limit rows to publish.
func readBatch(ctx context.Context, tx *sql.Tx, which selection, limit int) ([]row, error) {
	var (
		rows *sql.Rows
		err  error
	)
	if which == retries {
		rows, err = tx.QueryContext(ctx, selectDue, limit)
	} else {
		rows, err = tx.QueryContext(ctx, selectWaiting, limit)
	}
	if err != nil {
		return nil, fmt.Errorf("outbox: reading rows: %w", err)
	}
	return scan(rows)
}

// scan reads and closes the result of a selectRows query.
func scan(rows *sql.Rows) ([]row, error) {
	defer rows.Close()
	var list []row
	for size := 0; size < maxBatchBytes && rows.Next(); {
		var (
			r         row
			key       sql.Null[[]byte]
			headers   string
			tombstone bool
		)
		err := rows.Scan(&r.position, &r.msg.ID, &r.msg.AggregateType, &r.msg.AggregateID, &r.msg.Type, &r.msg.Payload,
			&r.msg.Topic, &key, &headers, &tombstone, &r.attempts, &r.refusals, &r.lastError)
		if err != nil {
			return nil, fmt.Errorf("outbox: reading a row: %w", err)
		}
		r.msg.Key, r.msg.Payload = bytesOrNil(key.V, !key.Valid), bytesOrNil(r.msg.Payload, tombstone)
		if headers != "" {
			if err := json.Unmarshal([]byte(headers), &r.msg.Headers); err != nil {
				r.invalid = fmt.Errorf("decoding the headers: %w", err)
			}
		}
		list = append(list, r)
		size += len(r.msg.Payload)
	}
	if err := rows.Err(); err != nil {
		return nil, fmt.Errorf("outbox: reading rows: %w", err)
	}
	return list, nil
}

// bytesOrNil restores the difference between nil and empty, which some drivers lose.
func bytesOrNil(b []byte, isNil bool) []byte {
	switch {
	case isNil:
		return nil
	case b == nil:
		return []byte{}
	}
	return b
}

// settle marks the confirmed rows and reschedules or parks the failed ones.
func settle(ctx context.Context, tx *sql.Tx, out outcome) error {
	if len(out.published) > 0 {
		if _, err := tx.ExecContext(ctx, fmt.Sprintf(markPublished, sqlList(out.published))); err != nil {
			return fmt.Errorf("outbox: marking rows: %w", err)
		}
	}
	for f, positions := range out.failed {
		_, err := tx.ExecContext(ctx, fmt.Sprintf(markFailed, sqlList(positions)), f.refusals, f.reason, f.delay.Milliseconds(), f.park)
		if err != nil {
			return fmt.Errorf("outbox: recording failures: %w", err)
		}
	}
	return nil
}

// sqlList formats positions as the operands of IN.
func sqlList(positions []int64) string {
	texts := make([]string, len(positions))
	for i, p := range positions {
		texts[i] = strconv.FormatInt(p, 10)
	}
	return strings.Join(texts, ",")
}

// prune deletes the rows that were published more than keep ago, in chunks.
func prune(ctx context.Context, db *sql.DB, keep time.Duration) error {
	const chunk = 1000
	for {
		res, err := db.ExecContext(ctx, deletePublished, keep.Milliseconds(), chunk)
		if err != nil {
			return fmt.Errorf("outbox: pruning: %w", err)
		}
		if n, err := res.RowsAffected(); err != nil || n < chunk {
			return err
		}
	}
}

func stats(ctx context.Context, db *sql.DB) (Stats, error) {
	var s Stats
	var micros int64
	if err := db.QueryRowContext(ctx, selectStats).Scan(&s.Depth, &s.Refused, &s.Parked, &micros); err != nil {
		return Stats{}, fmt.Errorf("outbox: reading the backlog: %w", err)
	}
	s.Age = time.Duration(micros) * time.Microsecond
	return s, nil
}
