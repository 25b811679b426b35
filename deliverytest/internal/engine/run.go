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

// This file has the type run, and starts and stops the processes of a run.

// A run is one execution of the service, with or without faults, on its own copy of the servers. It
// lasts through any number of crashes and restarts.
type run struct {
	// Spec holds the user's functions, messages and options, such as Setup and Timeout.
	*Spec
	// machine provides the run's sockets, ports and child processes.
	machine machine
	// pool holds the locks and the limit on parallel runs that the run shares with all other runs
	// of the test binary.
	pool *pool
	// traffic collects the network addresses that the program has used, in all runs of the test.
	traffic *traffic
	// seed holds the rows with which the run's databases began. A snapshot lists only what differs
	// from these rows.
	seed state.Seed
	// placeholders knows which values are generated, such as IDs and times, and compares snapshots
	// without them. All runs of the test share it.
	placeholders *state.Placeholders
	// faultFree is the record of the test's first fault-free run. It is zero until that run has
	// ended.
	faultFree faultFreeRun
	// outdated points to the fault-free run whose program has worked after it seemed idle, or to
	// nil. All runs that rely on the same fault-free run share it, and end when it is set.
	outdated *atomic.Pointer[run]
	// isShared is true if one process may use the connections of another process, as happens if the
	// test's Start function stores them in a global variable.
	isShared bool
	// servers holds the databases, brokers and stubbed HTTP APIs that the run has opened.
	servers
	// vocabulary tells the fixed words in Redis keys and URL paths from short random codes. All runs
	// of the test share it.
	vocabulary *vocabulary
	// over is closed when the run must end early because of an error, such as a timeout.
	over chan struct{}

	// current is the process that gets the next message, or nil before the first start. Only the
	// goroutine that delivers the run's messages changes it.
	current *Process
	// deadLetters is the number of dead letters at the latest count. Only the goroutine that
	// delivers the run's messages uses it.
	deadLetters int
	// calls holds every call of the user's code that the run has launched. Only the goroutine that
	// delivers the run's messages uses it.
	calls []*call
	// isVerdictKnown, if it is not nil, reports whether it is already clear that the scenario
	// passes or fails. [run.await] polls it, and stops waiting on true. A scenario sets it if the
	// program may never become idle. Only the goroutine that delivers the run's messages uses it.
	isVerdictKnown func() bool
	// beforeRestart, if it is not nil, is called between the end of a process and the start of the
	// next. Only the goroutine that delivers the run's messages uses it.
	beforeRestart func() error
	// found holds the wrong results that the run's script has found by itself, since the final state
	// does not show them. Only the goroutine that delivers the run's messages uses it.
	found []state.Difference
	// unjudged says what the run's script has seen, but could not judge. Only the goroutine that delivers
	// the run's messages uses it.
	unjudged []string
	// strays describes each connection that was closed for its protocol; see [gate.RefuseProtocol]. It is
	// guarded by mu.
	strays []string
	// resendsTime is true if the service publishes or calls again for a plain duplicate, and sends a date or
	// a time with that. It is set only for the scenario of a delayed duplicate.
	resendsTime bool
	// pair holds the serial runs for the scenario's two concurrent requests, or is nil.
	pair *requestPair
	// partitions is the number of partitions of the topics that the service publishes to, or 0 for a
	// single partition. It is set before the first process starts.
	partitions int

	// mu guards the fields below, and the mutable fields of the run's processes.
	mu sync.Mutex
	// changed is signaled when another process is allowed to run, as in a race, or a process ends.
	// Its lock is mu.
	changed sync.Cond
	// system is the kind of code under test: a [function] that the engine calls, or a [program]
	// that runs by itself. It does not change after the first call of the test's Start function.
	system system
	// processes holds all processes of the run, including the ended ones, in the order of their
	// creation.
	processes []*Process
	// spawned counts the processes that the test's Start function has been called for. The process
	// that the Setup function gets is not among them.
	spawned int
	// turn is the process whose requests the proxies forward at present. In a race, the requests of
	// the other process wait.
	turn *Process
	// rivals holds the two processes of a race, and is nil outside a race.
	rivals []*Process
	// sends holds the publishes and HTTP writes since the start of the run, or since the delivery of
	// the scenario's duplicate.
	sends []op.Operation
	// hasOverlap is true once a process has got a second message while it was at work.
	hasOverlap bool
	// placed lists the events that the service has published, if r.partitions is set.
	placed []placedEvent
	// timedCalls holds the HTTP requests whose idempotency key has contained the time.
	timedCalls []op.Operation
	// isOpening is true while a server is being started. No call times out meanwhile.
	isOpening bool
	// opened is the time at which the latest server finished starting. The timeout of a call that
	// was already running is counted from then.
	opened time.Time
	// hasCrossed is true once a process has sent a request through a proxy of another process. That
	// shows that the test's Start function keeps its connections in a global variable.
	hasCrossed bool
	// hasRelayed is true once the outbox relay of an in-process test has sent or changed anything.
	hasRelayed bool
	// hasExitedEarly is true if the run has ended because its program exited before any fault.
	hasExitedEarly bool
	// idleTopics holds the topics to which the program of a fault-free run has published while it had no
	// message.
	idleTopics []string
	// ignoredTopics holds the topics that the test ignores, and to which the service has published.
	ignoredTopics map[string]bool
	// deleted has a key for each delete that has succeeded, with the number of rows or keys that it
	// has removed.
	deleted map[deletion]int
	// keyConflicts lists the idempotency keys that the service has sent with different requests.
	keyConflicts []judge.KeyConflict
	// beforeShifts holds the differences from the right state at each moment at which the engine has
	// let time pass to give the service another chance.
	beforeShifts [][]state.Difference
	// unconfirmed lists the topics to which a client was publishing when a fault withheld the
	// broker's confirmation; see [judge.Tolerance.Unconfirmed].
	unconfirmed []string
	// sendDelay is the longest time so far from the delivery of a message to a publish or an HTTP
	// write of its handler.
	sendDelay time.Duration
	// clock records when the run began and how far its stored timestamps were shifted, so that
	// times in snapshots of different runs can be compared.
	clock state.Clock
	// fixedPort is a port that the program listens on under its hard-coded number, because the test
	// has not moved it to a free port. It is 0 if there is no such port.
	fixedPort int
	// faults holds the faults of the run's scenario, and tracks whether each has been injected yet.
	faults fault.State
	// watch holds the timeout and what is known about the program's background queries and timing,
	// with which package idle decides when a process is done.
	watch idle.Watch
	// relay holds what is known about the service's outbox relay. Package judge uses it to decide
	// which duplicates to tolerate.
	relay judge.Relay
	// trace lists what has happened in the run, for the report of a failure.
	trace judge.Trace
	// problem is the first error that has ended the run early, such as a timeout, or nil.
	problem *judge.Problem
	// refused holds the local addresses that the program has dialed in vain as it started. They are
	// an error unless the program itself listens on them later.
	refused []sandbox.Address
	// refusals holds the publishes that a broker has refused by itself, and has not taken since.
	refusals []refusal
	// clues holds what may explain the failure of a message, by the message's index.
	clues map[int]*clues
	// sentSecrets holds the values in the service's HTTP requests that may be secrets, such as
	// tokens.
	sentSecrets []string
	// stoppable holds the topics to which the service has published through a proxy that supports
	// the option StopAt, which keeps messages from the service's own consumers.
	stoppable []string
	// effects holds the part of the final state that is in no database, such as the published
	// messages.
	effects
}

