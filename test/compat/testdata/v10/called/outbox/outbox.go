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

// RunInOrder publishes the messages with TypePrefix until ctx is done, and then those that are waiting,
// unless none gets through for Timeout.
//
// Messages go one at a time, oldest first. A failing message holds back the later messages with its Key,
// and no others, until it is sent or parked. Messages without a key share one.
func (r *Relay) RunInOrder(ctx context.Context) error {
	l, work, progress := &orderedRelay{Relay: r}, context.WithoutCancel(ctx), time.Now()
	for {
		isStopping := ctx.Err() != nil
		retried, sent, err := l.round(work)
		if !isStopping || retried.hasMoved || sent.hasMoved && sent.hasMore {
			progress = time.Now()
		}
		if isStopping && err == nil && !sent.hasMore {
			if isHeld, err := l.exists(work, `SELECT 1`+fromFailing); err == nil && !isHeld {
				return nil
			}
		}
		switch {
		case isStopping && time.Since(progress) > r.Timeout:
			slog.Error("outbox relay: stopped before all messages were sent", "error", err)
			return ctx.Err()
		case err != nil:
			slog.Error("outbox relay", "error", err)
			time.Sleep(4 * r.Poll)
		case !retried.hasMoved && !sent.hasMore:
			time.Sleep(r.Poll)
		}
	}
}

const (
	keyOf       = `coalesce(message_key, '')`
	fromWaiting = ` FROM outbox WHERE published_at IS NULL AND parked_at IS NULL AND strpos(type, nullif($1, '')) = 1`
	fromFailing = fromWaiting + ` AND attempts > 0`
	selectRows  = `SELECT position, id::text, type, topic, message_key, CASE WHEN NOT tombstone THEN payload END, attempts, floor(extract(epoch FROM now() - created_at) * 1000)::bigint`
	// selectReady returns the messages of the keys that are not held, and selectRetries the oldest of each key that is.
	selectReady   = selectRows + fromWaiting + ` AND ` + keyOf + ` NOT IN (SELECT ` + keyOf + fromFailing + `) ORDER BY position LIMIT 100`
	selectRetries = selectRows + ` FROM outbox WHERE position IN (SELECT min(position)` + fromWaiting + ` GROUP BY ` + keyOf + ` HAVING max(attempts) > 0)
  AND coalesce(retry_at, created_at) <= now() ORDER BY coalesce(retry_at, created_at), position LIMIT 100`
	takeTurn = `INSERT INTO outbox_relay (name) VALUES ($1) ON CONFLICT (name) DO UPDATE SET name = excluded.name
RETURNING set_config('idle_in_transaction_session_timeout', '1min', true)` // in case this host disappears
	recordSent    = `UPDATE outbox SET published_at = now() WHERE position = $1`
	recordFailure = `UPDATE outbox SET attempts = attempts + 1, last_error = $1, parked_at = CASE WHEN $2 THEN now() ELSE parked_at END,
  retry_at = clock_timestamp() + $3::bigint * interval '1 millisecond' WHERE position = $4`
	deleteSent = `DELETE FROM outbox WHERE published_at < now() - $1::bigint * interval '1 millisecond'`
)

// An orderedRelay is the state of RunInOrder.
type orderedRelay struct {
	*Relay
	owed           time.Duration // to the keys that are not held, before the next retry
	pruned, logged time.Time
}

type pageResult struct {
	hasMore, hasMoved bool // its query may have more rows, and some were sent or parked
	took              time.Duration
}

// round sends a page of retries and a page of other messages. While those are waiting, retries get
// less than half of the time, however many keys are held and however slowly they fail.
func (l *orderedRelay) round(ctx context.Context) (retried, sent pageResult, err error) {
	if time.Since(l.pruned) > time.Minute {
		pruning, cancel := context.WithTimeout(ctx, l.Timeout)
		defer cancel()
		_, err = l.db.ExecContext(pruning, deleteSent, l.Keep.Milliseconds())
		l.pruned = time.Now()
	}
	if err == nil && l.owed <= 0 {
		retried, err = l.sendPage(ctx, true)
		l.owed = retried.took + l.Poll
	}
	sent, failure := l.sendPage(ctx, false)
	if l.owed -= sent.took; failure == nil && !sent.hasMore {
		l.owed = 0
	}
	return retried, sent, errors.Join(err, failure)
}

