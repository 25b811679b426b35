package outbox

import (
	"cmp"
	"context"
	"crypto/sha256"
	"database/sql"
	"encoding/base64"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"time"
)

const (
	// waiting selects the rows of a route, unless their sequence waits for a retry.
	waiting = `
FROM outbox AS o
WHERE published_at IS NULL AND parked_at IS NULL AND (type = $1 OR type = '' AND strpos(headers, $2) = 1)
  AND NOT EXISTS (
    SELECT 1 FROM outbox AS r
    WHERE r.aggregatetype = o.aggregatetype AND r.aggregateid = o.aggregateid AND r.type IN (o.type, '')
      AND r.published_at IS NULL AND r.parked_at IS NULL AND r.retry_at > now())`
	selectAny     = `SELECT EXISTS (SELECT 1` + waiting + `)`
	selectWaiting = `SELECT position, id::text, aggregatetype, aggregateid, payload, tombstone, coalesce(topic, ''), message_key, coalesce(nullif(headers, ''), '[]'), attempts` +
		waiting + ` ORDER BY position LIMIT $3`
	selectBacklogSize = `SELECT count(*) - count(parked_at), count(parked_at) FROM outbox WHERE published_at IS NULL`

	lockRoute      = `SELECT name FROM outbox_relay WHERE name = $1 FOR UPDATE SKIP LOCKED`
	insertLock     = `INSERT INTO outbox_relay (name) VALUES ($1) ON CONFLICT DO NOTHING`
	setIdleTimeout = `SELECT set_config('idle_in_transaction_session_timeout', $1, true)`

	markPublished = `UPDATE outbox SET published_at = clock_timestamp(), retry_at = NULL WHERE position = ANY($1::bigint[])`
	markFailed    = `
UPDATE outbox SET attempts = attempts + 1, last_error = $1, retry_at = clock_timestamp() + $2::bigint * interval '1 millisecond',
  refusals = refusals + $3::int, parked_at = CASE WHEN $3::int > 0 THEN clock_timestamp() END WHERE position = $4`
	deletePublished = `
DELETE FROM outbox WHERE position IN (SELECT position FROM outbox WHERE published_at < now() - $1::bigint * interval '1 millisecond' LIMIT $2)`
)

var errBusy = errors.New("another process is sending the route")

// A row is a stored message and the outcome of this attempt to send it.
type row struct {
	position int64
	msg      Message
	headers  string
	attempts int
	err      error
}

// selector returns the arguments of waiting. A row names its route in the column type or,
// if an earlier version stored it, only in the base64 text of its envelope.
func (r relay) selector() []any {
	envelope := fmt.Appendf(nil, `{"Route":%q,"`, r.route.name)
	prefix := `[{"key":"` + envelopeHeader + `","value":"` + base64.StdEncoding.EncodeToString(envelope[:len(envelope)/3*3])
	return []any{r.route.name, prefix}
}

// batch sends waiting rows under the route's lock, and returns how many it has read. It
// writes nothing if there are none.
func (r relay) batch(ctx context.Context) (int, error) {
	// The outcome must be recorded even if ctx is canceled.
	work, cancel := context.WithTimeout(context.Background(), lease)
	defer cancel()
	var found bool
	if err := r.db.QueryRowContext(work, selectAny, r.selector()...).Scan(&found); err != nil || !found {
		return 0, err
	}
	return r.lockedBatch(ctx, work)
}