// A system is the code under test. It is a [function] in an in-process test, and a [program] in an
// end-to-end test. The interface holds all that the engine does differently for the two.
type system interface {
	// decide returns what happens to a statement or an HTTP request of process p. It also returns
	// the request's classification: work for a message, a background query, or a part of the start.
	// The caller holds run.mu.
	decide(p *Process, o op.Operation) (idle.Request, decision)
	// workFor returns the record of the message or relay rounds that the request o of process p
	// belongs to. It returns nil if there is none, or if o is not allowed and workFor has ended the
	// run. The caller holds run.mu.
	workFor(p *Process, o op.Operation) *work
	// hang returns the actions that hold back the request o of process p during a fault. length
	// says until when, such as until the next message has been sent. The caller holds run.mu.
	hang(p *Process, o op.Operation, length fault.Hang) []action
	// task returns a function that makes process p do w: handle a message, or run the outbox relay.
	// It adds the start of w to the trace. The caller holds run.mu, but calls the function without
	// it.
	task(p *Process, w *work) func() error
	// finish is called when process p has ended w, the handling of a message or a round of the
	// relay, with err. It returns the error that the broker or the client sees. The caller holds
	// run.mu.
	finish(p *Process, w *work, err error) error
	// mayLease reports whether the service may store leases or backoffs. Only then does the trace
	// mention that the engine has moved the stored timestamps into the past to end them. The caller
	// holds run.mu.
	mayLease() bool

	// perform makes the current process do w, such as handling a message, and waits until it is
	// done. It starts the process if needed. handlerErr is the error of the handler, and err is an
	// error that has ended the run. The caller must not hold run.mu.
	perform(w *work) (handlerErr, err error)
	// settle lets the service finish the work that follows the given message, such as the relay's
	// publishes. If want is not nil and the state is then none of the states in want, settle shifts
	// the stored timestamps so that leases and backoffs end, and lets the service go on. The caller
	// must not hold run.mu.
	settle(message int, want []state.Snapshot) error
	// awaited returns the states that the engine must wait for after a delivery without faults.
	// That is want if the service may seem done before it has reached the right state, and
	// otherwise nil.
	awaited(want []state.Snapshot) []state.Snapshot
	// race lets two processes do first and second, such as two messages, in alternation. It returns
	// the errors of their handlers, and any error that has ended the run. See [run.interleave] for
	// mayMiss. The caller must not hold run.mu.
	race(first, second *work, mayMiss bool) ([2]error, error)
	// relayWork returns the job to give a process so that its relay first reads the outbox rows of
	// the given message. It may handle the message first, to create these rows. The caller must not
	// hold run.mu.
	relayWork(message int) (*work, error)
	// deliverOnce gives each message once, without faults, to a service that has started. It
	// returns the service's requests for each message, and the state after each message. The caller
	// must not hold run.mu.
	deliverOnce() (faultFreeRun, error)
	// checkTime ends the run, and returns the error, if c, a call of the user's code, has used up
	// the given multiple of the timeout. The caller must not hold run.mu.
	checkTime(c *call, multiple time.Duration) error
}

