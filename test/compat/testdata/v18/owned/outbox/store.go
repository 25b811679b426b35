package outbox

import (
	"cmp"
	"context"
	"crypto/sha256"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
)

const (
	// selectPage filters by one index alone, so no statistics can make it read more than a page.
	// Subqueries hide its limit, and the size of an array, for which the planner might scan the table.
	selectPage = `
SELECT position, aggregatetype, aggregateid, CASE WHEN message_key IS NULL THEN '' ELSE coalesce(topic, '') END,
  attempts, refusals, parked_at IS NOT NULL, coalesce(floor(extract(epoch FROM now() - retry_at) * 1000)::bigint, 0), (SELECT max(position) FROM outbox),
  coalesce(substr(headers, 1, 512), ''), type
FROM outbox WHERE published_at IS NULL AND position > $1 ORDER BY position LIMIT (SELECT $2::bigint)`

	messageColumns = `position, attempts, id::text, aggregatetype, aggregateid, type, payload, tombstone, coalesce(topic, ''), message_key, coalesce(nullif(headers, ''), 'null')`
	messageSize    = `length(payload)::bigint + coalesce(octet_length(headers), 0)`
	// selectMessages returns about 8 MB, with first attempts before retries.
	selectMessages = `
SELECT ` + messageColumns + ` FROM (
  SELECT *, sum(` + messageSize + `) OVER (ORDER BY attempts > 0, position) - (` + messageSize + `) AS earlier_bytes
  FROM outbox WHERE published_at IS NULL AND position BETWEEN $1 AND $2 AND position = ANY(ARRAY(SELECT unnest($3::bigint[])))
) AS ready WHERE earlier_bytes < 8000000`

	// The timeout releases the lock if this host disappears.
	lockRoute  = `SELECT set_config('idle_in_transaction_session_timeout', $2, true) FROM outbox_relay WHERE name = $1 FOR UPDATE SKIP LOCKED`
	insertLock = `INSERT INTO outbox_relay (name) VALUES ($1) ON CONFLICT DO NOTHING`

	markPublished = `UPDATE outbox SET published_at = clock_timestamp(), retry_at = NULL WHERE position = ANY(ARRAY(SELECT unnest($1::bigint[])))`
	markFailed    = `
UPDATE outbox SET last_error = $1, retry_at = clock_timestamp() + $2::bigint * interval '1 millisecond',
  refusals = $3::int, parked_at = CASE WHEN $4 THEN clock_timestamp() ELSE parked_at END, attempts = $5::int WHERE attempts <= $6::int AND position = $7 AND num_nulls(parked_at) <> 0`
	deletePublished = `
DELETE FROM outbox WHERE position = ANY(ARRAY(SELECT position FROM outbox WHERE published_at < now() - $1::bigint * interval '1 millisecond' ORDER BY published_at LIMIT $2))`
)

var errBusy = errors.New("another relay is sending")

// A row is a waiting message, and what a round has done with it.
type row struct {
	position int64
	sequence string
	msg      Message
	// attempts counts the earlier failures, and refusals those at which the broker was up.
	attempts, refusals, turn int
	due                      time.Time     // of this attempt
	delay                    time.Duration // until the next
	loaded, sent, parked     bool
	invalid, err             error // of decoding, and of sending
}

// readPage returns the relay's rows in the page after a position, without their messages.
// It also returns the last position of the page if that is full, and the last of the table.
func (r *relay) readPage(ctx context.Context, after int64) (page []*row, next, end int64, err error) {
	ctx, cancel := context.WithTimeout(ctx, r.lease())
	defer cancel()
	result, err := r.db.QueryContext(ctx, selectPage, after, r.BatchSize)
	if err != nil {
		return nil, 0, 0, err
	}
	defer result.Close()
	for n := 1; result.Next(); n++ {
		w, kind, key, keyedTopic, overdue, headers := new(row), "", "", "", int64(0), ""
		if err := result.Scan(&w.position, &kind, &key, &keyedTopic, &w.attempts, &w.refusals, &w.parked, &overdue, &end, &headers, &w.msg.Type); err != nil {
			return nil, 0, 0, err
		}
		w.sequence, w.due = kind+"\x00"+key, time.Now().Add(-time.Duration(overdue)*time.Millisecond)
		if key == "" {
			w.sequence = "" // all such rows share it
		} else if kind == fitColumn(keyedTopic) { // a Key keeps its order across topics
			w.sequence = "\x00" + key
		}
		// A parked row holds back the later ones only if they are about the same entity.
		if r.owns(w.msg.Type, headers) && (!w.parked || key != "") {
			page = append(page, w)
		}
		if n == r.BatchSize {
			next = w.position
		}
	}
	return page, next, end, result.Err()
}

// owns reports whether r sends the rows with a type, whose headers start with the given text.
func (r *relay) owns(messageType, headers string) bool {
	switch {
	case !strings.HasPrefix(messageType, r.TypePrefix), strings.HasPrefix(messageType, "outbox-call:") != (r.TypePrefix != ""):
		return false
	case strings.HasPrefix(headers, `[{"key":"`+callHeader+`"`): // the row is no message as it stands
		return strings.HasPrefix(messageType, callPrefix)
	case Owner == "", !strings.HasPrefix(headers, `[{"key":"`+ownerHeader+`","owner"`): // a row that names no owner is anyone's
		return true
	}
	return strings.HasPrefix(headers, ownerMark())
}

