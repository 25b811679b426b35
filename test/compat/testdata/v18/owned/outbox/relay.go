package outbox

import (
	"context"
	"database/sql"
	"errors"
	"log/slog"
	"time"
)

// A Publisher sends messages to a broker.
type Publisher interface {
	// Publish returns nil only after the broker has confirmed that it stored the
	// message. It is called concurrently, except for messages with the same key or none.
	// An error is retried unless it wraps ErrRefused.
	Publish(ctx context.Context, msg Message) error
}

// A Relay publishes the messages that Enqueue has stored. Every process may run one.
// Only one publishes at a time, which keeps each key in order.
type Relay struct {
	db  *sql.DB
	pub Publisher

	// TypePrefix, which must start with "outbox-call:", makes the relay send only the messages whose
	// Type starts with it. A relay without one sends the messages whose Type lacks "outbox-call:".
	TypePrefix string

	BatchSize  int           // rows that are read and marked at a time
	Workers    int           // concurrent calls of Publish, not counting those that are slow while others are prompt
	Poll       time.Duration // pause when there is nothing to send
	RetryDelay time.Duration // pause after a message's first failure; it doubles at most eight times
	MaxBackoff time.Duration // longest pause between two attempts
	Timeout    time.Duration // for the confirmation of one message
	Hold       time.Duration // how long a round keeps starting messages
	Keep       time.Duration // how long a published row is kept
	// MaxAttempts, unless it is zero, parks a message that has failed so often, and for ParkAfter,
	// while others were confirmed. Otherwise only one that can never be sent is parked.
	MaxAttempts int
	ParkAfter   time.Duration
	Log         *slog.Logger
}

// NewRelay returns a relay with default settings, which may be changed before Run.
func NewRelay(db *sql.DB, pub Publisher) *Relay {
	return &Relay{
		db: db, pub: pub,
		BatchSize: 1000, Workers: 64, ParkAfter: 3 * time.Minute,
		Poll: 250 * time.Millisecond, RetryDelay: time.Second, MaxBackoff: 10 * time.Second,
		Timeout: 10 * time.Second, Hold: 10 * time.Second, Keep: 24 * time.Hour,
		Log: slog.Default(),
	}
}

// Run publishes until ctx is done. It then sends what is waiting, and returns nil within
// twice the Timeout. Database and broker errors are logged and retried.
func (r *Relay) Run(ctx context.Context) error {
	if min(r.BatchSize, r.Workers) < 1 || min(r.Poll, r.RetryDelay, r.Timeout, r.Hold) <= 0 || r.Keep < 0 || r.MaxAttempts < 0 {
		return errors.New("outbox: the relay's settings must be positive")
	}
	if len(ownerMark()) > 512 { // see selectPage
		return errors.New("outbox: Owner is too long")
	}
	go func() {
		for pause := r.Poll; sleep(ctx, pause); pause = time.Minute {
			r.logError(ctx, prune(ctx, r.db, r.Keep))
		}
	}()
	running, done := context.WithCancel(outlive(ctx, 2*r.Timeout)) // a driver may ignore its context
	go func() {
		defer done()
		(&relay{Relay: r}).run(ctx)
	}()
	<-running.Done()
	return nil
}

// lease returns how long a silent relay keeps the others from publishing.
func (r *Relay) lease() time.Duration { return r.Hold + r.Timeout + 30*time.Second }

// Stats describes the backlog of all owners. Alert on Age: a relay that has stopped logs nothing.
type Stats struct {
	Depth   int64         // unpublished rows
	Age     time.Duration // of the oldest of them
	Refused int64         // rows whose last attempt has failed, for any reason; each holds back its key
	Parked  int64         // refused rows that are no longer retried
}

// Stats reads the backlog from the database. The relay need not be running.
func (r *Relay) Stats(ctx context.Context) (s Stats, err error) {
	const query = `
SELECT count(*), count(retry_at), count(parked_at),
  coalesce(extract(epoch FROM clock_timestamp() - min(created_at)) * 1000000, 0)::bigint
FROM outbox WHERE published_at IS NULL`
	var micros int64
	err = r.db.QueryRowContext(ctx, query).Scan(&s.Depth, &s.Refused, &s.Parked, &micros)
	s.Age = time.Duration(micros) * time.Microsecond
	return s, err
}