// newRun returns a run that has no process yet. Its databases are copies of the databases that were
// set up in from, or are empty if from is nil. The caller must close the run.
func (t *Test) newRun(from *template) (*run, error) {
	r := &run{
		Spec:         t.Spec,
		machine:      t.machine,
		pool:         t.pool,
		traffic:      &t.traffic,
		placeholders: t.placeholders,
		vocabulary:   t.vocabulary,
		outdated:     t.outdated,
		isShared:     t.isShared,
		over:         make(chan struct{}),
	}
	r.open = map[serverKey]op.Server{}
	r.states = map[string]*sharedState{}
	r.deduplicated = map[[2]string]bool{}
	r.ignoredTopics = map[string]bool{}
	r.deleted = map[deletion]int{}
	r.clues = map[int]*clues{}
	r.changed.L = &r.mu
	r.watch = idle.Watch{Profile: new(idle.Profile), Faults: &r.faults}
	r.clock = state.Clock{Epoch: t.pool.epoch, Began: time.Now()}
	r.setSystem(function{r}, 30*time.Second)
	r.faults.Attempts = cmp.Or(r.Attempts, defaultAttempts)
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

// defaultAttempts is how often an operation fails in an outage, unless [Spec.Attempts] is set. It
// exceeds ten, which is the usual limit of a bounded retry.
const defaultAttempts = 12

// setSystem sets the system under test. timeout is that system's default for [Spec.Timeout].
func (r *run) setSystem(s system, timeout time.Duration) {
	r.system = s
	r.watch.Timeout = cmp.Or(r.Timeout, timeout)
}

// locked calls f with r.mu held.
func (r *run) locked(f func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	f()
}

// lastFault returns the last fault of the run's scenario, which is the fault that the scenario
// tests. The caller must not hold run.mu.
func (r *run) lastFault() fault.Injection {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.faults.Last()
}

// failures returns how often the scenario's fault has made one operation fail so far. The caller
// must not hold run.mu.
func (r *run) failures() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.faults.Failures()
}

