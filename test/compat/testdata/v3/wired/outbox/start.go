package outbox

import (
	"context"
	"database/sql"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"
)

// The settings of the relay.
const (
	batchSize  = 1000
	workers    = 64                     // sequences that are sent concurrently
	poll       = 250 * time.Millisecond // pause when there is nothing to send
	maxBackoff = 10 * time.Second       // longest pause during an outage
	timeout    = 10 * time.Second       // for the confirmation of one message
	hold       = 10 * time.Second       // how long a batch keeps starting messages
	lease      = hold + timeout + 30*time.Second
	keep       = 24 * time.Hour // how long a sent row is kept
)

var (
	started atomic.Bool
	running sync.Map // *sql.DB -> func() that stops its relays
)

// Start relays the messages in db in the background, for the routes that have a client in
// this process. Until Start is called, as in unit tests, wrapped clients publish directly.
// A program that leaves relaying to another process must call Start(nil).
//
//deliverylint:wired relay
func Start(db *sql.DB) {
	if started.Store(true); db == nil {
		return
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	if _, exists := running.LoadOrStore(db, func() { cancel(); <-done }); !exists {
		go func() {
			defer close(done)
			runRelays(ctx, db)
		}()
	}
}

// Stop sends what is waiting and stops the relays. Call it before closing the pool and the
// clients, and before os.Exit. Messages that remain are sent after the next Start.
func Stop() {
	running.Range(func(db, stop any) bool {
		stop.(func())()
		running.Delete(db)
		return true
	})
}

// runRelays runs a relay for each route that is or becomes registered, and prunes the table.
func runRelays(ctx context.Context, db *sql.DB) {
	var group sync.WaitGroup
	defer group.Wait()
	var pruned time.Time
	for n, more := 0, true; more; {
		more = sleep(ctx, poll/10)
		for _, route := range registered()[n:] {
			n++
			group.Add(1)
			go func() {
				defer group.Done()
				relay{db, route}.run(ctx)
			}()
		}
		if more && n > 0 && time.Since(pruned) > time.Minute {
			logError(prune(ctx, db))
			pruned = time.Now()
		}
	}
}

// A relay sends the rows of one route.
type relay struct {
	db    *sql.DB
	route *route
}

func (r relay) run(ctx context.Context) {
	for ctx.Err() == nil {
		pause := poll
		if n, err := r.batch(ctx); logError(err) {
			pause = maxBackoff
		} else if n == batchSize {
			continue
		}
		select {
		case <-ctx.Done():
		case <-time.After(pause):
		}
	}
	// A command that exits right after its commit must not wait for its next run.
	ctx, cancel := context.WithTimeout(context.Background(), hold)
	defer cancel()
	for again := true; again && ctx.Err() == nil; {
		n, err := r.batch(ctx)
		logError(err)
		again = n == batchSize || errors.Is(err, errBusy) && sleep(ctx, poll)
	}
}

// sleep reports whether d has passed before ctx was done.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(d):
		return true
	}
}

// logError logs err if it is a failure, and reports whether it is.
func logError(err error) bool {
	failed := err != nil && !errors.Is(err, errBusy) && !errors.Is(err, context.Canceled)
	if failed {
		slog.Error("outbox relay", "error", err)
	}
	return failed
}
