// Package outbox stores messages in the transaction of a change, and publishes them at least
// once after its commit. "deliverylint scaffold outbox" adds headers and a concurrent relay.
package outbox

import (
	"context"
	"crypto/sha256"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"math/rand/v2"
	"regexp"
	"time"
)

// A Message is an event. Enqueue sets its ID. Its Type must start with the TypePrefix of a Relay.
type Message struct {
	ID, Type, Topic string
	Key, Payload    []byte
}

// TxKey is the key under which a transaction helper may put its *sql.Tx into a context.
type TxKey struct{}

// The header keeps other relays, which may be older, from sending the row.
const insertMessage = `INSERT INTO outbox (id, type, topic, message_key, payload, tombstone, aggregatetype, aggregateid, headers)
VALUES ($1, $2, $3, $4, $5, $6, '', '', '[{"key":"outbox-envelope"}]')`

// Enqueue stores m in tx. It is published after tx commits, and never if tx rolls back.
func Enqueue(ctx context.Context, tx *sql.Tx, m Message) error {
	id := fmt.Sprintf("%016x%016x", rand.Uint64(), rand.Uint64())
	key := sql.Null[[]byte]{V: m.Key, Valid: m.Key != nil}
	_, err := tx.ExecContext(ctx, insertMessage, id, m.Type, m.Topic, key, append([]byte{}, m.Payload...), m.Payload == nil)
	return err
}

// A Publisher returns nil only after the broker has stored the message.
type Publisher interface {
	Publish(context.Context, Message) error
}

// ErrRefused is wrapped by the error of a publisher that can never send the message.
var ErrRefused = errors.New("message refused")

// refusalText matches the refusals of NATS, RabbitMQ, sarama, kafka-go, Redis, Pub/Sub and AWS.
var refusalText = regexp.MustCompile(`nats: (maximum payload exceeded|invalid subject)|size exceeds maximum allowed|wrong last (sequence|msg ID)` +
	`|PRECONDITION_FAILED - (message size|invalid expiration)|larger than configured Producer.MaxMessageBytes|(^|: )\[10\] Message Size Too Large` +
	`|invalid bulk length|ID specified in XADD|exceeds bundle byte limit|Message (must be shorter|too long)`)

// A Relay publishes the messages whose Type starts with TypePrefix. Every replica may run one.
type Relay struct {
	db                  *sql.DB
	pub                 Publisher
	TypePrefix          string
	Poll, Timeout, Keep time.Duration // pause when idle, limit of one Publish, and life of a published row
}

// NewRelay returns a relay with default settings. Stats and Replay need no publisher.
func NewRelay(db *sql.DB, pub Publisher) *Relay {
	return &Relay{db: db, pub: pub, Poll: 250 * time.Millisecond, Timeout: 10 * time.Second, Keep: 24 * time.Hour}
}

// RunInOrder publishes the messages with TypePrefix one at a time, oldest first, until ctx is done. It then
// sends what is waiting. A failing message holds back the others until it is five seconds old.
func (r *Relay) RunInOrder(ctx context.Context) error {
	work, cancel := context.WithCancel(context.WithoutCancel(ctx))
	context.AfterFunc(ctx, func() { time.AfterFunc(r.Timeout, cancel) })
	for at, pruned := new(cursor), (time.Time{}); work.Err() == nil; {
		more, err := r.sendPage(work, at)
		if time.Since(pruned) > time.Minute {
			_, failure := r.db.ExecContext(work, deleteSent, r.Keep.Milliseconds())
			pruned, err = time.Now(), errors.Join(err, failure)
		}
		if err != nil {
			slog.Error("outbox relay", "error", err)
		}
		pause := r.Poll
		switch {
		case more:
			continue
		case at.isLastPass:
			return nil
		case err != nil, at.failed != 0:
			at.failed, pause = 0, 8*r.Poll // start over, so that an outage does not shuffle the messages
		}
		select {
		case <-ctx.Done():
			at.isLastPass = true
		case <-time.After(pause):
		}
	}
	slog.Error("outbox relay: stopped before all messages were sent")
	return work.Err()
}

type cursor struct {
	failed, sent int64 // the position up to which this pass has failed, and the highest that was sent
	isLastPass   bool
}

