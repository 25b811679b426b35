// Package outbox stores messages in the transaction of a change, and publishes them at least
// once after its commit. "deliverylint scaffold outbox" adds headers and a concurrent relay.
package outbox

import (
	"cmp"
	"context"
	"crypto/sha256"
	"database/sql"
	"errors"
	"fmt"
	"hash/maphash"
	"log/slog"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// A Message is an event. Enqueue sets its ID. Its Type must start with the TypePrefix of a Relay.
type Message struct {
	ID, Type, Topic string
	Key, Payload    []byte
}

// TxKey is the key under which a transaction helper may put its *sql.Tx into a context.
type TxKey struct{}

// The header keeps other relays from sending the row.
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

// refusalText matches the errors with which a client refuses a message for good.
var refusalText = regexp.MustCompile(`nats: (maximum payload exceeded|invalid subject)` + // NATS
	`|size exceeds maximum allowed|wrong last (sequence|msg ID)` + // JetStream
	`|PRECONDITION_FAILED - (message size|invalid expiration)` + // RabbitMQ
	`|larger than configured Producer.MaxMessageBytes|(^|: )\[10\] Message Size Too Large|MESSAGE_TOO_LARGE` + // sarama, kafka-go, franz-go
	`|invalid bulk length|ID specified in XADD` + // Redis
	`|exceeds bundle byte limit|Message (must be shorter|too long)`) // Pub/Sub, AWS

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
	relay := &orderedRelay{Relay: r, window: minWindow, seed: maphash.MakeSeed()}
	work, stop, lastProgress := context.WithoutCancel(ctx), ctx.Done(), time.Now()
	for {
		isStopping := ctx.Err() != nil
		result, err := relay.round(work)
		if !isStopping || result.isCatchingUp {
			lastProgress = time.Now()
		}
		switch {
		case isStopping && result.isDrained:
			return nil
		case isStopping && time.Since(lastProgress) > r.Timeout:
			slog.Error("outbox relay: stopped before all messages were sent", "error", err)
			return ctx.Err()
		case err != nil:
			slog.Error("outbox relay", "error", err)
			result.pause = 4 * r.Poll
		}
		select {
		case <-stop:
			stop = nil // it ends only one pause
		case <-time.After(result.pause):
		}
	}
}

const (
	minWindow = 1000 // rows that a round asks for at least
	maxPage   = 100  // messages that are sent under one lock, and repeated after a crash

	// selectWindow filters by its index alone and hides its limit from the planner, so that it reads no more rows than it returns.
	selectWindow = `SELECT position, type, coalesce(topic, ''), message_key, parked_at IS NOT NULL, attempts,
  CASE WHEN attempts > 0 THEN floor(extract(epoch FROM now() - coalesce(retry_at, created_at)) * 1000)::bigint ELSE 0 END
FROM outbox WHERE published_at IS NULL ORDER BY position LIMIT (SELECT $1::bigint)`
	selectListed = `SELECT position, id::text, type, topic, message_key, CASE WHEN NOT tombstone THEN payload END, attempts,
  floor(extract(epoch FROM now() - created_at) * 1000)::bigint
FROM outbox WHERE published_at IS NULL AND parked_at IS NULL AND position = ANY(string_to_array($1, ',')::bigint[]) FOR UPDATE`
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
	window, rounds int // how many rows the next round reads, and how many rounds came before it
	seed           maphash.Seed
	failedAt       map[uint64]time.Time // the failing topics: a first attempt has failed, and none has succeeded since
	doubtfulTime   time.Duration        // what the last round has spent on retries and failing topics
	isRecovering   bool                 // all of those attempts have succeeded
	pruned, logged time.Time
}

type roundResult struct {
	pause                   time.Duration // before the next round
	isCatchingUp, isDrained bool
}

