package engine

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fault"
	"github.com/deliverylint/deliverylint/deliverytest/internal/idle"
	"github.com/deliverylint/deliverylint/deliverytest/internal/judge"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/sandbox"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file starts and ends a run and its processes.

// A run is one execution of the service, on servers of its own.
type run struct {
	*Spec
	machine      machine
	pool         *pool
	traffic      *traffic
	seed         state.Seed
	placeholders *state.Placeholders
	faultFree    faultFreeRun
	outdated     *atomic.Pointer[run]
	isShared     bool
	servers
	secrets *secrets
	// over is closed once the run has a problem.
	over chan struct{}

	// Only the goroutine of the play uses these. current gets the next message, and parked counts the dead letters so far.
	current     *Process
	deadLetters int
	calls       []*call
	// isEnough, if set, may end each wait for a call.
	isVerdictKnown func() bool

	mu      sync.Mutex
	changed sync.Cond // the turn, or the phase of a process
	// system does not change after the first call of Start.
	system    system
	processes []*Process
	// spawned counts those that Start was called for.
	spawned int
	// turn is the process whose steps may go on. In a race, rivals holds both.
	turn   *Process
	rivals []*Process
	// isOpening is set while a server starts, and opened is the end of that. No call is charged for its time.
	isOpening bool
	opened    time.Time
	// hasCrossed reports whether a process has made a step through another.
	hasCrossed bool
	// hasRelayed reports whether the relay of a function has done anything.
	hasRelayed bool
	clock      state.Clock
	fixedPort  int
	faults     fault.State
	watch      idle.Watch
	relay      judge.Relay
	trace      judge.Trace
	problem    *judge.Problem
	// refused holds the local ports that the program has tried to reach as it started.
	refused []sandbox.Address
	// sentSecrets holds what may be a secret in its requests.
	sentSecrets []string
	// stoppable holds the topics that a proxy has asked about with [op.Stops].
	stoppable []string
	effects
}

// A system is the code under test: a [function] or a [program].
type system interface {
	// The callers of these methods hold run.mu.

	// decide returns what happens to a statement or an HTTP request of p, and the request as package idle has classified it.
	decide(p *Process, o op.Operation) (idle.Request, decision)
	// workFor returns the work that s belongs to. That is nil if s is no step, or has ended the run.
	workFor(p *Process, o op.Operation) *work
	// hang returns the actions that hold back o for the given length.
	hang(p *Process, o op.Operation, length fault.Hang) []action
	// task returns the call in which p does w, and finish is told its error. That returns what the broker or the client sees.
	task(p *Process, w *work) func() error
	finish(p *Process, w *work, err error) error
	// mayLease reports whether stored times can matter to it.
	mayLease() bool

	// The callers of these methods do not.

	// perform does w in the current process. refusal is the error of the call, and err the problem of the run.
	perform(w *work) (handlerErr, err error)
	// settle lets the work that follows a message end. Unless the result is then one of want, it lets time pass.
	settle(message int, want []state.Snapshot) error
	// awaited returns want if it may seem done before it has that result although nothing fails, and otherwise nil.
	awaited(want []state.Snapshot) []state.Snapshot
	// race lets two processes do the given works, and returns their refusals. See [run.interleave].
	race(first, second *work, mayMiss bool) ([2]error, error)
	// relayWork returns the work in which a relay first meets the rows of a message.
	relayWork(message int) (*work, error)
	// deliverOnce gives each message once to a service that has started.
	deliverOnce() (faultFreeRun, error)
	// checkTime ends the run if c has had the given multiple of its time.
	checkTime(c *call, multiple time.Duration) error
}

// newRun returns a run on a copy of a template, or on empty servers if that is nil.
func (t *Test) newRun(from *template) (*run, error) {
	r := &run{
		Spec:         t.Spec,
		machine:      t.machine,
		pool:         t.pool,
		traffic:      &t.traffic,
		secrets:      &t.secrets,
		placeholders: t.placeholders,
		outdated:     t.outdated,
		isShared:     t.isShared,
		over:         make(chan struct{}),
	}
	r.open = map[serverKey]op.Server{}
	r.states = map[string]*sharedState{}
	r.deduplicated = map[[2]string]bool{}
	r.changed.L = &r.mu
	r.watch = idle.Watch{Profile: new(idle.Profile), Faults: &r.faults}
	r.clock = state.Clock{Epoch: t.pool.epoch, Began: time.Now()}
	r.setSystem(function{r}, 30*time.Second, 12)
	if from == nil {
		return r, nil
	}
	r.seed = from.rows
	r.faultFree = t.faultFreeRun
	r.watch.IsUnacknowledged = t.isUnacknowledged
	_, r.relay.Operations = r.faultFree.Operations()
	if t.profile != nil {
		r.trace.Usual = r.faultFree.output
		r.becomeProgram(t.profile)
	}
	for backend, store := range from.stores {
		copied, err := store.Copy()
		if err != nil {
			r.close()
			return nil, err
		}
		r.open[serverKey{backend: backend}] = copied
	}
	return r, nil
}

