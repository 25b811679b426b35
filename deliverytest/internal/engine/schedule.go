package engine

import (
	"cmp"
	"sync"
	"sync/atomic"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
)

// This file decides which runs go at once.

// The runs of all tests in a test binary share a capacity, which limits their connections. Those of
// a function mostly wait for the server, which may have more cores or a slow disk. Those of a
// program mostly wait for its timers, so that many more can go at once.
const (
	capacity     = 96
	functionRuns = 6
	programRuns  = 32
)

// A pool holds what the runs of all tests in one test binary share.
type pool struct {
	// slots has an element for each part of the capacity that is in use.
	slots chan struct{}
	// taking is held while a run takes its slots, so that two runs cannot each wait with half of theirs.
	taking chanMutex
	// starting is held during each call of Start. Start may therefore use environment
	// variables or a global configuration, although runs go in parallel.
	starting chanMutex
	// epoch is earlier than any time that a test can have put into its messages.
	epoch time.Time
}

// sharedPool is the pool of this test binary.
var sharedPool = newPool()

func newPool() *pool {
	return &pool{
		slots:    make(chan struct{}, capacity),
		taking:   newChanMutex(),
		starting: newChanMutex(),
		epoch:    time.Now(),
	}
}

// A chanMutex is a mutex that may be held while its holder sleeps. The fake clock of the engine's
// tests advances while a goroutine waits for a channel, but not while it waits for a [sync.Mutex].
type chanMutex chan struct{}

func newChanMutex() chanMutex { return make(chanMutex, 1) }

func (m chanMutex) lock()   { m <- struct{}{} }
func (m chanMutex) unlock() { <-m }

// once returns a function that calls f on its first call, and always returns that result.
// It is like [sync.OnceValue], but other callers wait for a [chanMutex].
func once(f func() *execution) func() *execution {
	mu, get := newChanMutex(), sync.OnceValue(f)
	return func() *execution {
		mu.lock()
		defer mu.unlock()
		return get()
	}
}

// A schedule is the part of a test that lets its runs go in parallel.
type schedule struct {
	// share is the part of the capacity that each run takes.
	share int
	// oneRun is held by each run if they must take turns.
	oneRun chanMutex
	// executions holds a function for each trial, which plays it at most once.
	executions map[*plan.Scenario]func() *execution
	// workers play trials ahead, until isDone is set.
	workers sync.WaitGroup
	isDone  atomic.Bool
}

// shareFor returns the share of a run whose program needs as many connections as p has had.
func shareFor(p *Process) (int, error) {
	const reserved = 15 // for the test itself, and for others
	share := capacity / programRuns
	for _, l := range p.linksTo(isStore) {
		allowed, err := l.server.(op.Store).MaxConnections()
		if err != nil {
			return share, err
		}
		needed := l.Usage().Peak*3/2 + 2
		share = min(capacity, max(share, 1+capacity*needed/max(1, allowed-reserved)))
	}
	return share, nil
}

// withRun calls play for a new run that takes the given share, and returns that run when it has ended. It is nil if it could not begin.
func (t *Test) withRun(from *template, share int, execute func(*run) error) (*run, error) {
	if t.isShared || t.fixedPort != 0 {
		t.oneRun.lock()
		defer t.oneRun.unlock()
	}
	t.pool.taking.lock()
	for range share {
		t.pool.slots <- struct{}{}
		defer func() { <-t.pool.slots }()
	}
	t.pool.taking.unlock()
	r, err := t.newRun(from)
	if err != nil {
		return nil, err
	}
	err = execute(r)
	r.close()
	return r, cmp.Or(r.err(), err) // the problem of a run is the cause of its other errors
}

// executeAhead starts to make the runs of the trials in parallel, the long ones first.
func (t *Test) executeAhead(scenarios []*plan.Scenario) {
	t.executions = map[*plan.Scenario]func() *execution{}
	queue := make(chan func() *execution, len(scenarios))
	for _, isLong := range []bool{true, false} {
		for _, scenario := range scenarios {
			if scenario.IsLong == isLong {
				t.executions[scenario] = once(func() *execution { return t.execute(scenario, t.share) })
				queue <- t.executions[scenario]
			}
		}
	}
	close(queue)
	for i := 0; i < capacity/t.share && !t.IsPartial; i++ {
		t.workers.Add(1)
		go func() {
			defer t.workers.Done()
			for execute := range queue {
				if !t.isDone.Load() && t.outdated.Load() == nil {
					execute()
				}
			}
		}()
	}
}

// executeAlone plays a trial again when all others have ended, and lets no other test of the binary make a run meanwhile.
func (t *Test) executeAlone(scenario *plan.Scenario) *execution {
	t.workers.Wait()
	return t.execute(scenario, capacity)
}