func (r relay) lockedBatch(ctx, work context.Context) (int, error) {
	name := fmt.Sprintf("%.16x", sha256.Sum256([]byte(r.route.name)))
	// Under read committed, the query sees the marks of the lock's previous holder.
	tx, err := r.db.BeginTx(work, &sql.TxOptions{Isolation: sql.LevelReadCommitted})
	if err != nil {
		return 0, err
	}
	defer tx.Rollback()
	err = tx.QueryRowContext(work, lockRoute, name).Scan(new(string))
	if errors.Is(err, sql.ErrNoRows) { // the lock is held, or has no row yet
		return 0, cmp.Or(addLock(work, tx, name), tx.Commit(), errBusy)
	}
	if err == nil { // release the lock if this host disappears
		_, err = tx.ExecContext(work, setIdleTimeout, fmt.Sprint(lease.Milliseconds()))
	}
	if err != nil {
		return 0, err
	}
	rows, err := r.read(work, tx)
	if err != nil {
		return 0, err
	}
	tried := r.publish(ctx, rows)
	if err := settle(work, tx, tried); err != nil {
		return 0, err
	}
	return len(rows), tx.Commit()
}

// addLock creates the row that the relays of a route lock, unless it exists.
//
//deliverylint:notify the row holds no data, and the next batch adds it if it is missing
func addLock(ctx context.Context, tx *sql.Tx, name string) error {
	_, err := tx.ExecContext(ctx, insertLock, name)
	return err
}

func (r relay) read(ctx context.Context, db *sql.Tx) ([]row, error) {
	result, err := db.QueryContext(ctx, selectWaiting, append(r.selector(), batchSize)...)
	if err != nil {
		return nil, err
	}
	defer result.Close()
	var rows []row
	for size := 0; size < 64<<20 && result.Next(); {
		row, key, tombstone := row{}, sql.Null[[]byte]{}, false
		m := &row.msg
		if err := result.Scan(&row.position, &m.ID, &m.AggregateType, &m.AggregateID, &m.Payload, &tombstone, &m.Topic, &key, &row.headers, &row.attempts); err != nil {
			return nil, err
		}
		// Some drivers lose the difference between nil and empty.
		if m.Payload = append([]byte{}, m.Payload...); tombstone {
			m.Payload = nil
		}
		if key.Valid {
			m.Key = append([]byte{}, key.V...)
		}
		rows, size = append(rows, row), size+len(m.Payload)
	}
	return rows, result.Err()
}

// settle marks the rows that were sent, parks the refused ones and reschedules other failures.
func settle(ctx context.Context, db *sql.Tx, rows []row) error {
	var sent []int64
	var outage error
	for _, row := range rows {
		refusals := 0
		switch {
		case row.err == nil:
			sent = append(sent, row.position)
			continue
		case errors.Is(row.err, errRefused):
			refusals = 1
			slog.Error("outbox relay: parking a message", "id", row.msg.ID, "topic", row.msg.Topic, "error", row.err)
		default:
			outage = row.err
		}
		// The reason is quoted, because text that the database rejects would fail the batch.
		reason, delay := fmt.Sprintf("%+.1000q", row.err), min(time.Second<<min(row.attempts, 8), maxBackoff)
		if _, err := db.ExecContext(ctx, markFailed, reason, delay.Milliseconds(), refusals, row.position); err != nil {
			return err
		}
	}
	if logError(outage); len(sent) == 0 {
		return nil
	}
	_, err := db.ExecContext(ctx, markPublished, strings.NewReplacer("[", "{", " ", ",", "]", "}").Replace(fmt.Sprint(sent)))
	return err
}

// prune deletes the rows that were sent more than keep ago, in chunks.
func prune(ctx context.Context, db *sql.DB) error {
	for {
		res, err := db.ExecContext(ctx, deletePublished, keep.Milliseconds(), batchSize)
		if err != nil {
			return err
		}
		if n, err := res.RowsAffected(); n < batchSize {
			return err
		}
	}
}

// Backlog counts the messages that wait to be sent, and those that the broker has refused.
// Alert on both. To send a parked message again, set its parked_at to NULL.
func Backlog(ctx context.Context, db *sql.DB) (waiting, parked int64, err error) {
	err = db.QueryRowContext(ctx, selectBacklogSize).Scan(&waiting, &parked)
	return waiting, parked, err
}