// round reads the oldest rows, and gives one turn to the ready messages and one to those that are likely
// to fail. The ready ones may take as long as the others did, so they get at least half of the time.
func (r *orderedRelay) round(ctx context.Context) (roundResult, error) {
	pruneErr := r.pruneSent(ctx)
	began := time.Now()
	found, err := r.readWindow(ctx)
	if err != nil {
		r.window = minWindow // it may have been too large to read in time
		return roundResult{}, err
	}
	// Many held rows make the window large. Longer turns and pauses keep reading it to a tenth of the time.
	spacing := min(9*time.Since(began), r.Timeout)

	ready := &sendTurn{queue: found.ready, limit: max(time.Second, spacing, r.doubtfulTime)}
	doubtful := &sendTurn{queue: slices.Concat(found.retries, found.suspects), limit: max(time.Second, spacing)}
	r.rounds++
	if r.rounds%2 == 0 { // neither kind may use up every turn
		doubtful.queue = slices.Concat(found.suspects, found.retries)
	}
	for _, turn := range []*sendTurn{ready, doubtful} {
		if err := r.sendQueue(ctx, turn); err != nil {
			return roundResult{}, err
		}
	}
	r.doubtfulTime, r.isRecovering = doubtful.took, doubtful.settled > 0 && len(doubtful.isHeld) == 0

	hasMore := found.isFull || len(ready.queue) > 0
	result := roundResult{
		isCatchingUp: doubtful.settled > 0 || hasMore && ready.settled > 0,
		isDrained:    !found.isFull && ready.settled+doubtful.settled == found.waiting,
	}
	if !hasMore && !result.isCatchingUp {
		result.pause = max(r.Poll, spacing)
	}
	return result, pruneErr
}

// pruneSent deletes the old published rows once a minute.
func (r *orderedRelay) pruneSent(ctx context.Context) error {
	if time.Since(r.pruned) < time.Minute {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, r.Timeout)
	defer cancel()
	_, err := r.db.ExecContext(ctx, deleteSent, r.Keep.Milliseconds())
	r.pruned = time.Now()
	return err
}

// A queuedRow stands for a message. Its key and topic are hashed, so that a long backlog needs little memory.
type queuedRow struct {
	position, attempts, overdueMillis int64
	key, topic                        uint64
}

// A rowWindow holds those of the oldest rows that may be sent now.
type rowWindow struct {
	ready             []queuedRow // oldest first
	retries, suspects []queuedRow // each is the oldest of its key; a suspect is untried, and for a failing topic
	waiting           int         // the relay's messages, including those that are held back
	isFull            bool        // the table may have more
}

// readWindow reads the oldest rows. It uses one query, so it misses no earlier message of a key.
func (r *orderedRelay) readWindow(ctx context.Context) (found rowWindow, err error) {
	ctx, cancel := context.WithTimeout(ctx, r.Timeout)
	defer cancel()
	rows, err := r.db.QueryContext(ctx, selectWindow, r.window)
	if err != nil {
		return found, err
	}
	defer rows.Close()
	isHeld, failedAt := map[uint64]bool{}, map[uint64]time.Time{}
	read, needed := 0, 0
	for rows.Next() {
		var row queuedRow
		var messageType, topic string
		var key []byte
		var isParked bool
		if err := rows.Scan(&row.position, &messageType, &topic, &key, &isParked, &row.attempts, &row.overdueMillis); err != nil {
			return found, err
		}
		read++
		promising := len(found.ready)
		if r.isRecovering {
			promising += len(found.retries)
		}
		if promising < minWindow/2 {
			needed = read // the next window must reach past the held rows
		}
		if isParked || r.TypePrefix == "" || !strings.HasPrefix(messageType, r.TypePrefix) {
			continue
		}
		found.waiting++
		row.key, row.topic = maphash.Bytes(r.seed, key), maphash.String(r.seed, messageType+" "+topic)
		at, isTopicFailing := r.failedAt[row.topic]
		if isTopicFailing {
			failedAt[row.topic] = at // the topics without rows are forgotten
		}
		wasHeld, hasEarlier := isHeld[row.key]
		isHeld[row.key] = wasHeld || row.attempts > 0 || isTopicFailing
		switch {
		case !isHeld[row.key]:
			found.ready = append(found.ready, row)
		case hasEarlier: // it waits for that message
		case row.attempts == 0:
			found.suspects = append(found.suspects, row)
		case row.overdueMillis >= 0:
			found.retries = append(found.retries, row)
		}
	}
	// The message or topic that has waited longest for an attempt goes first.
	slices.SortStableFunc(found.retries, func(a, b queuedRow) int { return cmp.Compare(b.overdueMillis, a.overdueMillis) })
	slices.SortStableFunc(found.suspects, func(a, b queuedRow) int { return failedAt[a.topic].Compare(failedAt[b.topic]) })
	found.isFull = read == r.window
	r.window, r.failedAt = max(minWindow, 2*needed), failedAt
	return found, rows.Err()
}

// A sendTurn works through a queue for a limited time.
type sendTurn struct {
	queue       []queuedRow // what is left
	limit, took time.Duration
	settled     int             // messages that are now sent or parked
	isHeld      map[uint64]bool // the keys that have failed since the queue was read
}