// giveUp ends the run early: it records a problem with the given kind and text, unless the run
// already has a problem, and ends all processes. It returns the run's first problem. The caller
// must not hold run.mu.
func (r *run) giveUp(kind judge.ProblemKind, text string) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.giveUpLocked(kind, text)
}

// giveUpLocked is [run.giveUp] for a caller that holds run.mu.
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

// err returns the problem that has ended the run early, or nil. It may be called with or without
// run.mu.
func (r *run) err() error {
	select {
	case <-r.over:
		return r.problem
	default:
		return nil
	}
}

// explain returns err, the error of a fault-free run, together with the run's trace. The caller
// must not hold run.mu.
func (r *run) explain(err error) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.trace.Explain(err)
}

// newProcess adds a process to the run, without calling the test's Start function. It fails if an
// error has already ended the run. The caller must not hold run.mu.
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

// spawn adds a process to the run, and calls the user's Start function for it. If resumed is not
// nil, the process takes over that unfinished message from a process of a program that has ended.
// isStandby is true for the second process of a race between programs. The caller must not hold
// run.mu.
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
			r.trace.Begins(p.name, "starts", "")
		}
	})
	r.pool.starting.lock()
	p.letOthersStart = sync.OnceFunc(r.pool.starting.unlock)
	defer p.letOthersStart()
	err = r.prepare("Start", func() (err error) {
		p.handle, err = r.Start(p)
		switch {
		case resumed != nil && p.is(idle.Ended):
			// The new process has taken over the unfinished message, and has already ended because
			// of an injected fault. That is no error of the test's Start function.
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

// liveProcess returns the current process if it is alive. Otherwise it cleans up after that process
// and starts a new current process, which takes over the unfinished message in resumed unless
// resumed is nil. The caller must not hold run.mu.
func (r *run) liveProcess(resumed *work) (p *Process, err error) {
	if p := r.current; p != nil {
		if !p.is(idle.Ended) {
			return p, nil
		}
		if err := r.stop(p); err != nil {
			return nil, err
		}
		if r.beforeRestart != nil {
			if err := r.beforeRestart(); err != nil {
				return nil, err
			}
		}
	}
	r.current, err = r.spawn(resumed, false)
	return r.current, err
}

// stop ends process p, waits until its executables have exited and the servers have rolled back its
// transactions, releases its ports, and calls its cleanup functions. The caller must not hold
// run.mu.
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
		return r.giveUp(judge.TimedOut, c.overdue(limit)+
			". The handler may have left a transaction or a result open. The function may also wait for a server that it cannot reach after a crash, as a producer's Flush does")
	}
	if c.err != nil {
		return r.giveUp(judge.Misuse, c.name+" fails: "+c.err.Error())
	}
	return nil
}

// stopAll stops all processes of the run. The servers and the proxies stay open, so the final state
// can still be read; [run.close] releases them. The caller must not hold run.mu.
func (r *run) stopAll() {
	r.mu.Lock()
	processes := slices.Clone(r.processes)
	limit := r.watch.Timeout
	for _, p := range processes {
		p.end()
	}
	r.mu.Unlock()
	for _, c := range r.calls {
		// The user's code can still be running only after an error such as a timeout. Go cannot
		// kill a goroutine, so the wait has a limit.
		closesWithin(c.done, min(limit, 5*time.Second))
	}
	for _, p := range processes {
		// stop records any error in r.problem, so its result is not needed here.
		r.stop(p)
	}
}
