package outbox

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"
)

// A Publisher sends messages to a broker.
type Publisher interface {
	// Publish returns nil only after the broker has confirmed that it stored the
	// message. It is called concurrently for messages with different ordering keys.
	Publish(ctx context.Context, msg Message) error
}

// ErrRefused is wrapped by a Publisher's error if the message itself is the cause,
// because it is too large or unroutable, for example. Any other error may be an
// outage and does not count towards Relay.MaxAttempts.
var ErrRefused = errors.New("message refused")

func refusal(cause error) error { return fmt.Errorf("%w: %w", ErrRefused, cause) }

// A Relay publishes the messages that Enqueue has stored. Every process may run one.
// Only one publishes at a time, which keeps each key in order.
//
// The relay selects unmarked rows instead of reading on from a position, so it does
// not skip a transaction that began early and committed late.
type Relay struct {
	db  *sql.DB
	pub Publisher
	// owner identifies this relay in the lease.
	owner string
	// inFlight holds the IDs of the messages whose Publish call has not returned.
	inFlight *sync.Map

	// BatchSize is the number of rows read and marked at a time.
	BatchSize int
	// Workers is the number of keys published concurrently.
	Workers int
	// Poll is the pause when the outbox is empty.
	Poll time.Duration
	// RetryDelay is the delay after a row's first failure. It doubles with each
	// further failure, at most eight times.
	RetryDelay time.Duration
	// MaxBackoff caps the delay while the broker or the database is unavailable.
	MaxBackoff time.Duration
	// MaxAttempts is the number of refused attempts after which a row is parked;
	// see ErrRefused and Parked. With zero, rows are retried without limit.
	MaxAttempts int
	// Timeout is how long the broker may take to confirm one message.
	Timeout time.Duration
	// Hold is how long a batch keeps starting messages. The next batch takes the rest.
	Hold time.Duration
	// Keep is how long a row is kept after it was published.
	Keep time.Duration
	Log  *slog.Logger
}

// NewRelay returns a relay with default settings, which may be changed before Run.
func NewRelay(db *sql.DB, pub Publisher) (*Relay, error) {
	owner, err := newID()
	if err != nil {
		return nil, err
	}
	return &Relay{
		db: db, pub: pub, owner: owner, inFlight: new(sync.Map), BatchSize: 1000, Workers: 64,
		Poll: 250 * time.Millisecond, RetryDelay: time.Second, MaxBackoff: 10 * time.Second,
		Timeout: 10 * time.Second, Hold: 10 * time.Second, Keep: 24 * time.Hour,
		Log: slog.Default(),
	}, nil
}

// Run publishes until ctx is done. It then waits for the messages in flight, marks
// them and returns nil. Database and broker errors are logged and retried.
func (r *Relay) Run(ctx context.Context) error {
	if min(r.BatchSize, r.Workers) < 1 || min(r.Poll, r.RetryDelay, r.Timeout, r.Hold) <= 0 || r.Keep < 0 || r.MaxAttempts < 0 {
		return errors.New("outbox: the relay's settings must be positive")
	}
	defer func() { r.logError(ctx, release(context.WithoutCancel(ctx), r.db, r.owner)) }()
	var s schedule
	var nextPrune time.Time
	for {
		start := time.Now()
		out, err := r.batch(ctx, s.next)
		r.logError(ctx, err)
		wait := r.advance(&s, out, err, time.Since(start))
		if ctx.Err() == nil && time.Now().After(nextPrune) {
			r.logError(ctx, prune(ctx, r.db, r.Keep))
			nextPrune = time.Now().Add(time.Minute)
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(wait):
		}
	}
}

// A schedule is the state that determines the next batch.
type schedule struct {
	next    selection
	retryAt time.Time
	// pause precedes the next batch of first attempts.
	pause time.Duration
	// failures counts consecutive database errors.
	failures int
}

// advance updates s with the result of a batch and returns the pause before the next.
// Retries get at most half of the time, so rows that fail slowly cannot starve others.
func (r *Relay) advance(s *schedule, out outcome, err error, took time.Duration) time.Duration {
	switch {
	case s.next == retries:
		if len(out.published) == 0 {
			took = max(took, r.RetryDelay)
		}
		s.next, s.retryAt = firstAttempts, time.Now().Add(took)
		return s.pause
	case err != nil:
		s.pause = min(r.Poll<<min(s.failures, 16), r.MaxBackoff)
		s.failures++
	case out.read == r.BatchSize:
		s.pause, s.failures = 0, 0
	default:
		s.pause, s.failures = r.Poll, 0
	}
	if time.Now().After(s.retryAt) {
		s.next = retries
		return 0
	}
	return s.pause
}

// batch publishes the selected rows and records the outcome, unless another relay is
// active. It marks rows only after the broker has confirmed them. The error is the
// database's; publishing errors are part of the outcome.
func (r *Relay) batch(ctx context.Context, which selection) (outcome, error) {
	// The outcome must be recorded even if ctx is canceled.
	work, cancel := context.WithTimeout(context.WithoutCancel(ctx), r.lease())
	defer cancel()
	held, err := acquire(work, r.db, r.owner, r.lease())
	if err != nil || !held {
		return outcome{}, err
	}
	rows, err := readBatch(work, r.db, which, r.BatchSize)
	if err != nil {
		return outcome{}, err
	}
	out := r.publish(ctx, rows)
	return out, settle(work, r.db, out)
}

// lease returns the longest time a batch may take. A relay that stays silent for
// longer loses its lease to another.
func (r *Relay) lease() time.Duration {
	return r.Hold + r.Timeout + 30*time.Second
}

func (r *Relay) logError(ctx context.Context, err error) {
	if err != nil {
		r.Log.ErrorContext(ctx, "outbox relay", "error", err)
	}
}

// Stats describes the backlog. Alert on Age: a relay that has stopped logs nothing.
type Stats struct {
	// Depth is the number of unpublished rows.
	Depth int64
	// Age is the age of the oldest unpublished row.
	Age time.Duration
	// Refused is the number of rows whose last attempt failed, for any reason.
	// Later rows with the same key wait behind them.
	Refused int64
	// Parked is the number of refused rows that are no longer retried.
	Parked int64
}

// Stats reads the backlog from the database. The relay need not be running.
func (r *Relay) Stats(ctx context.Context) (Stats, error) {
	return stats(ctx, r.db)
}