func (l *orderedRelay) exists(ctx context.Context, query string) (ok bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, l.Timeout)
	defer cancel()
	err = l.db.QueryRowContext(ctx, `SELECT EXISTS (`+query+`)`, l.TypePrefix).Scan(&ok)
	return ok, err
}

// sendPage sends retries or other messages, under a lock that the replicas share.
func (l *orderedRelay) sendPage(ctx context.Context, isRetry bool) (res pageResult, err error) {
	query := selectReady
	if isRetry {
		query = selectRetries
	}
	if isDue, err := l.exists(ctx, query); !isDue {
		return res, err
	}
	ctx, cancel := context.WithTimeout(ctx, 6*l.Timeout)
	defer cancel()
	// Under read committed, the queries see the marks of the lock's previous holder.
	tx, err := l.db.BeginTx(ctx, &sql.TxOptions{Isolation: sql.LevelReadCommitted})
	if err != nil {
		return res, err
	}
	defer tx.Rollback()
	waiting, stopWaiting := context.WithTimeout(ctx, 2*l.Timeout)
	defer stopWaiting()
	if _, err := tx.ExecContext(waiting, takeTurn, fmt.Sprintf("%.16x", sha256.Sum256([]byte(l.TypePrefix)))); err != nil {
		return res, err
	}
	began := time.Now()
	page, err := l.pageOf(ctx, tx, isRetry)
	if err == nil {
		res, err = l.send(ctx, tx, page)
	}
	res.took = time.Since(began)
	return res, errors.Join(err, tx.Commit())
}

// send publishes rows for about a second. One that can never be sent is parked.
func (l *orderedRelay) send(ctx context.Context, db *sql.Tx, page []dueRow) (res pageResult, err error) {
	began, held := time.Now(), map[string]bool{}
	for _, w := range page {
		if held[string(w.Key)] {
			continue
		}
		if cause := l.publishOne(ctx, w.Message); cause != nil {
			isRefused := errors.Is(cause, ErrRefused) || refusalText.MatchString(cause.Error())
			held[string(w.Key)] = !isRefused
			l.logFailure(w, cause, isRefused)
			_, err = db.ExecContext(ctx, recordFailure, fmt.Sprintf("%+.1000q", cause), isRefused, l.Poll.Milliseconds()<<min(w.attempts, 4), w.position)
		} else {
			_, err = db.ExecContext(ctx, recordSent, w.position)
		}
		if err != nil {
			return res, err
		}
		res.hasMoved = res.hasMoved || !held[string(w.Key)]
		if res.hasMore = time.Since(began) > time.Second; res.hasMore {
			return res, nil
		}
	}
	res.hasMore = len(page) == 100
	return res, nil
}

// logFailure logs each message that is parked, and one other every ten seconds.
func (l *orderedRelay) logFailure(w dueRow, cause error, isParked bool) {
	about := []any{"id", w.ID, "type", w.Type, "topic", w.Topic, "age", time.Duration(w.ageMillis) * time.Millisecond, "error", cause}
	if isParked {
		slog.Error("outbox relay: parking a message", about...)
	} else if time.Since(l.logged) > 10*time.Second {
		l.logged = time.Now()
		park := fmt.Sprintf("UPDATE outbox SET parked_at = CURRENT_TIMESTAMP WHERE position = %d", w.position)
		slog.Error("outbox relay: a failing message holds back the later ones with its key", append(about, "to_park", park)...)
	}
}

type dueRow struct {
	Message
	position, attempts, ageMillis int64
}

func (l *orderedRelay) pageOf(ctx context.Context, db *sql.Tx, isRetry bool) ([]dueRow, error) {
	if isRetry {
		return l.readDue(ctx, db, selectRetries+` FOR UPDATE`)
	}
	return l.readDue(ctx, db, selectReady+` FOR UPDATE`)
}

func (l *orderedRelay) readDue(ctx context.Context, db *sql.Tx, query string) (page []dueRow, err error) {
	rows, err := db.QueryContext(ctx, query, l.TypePrefix)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	for rows.Next() {
		var w dueRow
		if err := rows.Scan(&w.position, &w.ID, &w.Type, &w.Topic, &w.Key, &w.Payload, &w.attempts, &w.ageMillis); err != nil {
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