func (r *orderedRelay) sendQueue(ctx context.Context, turn *sendTurn) error {
	turn.isHeld = map[uint64]bool{}
	for len(turn.queue) > 0 && turn.took < turn.limit {
		if turn.isHeld[turn.queue[0].key] {
			turn.queue = turn.queue[1:]
		} else if err := r.lockAndSend(ctx, turn); err != nil {
			return err
		}
	}
	return nil
}

// lockAndSend sends a page under a lock that the replicas share.
func (r *orderedRelay) lockAndSend(ctx context.Context, turn *sendTurn) error {
	ctx, cancel := context.WithTimeout(ctx, 6*r.Timeout)
	defer cancel()
	// Under read committed, the queries see the marks of the lock's previous holder.
	tx, err := r.db.BeginTx(ctx, &sql.TxOptions{Isolation: sql.LevelReadCommitted})
	if err != nil {
		return err
	}
	defer tx.Rollback()
	waiting, stopWaiting := context.WithTimeout(ctx, 2*r.Timeout)
	defer stopWaiting()
	if _, err := tx.ExecContext(waiting, takeTurn, fmt.Sprintf("%.16x", sha256.Sum256([]byte(r.TypePrefix)))); err != nil {
		return err
	}
	err = r.sendPage(ctx, tx, turn)
	return errors.Join(err, tx.Commit())
}

// sendPage publishes the first messages of the queue, for about a second.
func (r *orderedRelay) sendPage(ctx context.Context, db *sql.Tx, turn *sendTurn) error {
	began := time.Now()
	defer func() { turn.took += time.Since(began) }()
	page := turn.queue[:min(len(turn.queue), maxPage)]
	messages, err := r.loadPage(ctx, db, page)
	if err != nil {
		return err
	}
	for _, row := range page {
		turn.queue = turn.queue[1:]
		m, isWaiting := messages[row.position]
		switch {
		case turn.isHeld[row.key]:
			continue
		case !isWaiting: // another replica has sent or parked it
			turn.settled++
			continue
		case m.attempts != row.attempts: // another replica has failed to send it
			turn.isHeld[row.key] = true
			continue
		}
		if cause := r.publishOne(ctx, m.Message); cause != nil {
			err = r.handleFailure(ctx, db, turn, row, m, cause)
		} else {
			turn.settled++
			delete(r.failedAt, row.topic)
			_, err = db.ExecContext(ctx, recordSent, m.position)
		}
		if err != nil || time.Since(began) > time.Second {
			return err
		}
	}
	return nil
}

// handleFailure parks a message that can never be sent. Any other holds its key, and is retried.
func (r *orderedRelay) handleFailure(ctx context.Context, db *sql.Tx, turn *sendTurn, row queuedRow, m loadedRow, cause error) error {
	about := []any{"id", m.ID, "type", m.Type, "topic", m.Topic, "age", time.Duration(m.ageMillis) * time.Millisecond, "error", cause}
	isRefused := errors.Is(cause, ErrRefused) || refusalText.MatchString(cause.Error())
	if isRefused {
		turn.settled++
		slog.Error("outbox relay: parking a message", about...)
	} else {
		turn.isHeld[row.key] = true
		if m.attempts == 0 {
			r.failedAt[row.topic] = time.Now()
		}
		if time.Since(r.logged) > 10*time.Second {
			r.logged = time.Now()
			park := fmt.Sprintf("UPDATE outbox SET parked_at = CURRENT_TIMESTAMP WHERE position = %d", m.position)
			slog.Error("outbox relay: a failing message holds back the later ones with its key", append(about, "to_park", park)...)
		}
	}
	delay := r.Poll << min(m.attempts, 4)
	_, err := db.ExecContext(ctx, recordFailure, fmt.Sprintf("%+.1000q", cause), isRefused, delay.Milliseconds(), m.position)
	return err
}

type loadedRow struct {
	Message
	position, attempts, ageMillis int64
}

// loadPage returns the messages of page that are still waiting, by position.
func (r *orderedRelay) loadPage(ctx context.Context, db *sql.Tx, page []queuedRow) (map[int64]loadedRow, error) {
	var positions []string
	for _, row := range page {
		positions = append(positions, strconv.FormatInt(row.position, 10))
	}
	rows, err := db.QueryContext(ctx, selectListed, strings.Join(positions, ","))
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	messages := map[int64]loadedRow{}
	for rows.Next() {
		var m loadedRow
		if err := rows.Scan(&m.position, &m.ID, &m.Type, &m.Topic, &m.Key, &m.Payload, &m.attempts, &m.ageMillis); err != nil {
			return nil, err
		}
		messages[m.position] = m
	}
	return messages, rows.Err()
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
