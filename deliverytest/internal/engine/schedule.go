package engine

import (
	"cmp"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
)

// This file decides how many runs go in parallel, and executes scenarios before their outcomes are
// asked for.

// These constants limit how many runs go in parallel in one test binary, and thereby the number of
// connections to servers such as the database.
const (
	// capacity is the number of slots that the runs of all tests in a test binary share. Each run
	// takes several slots, which limits the number of connections to the servers.
	capacity = 96
	// functionRuns is how many runs of in-process tests go at once. Such runs mostly wait for the
	// database server, which may have more cores than the test or a slow disk.
	functionRuns = 6
	// programRuns is the most runs of end-to-end tests that go at once. Such runs mostly wait for
	// the program's timers, so many can go in parallel.
	programRuns = 32
)

// A pool holds what the runs of all tests in one test binary share.
type pool struct {
	// slots is a semaphore. It has an element for each slot that a run is using, and so limits how
	// many runs go in parallel.
	slots chan struct{}
	// taking is held while a run takes its slots, so that two runs cannot block each other with
	// half of their slots each.
	taking chanMutex
	// starting is held during each call of a test's Start function. Start may therefore use
	// environment variables or a global configuration, although runs go in parallel.
	starting chanMutex
	// epoch is the time at which the pool was created. A timestamp that a test has put in its
	// messages by calling time.Now is later than epoch.
	epoch time.Time
}

// sharedPool is the pool that all tests in this test binary use, apart from the engine's own tests.
var sharedPool = newPool()

// newPool returns a pool whose slots are all free, and whose epoch is now.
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

// once returns a function that calls f on its first call, and returns the result of that call ever
// after. It is like [sync.OnceValue], but concurrent callers wait for a [chanMutex], so that the
// fake clock of the engine's tests can advance meanwhile.
func once[T any](f func() T) func() T {
	mu, get := newChanMutex(), sync.OnceValue(f)
	return func() T {
		mu.lock()
		defer mu.unlock()
		return get()
	}
}

// A schedule is the part of a [Test] that executes its scenarios in parallel.
type schedule struct {
	// share is the number of slots that each run of the test takes in the semaphore that limits
	// parallel runs.
	share int
	// oneRun is held during each run if the test's runs must go one at a time, because the program
	// needs one particular port, or connections are kept in a global variable.
	oneRun chanMutex
	// executions holds a function for each scenario. The first call of the function executes the
	// scenario, and each call returns that result.
	executions map[*plan.Scenario]func() []*execution
	// finished gets each scenario that a worker has executed or skipped. It has room for all of them.
	finished chan *plan.Scenario
	// workers counts the goroutines that execute scenarios before their outcomes are asked for.
	workers sync.WaitGroup
	// isDone is set when the test is closed. The workers then begin no further scenario.
	isDone atomic.Bool
}

// shareFor returns how many slots of the semaphore pool.slots each run of a program must take, so
// that parallel runs stay below the database's limit of connections. It assumes that each run needs
// somewhat more connections than process p has had open at once.
func shareFor(p *Process) (int, error) {
	// Some connections are left for the test itself, and for other clients of the server.
	const reserved = 15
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

// withRun waits for share slots of the semaphore that limits parallel runs, creates a run on a copy
// of the data in from, calls execute with the run, and closes the run. It returns the closed run,
// or nil if the run could not be created. The error is the one that has ended the run early, if
// any, and otherwise the error of execute.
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
	return r, cmp.Or(r.err(), err) // the error that ended the run early is the cause of err
}

// executeAhead fills t.executions, and starts the goroutines that execute the scenarios in
// parallel, the longest first. If [Spec.IsPartial] is set, it starts no goroutines, and each
// scenario is executed when its outcome is asked for.
func (t *Test) executeAhead(scenarios []*plan.Scenario) {
	t.executions = map[*plan.Scenario]func() []*execution{}
	t.finished = make(chan *plan.Scenario, len(scenarios))
	queue := make(chan *plan.Scenario, len(scenarios))
	for _, scenario := range t.StartingOrder(scenarios) {
		t.executions[scenario] = once(func() []*execution { return t.execute(scenario, t.share) })
		queue <- scenario
	}
	close(queue)
	for i := 0; i < min(capacity/t.share, len(scenarios)) && !t.IsPartial; i++ {
		t.workers.Add(1)
		go func() {
			defer t.workers.Done()
			time.Sleep(t.delayOfWorker(i))
			for scenario := range queue {
				if !t.isDone.Load() && t.outdated.Load() == nil {
					t.executions[scenario]()
				}
				t.finished <- scenario
			}
		}()
	}
}

// delayOfWorker returns how long the goroutine with the index i waits before its first scenario. The
// first runs of a program begin one after another, about as fast as the processors can start them. If
// they began together, the longest scenarios would be held up by the start of all the others.
func (t *Test) delayOfWorker(i int) time.Duration {
	// startOfRun is roughly the processor time for copying a database and starting a small program.
	const startOfRun = 80 * time.Millisecond
	if !t.IsProgram {
		return 0
	}
	return time.Duration(i) * startOfRun / time.Duration(runtime.GOMAXPROCS(0))
}

// executeAlone executes a scenario again when the test's other scenarios have ended. It takes all
// slots for parallel runs, so that no other run of the test binary slows the scenario down.
func (t *Test) executeAlone(scenario *plan.Scenario) *execution {
	t.workers.Wait()
	return t.executeOnce(scenario, capacity)
}