// become sets the subject, and the limits that the test has left to its defaults.
func (r *run) setSystem(s system, timeout time.Duration, attempts int) {
	r.system = s
	r.watch.Timeout = cmp.Or(r.Timeout, timeout)
	r.faults.Attempts = cmp.Or(r.Attempts, attempts)
}

func (r *run) locked(f func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	f()
}

// lastFault returns the fault that the run's scenario tests.
func (r *run) lastFault() fault.Injection {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.faults.Last()
}

// giveUp ends all processes, and returns the first problem of the run.
func (r *run) giveUp(kind judge.ProblemKind, text string) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.giveUpLocked(kind, text)
}

func (r *run) giveUpLocked(kind judge.ProblemKind, text string) error {
	if r.problem == nil {
		if kind == judge.TimedOut && r.faults.HasStalled() {
			kind = judge.Stalled
		}
		if refused := r.refusedPortText(); refused != "" {
			kind = judge.Misuse
			text = text + ".\nBefore that, " + refused
		}
		r.problem = &judge.Problem{Kind: kind, Text: text}
		close(r.over)
	}
	for _, p := range r.processes {
		p.end()
	}
	return r.problem
}

// err returns the problem of the run, if it has one.
func (r *run) err() error {
	select {
	case <-r.over:
		return r.problem
	default:
		return nil
	}
}

// explain returns the report for an error of an undisturbed run.
func (r *run) explain(err error) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.trace.Explain(err)
}

// newProcess returns a process that has not started yet.
func (r *run) newProcess() (*Process, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.problem != nil {
		return nil, r.problem
	}
	p := &Process{Tracker: r.watch.NewTracker(), run: r, sessions: map[op.Session]int{}, letOthersStart: func() {}}
	p.portFor = map[int]int{}
	p.listeners = map[int]*sandboxOwner{}
	p.ctx, p.cancel = context.WithCancel(context.Background())
	r.processes = append(r.processes, p)
	return p, nil
}

// spawn starts a process. If resumed is not nil, it takes over that work from a program that has ended.
func (r *run) spawn(resumed *work, isStandby bool) (*Process, error) {
	p, err := r.newProcess()
	if err != nil {
		return nil, err
	}
	r.locked(func() {
		p.name = string(rune('A' + r.spawned%26))
		p.IsStandby = isStandby
		r.spawned++
		if resumed != nil {
			p.work, p.Work = resumed, resumed.Work
			r.trace.Event(p.name, "starts", "")
		}
	})
	r.pool.starting.lock()
	p.letOthersStart = sync.OnceFunc(r.pool.starting.unlock)
	defer p.letOthersStart()
	err = r.prepare("Start", func() (err error) {
		p.handle, err = r.Start(p)
		switch {
		case resumed != nil && p.is(idle.Ended): // it has met the fault again
			return nil
		case err == nil && p.handle == nil:
			return errors.New("it has returned no handler")
		}
		return err
	})
	r.mu.Lock()
	defer r.mu.Unlock()
	if p.Phase == idle.Starting {
		p.Phase = idle.Idle
	}
	return p, err
}

// live returns the current process, or starts one in its place, which then takes over resumed.
func (r *run) liveProcess(resumed *work) (p *Process, err error) {
	if p := r.current; p != nil {
		if !p.is(idle.Ended) {
			return p, nil
		}
		if err := r.stop(p); err != nil {
			return nil, err
		}
	}
	r.current, err = r.spawn(resumed, false)
	return r.current, err
}

// stop ends p, waits until the servers have rolled back its work, and runs its cleanups.
func (r *run) stop(p *Process) error {
	r.mu.Lock()
	p.end()
	commands, networks := p.commands, p.networks
	r.mu.Unlock()
	for _, c := range commands {
		c.Wait()
	}
	for _, n := range networks {
		n.Close()
	}
	r.mu.Lock()
	cleanups := p.cleanups
	reserved := p.reserved
	links := p.links
	limit := r.watch.Timeout
	p.cleanups, p.reserved = nil, nil
	r.mu.Unlock()
	for _, port := range reserved {
		port.release()
	}
	for _, l := range links {
		l.Wait()
		if isBroker(l) {
			l.consumer.Leave()
		}
	}
	slices.Reverse(cleanups)
	c := r.launch("a function given to Cleanup", func() error {
		for _, f := range cleanups {
			f()
		}
		return nil
	}, nil)
	if !closesWithin(c.done, limit) {
		return r.giveUp(judge.TimedOut, c.overdue(limit)+". The handler may have left a transaction or a result open")
	}
	if c.err != nil {
		return r.giveUp(judge.Misuse, c.name+" fails: "+c.err.Error())
	}
	return nil
}

// stopAll ends the run, but keeps its servers and its ports.
func (r *run) stopAll() {
	r.mu.Lock()
	processes := slices.Clone(r.processes)
	limit := r.watch.Timeout
	for _, p := range processes {
		p.end()
	}
	r.mu.Unlock()
	for _, c := range r.calls { // only after a problem is one still running, and Go cannot kill it
		closesWithin(c.done, min(limit, 5*time.Second))
	}
	for _, p := range processes {
		r.stop(p) // the run keeps any problem
	}
}
