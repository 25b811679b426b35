package outbox

import (
	"context"
	"database/sql"
	"log/slog"
	"sync"
	"sync/atomic"
)

// running holds a function that stops the relay of each pool.
var running = struct {
	sync.Mutex
	stop map[*sql.DB]func()
}{stop: map[*sql.DB]func(){}}

// started is set by the first call of Start.
var started atomic.Bool

// Start runs a relay on db in the background, unless one is running. The relay waits
// for the first client, so a program that builds none never reads the outbox.
//
// Until Start is called, as in unit tests, wrapped clients publish directly. A program
// that leaves relaying to another process must call Start(nil).
//
//deliverylint:wired relay
func Start(db *sql.DB) {
	started.Store(true)
	running.Lock()
	defer running.Unlock()
	if db == nil || running.stop[db] != nil {
		return
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	running.stop[db] = func() {
		cancel()
		<-done
	}
	go func() {
		defer close(done)
		if err := runRelay(ctx, db); err != nil {
			slog.Error("outbox relay has stopped", "error", err)
		}
	}()
}

// Stop sends one last batch and stops the relays. Call it before closing the pool and
// the clients. Messages that remain are sent after the next Start.
func Stop() {
	running.Lock()
	defer running.Unlock()
	for db, stop := range running.stop {
		stop()
		delete(running.stop, db)
	}
}

// runRelay is the place to change the relay's settings.
func runRelay(ctx context.Context, db *sql.DB) error {
	if !routes.wait(ctx) {
		return nil
	}
	relay := NewRelay(db, routes)
	if err := relay.Run(ctx); err != nil {
		return err
	}
	// A command that exits right after its commit must not wait for its next run.
	ctx = context.WithoutCancel(ctx)
	_, err := relay.batch(ctx, firstAttempts)
	return err
}

// wait blocks until r has a client or ctx is done, and reports whether it has one.
func (r *router) wait(ctx context.Context) bool {
	select {
	case <-r.ready:
	case <-ctx.Done():
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.senders) > 0
}