const (
	fromDue = ` FROM outbox WHERE published_at IS NULL AND parked_at IS NULL AND (retry_at IS NULL OR retry_at <= now())
  AND strpos(type, nullif($1, '')) = 1 AND position > $2`
	selectDue = `SELECT position, id::text, type, topic, message_key, CASE WHEN NOT tombstone THEN payload END, refusals, created_at > now() - interval '5 seconds'` +
		fromDue + ` ORDER BY position LIMIT 100 FOR UPDATE`
	takeTurn = `INSERT INTO outbox_relay (name) VALUES ($1) ON CONFLICT (name) DO UPDATE SET name = excluded.name
RETURNING set_config('idle_in_transaction_session_timeout', '1min', true)` // in case this host disappears
	recordSent    = `UPDATE outbox SET published_at = now() WHERE position = $1`
	recordFailure = `UPDATE outbox SET attempts = attempts + 1, last_error = $1, parked_at = CASE WHEN $2 THEN now() ELSE parked_at END,
  refusals = $3, retry_at = clock_timestamp() + $4::bigint * interval '1 millisecond' WHERE position = $5`
	deleteSent = `DELETE FROM outbox WHERE published_at < now() - $1::bigint * interval '1 millisecond'`
)

// sendPage sends the next rows under a lock that the replicas share, and reports whether there were any.
func (r *Relay) sendPage(ctx context.Context, at *cursor) (more bool, failure error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 3*r.Timeout)
	defer cancel()
	if err := r.db.QueryRowContext(ctx, `SELECT EXISTS (SELECT 1`+fromDue+`)`, r.TypePrefix, at.failed).Scan(&more); !more {
		return false, err
	}
	tx, err := r.db.BeginTx(ctx, nil)
	if err != nil {
		return false, err
	}
	defer tx.Rollback()
	if _, err := tx.ExecContext(ctx, takeTurn, fmt.Sprintf("%.16x", sha256.Sum256([]byte(r.TypePrefix)))); err != nil {
		return false, err
	}
	page, err := r.readDue(ctx, tx, at.failed)
	for i, began := 0, time.Now(); err == nil && i < len(page) && page[i].position > at.failed && time.Since(began) < time.Second; i++ {
		w, delay := page[i], time.Duration(0)
		cause := r.publishOne(ctx, w.Message)
		if cause == nil {
			_, err = tx.ExecContext(ctx, recordSent, w.position)
			if at.sent = max(at.sent, w.position); at.failed != 0 {
				at.failed, page = 0, nil // the broker is up, so go back to those that have failed
			}
			continue
		}
		isRefused := errors.Is(cause, ErrRefused) || refusalText.MatchString(cause.Error())
		switch failure = fmt.Errorf("message %s (parked: %t): %w", w.ID, isRefused, cause); {
		case isRefused, w.position < at.sent: // the fault is its own, so it steps aside
			w.refusals, delay = w.refusals+1, time.Second<<min(w.refusals, 10)
		case w.isNew && !at.isLastPass: // the others wait
			at.failed = math.MaxInt64
		default: // the next one shows whether the broker is up
			at.failed = w.position
		}
		_, err = tx.ExecContext(ctx, recordFailure, fmt.Sprintf("%+.1000q", cause), isRefused, w.refusals, delay.Milliseconds(), w.position)
	}
	err = errors.Join(err, tx.Commit())
	return err == nil, errors.Join(err, failure)
}

type dueRow struct {
	Message
	position, refusals int64
	isNew              bool
}

func (r *Relay) readDue(ctx context.Context, db *sql.Tx, after int64) (page []dueRow, err error) {
	rows, err := db.QueryContext(ctx, selectDue, r.TypePrefix, after)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	for rows.Next() {
		var w dueRow
		if err := rows.Scan(&w.position, &w.ID, &w.Type, &w.Topic, &w.Key, &w.Payload, &w.refusals, &w.isNew); err != nil {
			return nil, err
		}
		page = append(page, w)
	}
	return page, rows.Err()
}

func (r *Relay) publishOne(ctx context.Context, m Message) (err error) {
	ctx, cancel := context.WithTimeout(ctx, r.Timeout)
	defer cancel()
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("the publisher panicked: %v", cause)
		}
	}()
	return r.pub.Publish(ctx, m)
}

// Stats describes the backlog. Alert on Age: a relay that has stopped logs nothing.
type Stats struct {
	Depth, Parked int64         // unpublished rows, and those of them that are no longer retried
	Age           time.Duration // of the oldest
}

// Stats reads the backlog from the database.
func (r *Relay) Stats(ctx context.Context) (s Stats, err error) {
	err = r.db.QueryRowContext(ctx, `SELECT count(*), count(parked_at), coalesce(floor(extract(epoch FROM now() - min(created_at)) * 1000)::bigint, 0) * 1000000
FROM outbox WHERE published_at IS NULL`).Scan(&s.Depth, &s.Parked, (*int64)(&s.Age))
	return s, err
}

// Replay returns a parked message to the outbox. The column last_error says why it was parked.
func (r *Relay) Replay(ctx context.Context, id string) error {
	_, err := r.db.ExecContext(ctx, `UPDATE outbox SET parked_at = NULL, retry_at = NULL, refusals = 0 WHERE id = $1`, id)
	return err
}
