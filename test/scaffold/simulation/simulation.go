// Package simulation runs a generated relay in virtual time, between a model of PostgreSQL and
// a faulty broker, and checks its invariants. Query plans are tested on a real server instead.
package simulation

import (
	"context"
	"database/sql"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"slices"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// A Relay is the code under test.
type Relay struct {
	// Run relays until ctx is done. It passes the ID of each message to send.
	Run func(ctx context.Context, db *sql.DB, send func(ctx context.Context, id string) error)
	// These are the errors of a client that recognizes a forbidden topic, an answer, and an outage.
	Rejected, BrokerUp, Outage error
	// Called is set for Relay.Run, whose sequences also wait for parked messages.
	Called bool
	// InOrder is set for RunInOrder, which sends one message at a time.
	InOrder bool
	// Parks is set if a message is parked after it has failed for ParkAfter.
	Parks bool

	Timeout, Hold, ParkAfter time.Duration
}

var (
	firstSeed = flag.Uint64("seed", 1, "the first seed")
	schedules = flag.Uint64("schedules", 1, "the number of random schedules")
)

// CheckRandom runs the schedules that the flags select, until one violates an invariant.
func CheckRandom(t *testing.T, r Relay) {
	for seed := *firstSeed; seed < *firstSeed+*schedules; seed++ {
		if found := Run(t, r, Random(seed, r)); len(found) > 0 {
			t.Fatalf("-first-seed %d: %v", seed, found)
		}
	}
}

// A world is the state of one run.
type world struct {
	Schedule
	relay Relay
	began time.Time

	mu    sync.Mutex
	rows  []*row
	lock  *conn
	found map[Violation]string
	// served is when an untried message last had no reason to complain.
	served time.Duration
}

// A row is a message, its columns, and what the broker has seen of it.
type row struct {
	message
	position int64
	previous *row // in its sequence

	published, parked  bool
	attempts, refusals int64
	retryAt            time.Duration // zero for NULL
	lastError          string

	calls      int
	firstCall  time.Duration
	arrived    bool
	turnedDown bool // its nature has shown
}

// Run runs a schedule, and returns an example of each violation.
func Run(t *testing.T, r Relay, s Schedule) map[Violation]string {
	slog.SetDefault(slog.New(slog.DiscardHandler))
	w := &world{Schedule: s, relay: r, found: map[Violation]string{}}
	last := map[string]*row{}
	for i, m := range s.messages {
		last[m.sequence] = &row{message: m, position: int64(i + 1), previous: last[m.sequence]}
		w.rows = append(w.rows, last[m.sequence])
	}
	synctest.Test(t, func(t *testing.T) {
		w.began = time.Now()
		ctx, cancel := context.WithCancel(t.Context())
		var group sync.WaitGroup
		for i, stops := range s.processes {
			group.Go(func() { w.supervise(ctx, time.Duration(i+1)*1009*time.Microsecond, stops) })
		}
		for !w.inspect() {
			time.Sleep(r.Timeout)
		}
		cancel()
		group.Wait()
		time.Sleep(3 * r.Timeout) // for the calls that ignore their timeout
	})
	return w.found
}

func (w *world) now() time.Duration { return time.Since(w.began) }

// A process is one life of a program with a relay.
type process struct {
	*world
	latency time.Duration // of the database
	crashed bool
}

// supervise runs a process, and restarts it after each stop.
func (w *world) supervise(ctx context.Context, latency time.Duration, stops []stop) {
	waitUntil := func(t time.Duration) {
		select {
		case <-ctx.Done():
		case <-time.After(t - w.now()):
		}
	}
	var group sync.WaitGroup
	defer group.Wait()
	for _, s := range append(stops, stop{period: period{from: 1000 * time.Hour}}) {
		p := &process{world: w, latency: latency}
		life, cancel := context.WithCancel(ctx)
		group.Go(func() {
			db := sql.OpenDB(p)
			defer db.Close()
			w.relay.Run(life, db, p.send)
		})
		waitUntil(s.from)
		w.mu.Lock()
		if p.crashed, w.served = s.crash, max(w.served, s.to); s.crash && w.lock != nil && w.lock.process == p {
			w.lock = nil
		}
		w.mu.Unlock()
		cancel()
		waitUntil(s.to)
	}
}

var (
	errConnection = errors.New("connection reset")
	errOversized  = errors.New("nats: maximum payload exceeded")
)

// send is the client's call.
func (p *process) send(ctx context.Context, id string) error {
	r, fate := p.attempt(id)
	return p.transmit(ctx, r, fate)
}

func (p *process) transmit(ctx context.Context, r *row, fate mishap) error {
	time.Sleep(r.latency)
	if fate == connectionError && p.client.seesOutage {
		return p.relay.Outage
	} else if fate == connectionError {
		return errConnection
	} else if fate == backPressure {
		return p.relay.BrokerUp
	}
	var err error
	if fate != lostRequest {
		err = p.receive(r)
	}
	switch isSilent := fate == lostRequest || fate == lostConfirm || r.nature == unanswered; {
	case isSilent && p.client.pings:
		time.Sleep(p.relay.Timeout*7/10 - r.latency)
		if slices.ContainsFunc(p.outages, func(o outage) bool { return o.contains(p.now()) }) {
			return p.relay.Outage
		}
		return fmt.Errorf("timeout: %w", p.relay.BrokerUp)
	case isSilent:
		<-ctx.Done()
		time.Sleep(time.Microsecond) // or the scheduler would choose the relay's error
		return ctx.Err()
	case fate == lateConfirm:
		time.Sleep(2 * p.relay.Timeout)
	}
	return err
}

// attempt records a call and returns what will happen to it.
func (p *process) attempt(id string) (r *row, fate mishap) {
	p.mu.Lock()
	defer p.mu.Unlock()
	position, _ := strconv.Atoi(id)
	if r = p.rows[position-1]; p.crashed {
		return r, connectionError
	}
	p.checkOrder(r, Probed)
	if r.calls == 0 {
		r.firstCall = p.now()
	}
	if r.attempts == 0 {
		p.served = max(p.served, p.now())
	}
	if r.calls < len(r.mishaps) {
		fate = r.mishaps[r.calls]
	}
	r.calls++
	for _, o := range p.outages {
		if o.contains(p.now()) {
			fate = o.mishap
		}
	}
	return r, fate
}

// receive returns the answer of a working broker.
func (w *world) receive(r *row) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	r.turnedDown = r.nature != good
	switch r.nature {
	case good:
		w.checkOrder(r, Reordered)
		r.arrived = true
		return nil
	case oversized:
		return errOversized
	case forbidden:
		return w.relay.Rejected
	}
	if w.client.answers {
		return w.relay.BrokerUp
	}
	return errors.New("unknown error")
}