// batch sends rows and records the outcome, under the relay's lock.
func (r *relay) batch(ctx, work context.Context, rows []*row) error {
	held, cancel := context.WithTimeout(work, r.lease())
	defer cancel()
	name := "relay"
	if r.TypePrefix != "" {
		name = fmt.Sprintf("%.16x", sha256.Sum256([]byte(r.TypePrefix)))
	}
	// Under read committed, the query sees the marks of the lock's previous holder.
	tx, err := r.db.BeginTx(held, &sql.TxOptions{Isolation: sql.LevelReadCommitted})
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if err := tx.QueryRowContext(held, lockRoute, name, fmt.Sprint(r.lease().Milliseconds())).Scan(new(string)); errors.Is(err, sql.ErrNoRows) {
		return cmp.Or(addLock(held, tx, name), tx.Commit(), errBusy) // the lock is held, or has no row yet
	} else if err != nil {
		return err
	}
	if rows, err = load(held, tx, rows); err != nil {
		return err
	}
	if err := r.settle(held, tx, rows, r.publish(ctx, work, rows)); err != nil {
		return err
	}
	return tx.Commit()
}

// addLock creates the row that the relays lock, unless it exists.
func addLock(ctx context.Context, tx *sql.Tx, name string) error {
	_, err := tx.ExecContext(ctx, insertLock, name)
	return err
}

// load reads the messages of rows, as far as they fit. It skips those that another relay has tried meanwhile.
func load(ctx context.Context, db *sql.Tx, rows []*row) ([]*row, error) {
	ctx, cancel := context.WithTimeout(ctx, 25*time.Second) // the rest of the lease is for sending
	defer cancel()
	positions, byPosition := []int64{}, map[int64]*row{}
	for _, w := range rows {
		positions, byPosition[w.position] = append(positions, w.position), w
	}
	result, err := db.QueryContext(ctx, selectMessages, slices.Min(positions), slices.Max(positions), sqlList(positions))
	if err != nil {
		return nil, err
	}
	defer result.Close()
	for result.Next() {
		stored, err := scanMessage(result)
		if err != nil {
			return nil, err
		}
		w := byPosition[stored.position]
		w.msg, w.invalid, w.loaded = stored.msg, stored.invalid, stored.attempts == w.attempts
	}
	return rows, result.Err()
}

// scanMessage reads messageColumns, and then any others into more.
func scanMessage(result *sql.Rows, more ...any) (w row, err error) {
	m, key, tombstone, headers := &w.msg, sql.Null[[]byte]{}, false, ""
	err = result.Scan(append([]any{&w.position, &w.attempts, &m.ID, &m.AggregateType, &m.AggregateID, &m.Type, &m.Payload, &tombstone, &m.Topic, &key, &headers}, more...)...)
	// Some drivers lose the difference between nil and empty.
	if m.Payload = append([]byte{}, m.Payload...); tombstone {
		m.Payload = nil
	}
	if key.Valid {
		m.Key = append([]byte{}, key.V...)
	}
	w.invalid = json.Unmarshal([]byte(headers), &m.Headers)
	if len(m.Headers) > 0 && (m.Headers[0].Key == ownerHeader || m.Headers[0].Key == callHeader) {
		m.Headers = append([]Header(nil), m.Headers[1:]...)
	}
	return w, err
}

// settle marks the rows that were sent, and reschedules or parks those that have failed.
func (r *relay) settle(ctx context.Context, db executor, rows []*row, sent []int64) error {
	isLogged := false // an outage must not log every row
	for _, w := range rows {
		switch {
		case w.err == nil:
			continue
		case w.parked:
			r.Log.ErrorContext(ctx, "outbox relay: parking a message", "topic", w.msg.Topic, "id", w.msg.ID, "error", w.err)
		case !isLogged && !errors.Is(w.err, errPending):
			r.Log.ErrorContext(ctx, "outbox relay: a message will be retried", "topic", w.msg.Topic, "id", w.msg.ID, "error", w.err)
			isLogged = true
		}
		// The reason is escaped, because text that the database rejects would fail the batch.
		reason := strings.TrimSuffix(fmt.Sprintf("%+.1000q", w.err.Error())[1:], `"`)
		// A pending call is recorded twice. Neither record may replace a later one.
		attempts, replaces := w.attempts+1, w.attempts+1
		if errors.Is(w.err, errPending) {
			replaces--
		}
		if _, err := db.ExecContext(ctx, markFailed, reason, w.delay.Milliseconds(), w.refusals, w.parked, attempts, replaces, w.position); err != nil {
			return err
		}
	}
	if len(sent) == 0 {
		return nil
	}
	_, err := db.ExecContext(ctx, markPublished, sqlList(sent))
	return err
}

// An executor is a pool or a transaction.
type executor interface {
	ExecContext(ctx context.Context, query string, args ...any) (sql.Result, error)
}

// sqlList formats positions as an array literal, which every driver accepts.
func sqlList(positions []int64) string {
	return "{" + strings.ReplaceAll(strings.Trim(fmt.Sprint(positions), "[]"), " ", ",") + "}"
}

// prune deletes the rows that were sent more than keep ago, in chunks.
func prune(ctx context.Context, db *sql.DB, keep time.Duration) error {
	const chunk = 1000
	for {
		res, err := db.ExecContext(ctx, deletePublished, keep.Milliseconds(), chunk)
		if err != nil {
			return err
		}
		if n, err := res.RowsAffected(); n < chunk {
			return err
		}
	}
}
