package deliverytest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/broker"
	"github.com/deliverylint/deliverylint/deliverytest/internal/postgres"
	"github.com/deliverylint/deliverylint/deliverytest/internal/result"
)

// This file starts and ends the processes of a run, and calls the code under test.

// A run is one execution of the service, on a database of its own.
type run struct {
	*spec
	server *postgres.Server
	db     *postgres.Database
	seed   result.Seed
	masks  *result.Masks
	// isShared reports whether a process may use the connections of another, as it does if Start sets a global.
	isShared bool
	// current gets the next message.
	current *Process
	// parked counts the dead letters so far.
	parked int
	calls  []*call
	// over is closed once the run has a problem.
	over chan struct{}
	// isUndisturbed is set for a run that others are compared with.
	isUndisturbed bool
	// reference holds the result at the start and after each message, once that is known.
	reference []result.Result
	// isUnacknowledged reports whether the service does something that no acknowledgement or answer waits for.
	isUnacknowledged bool
	// outdated is set to a run whose late work has shown the reference to be incomplete.
	outdated *atomic.Pointer[run]

	brokersMu sync.Mutex
	brokers   map[brokerKey]broker.Server

	mu        sync.Mutex
	changed   sync.Cond // the turn, or the phase of a process
	processes []*Process
	// spawned counts those that Start was called for.
	spawned int
	// turn is the process whose steps may go on. In a race, rivals holds both.
	turn   *Process
	rivals []*Process
	fault  fault
	// isUsual is set while the run does what the undisturbed one has done.
	isUsual bool
	// hasCrossed reports whether a process has made a step through another.
	hasCrossed bool
	published  result.Result
	states     map[string]*state
	story      story
	problem    *problem
	// deduplicated holds the topics and IDs of the messages that a broker would not take again.
	deduplicated map[[2]string]bool

	// habits is set if the code under test is a program, and lesson if the run learns them.
	habits *habits
	lesson *lesson
	// progress is the last time that a program has got further. No time counts while isPreparing is set.
	progress    time.Time
	isPreparing bool
	fixedPort   int
}

// isProgram is constant after the first call of Start.
func (r *run) isProgram() bool { return r.habits != nil }

// timeLimit returns the Timeout, or its default.
func (r *run) timeLimit() time.Duration {
	if r.isProgram() {
		return cmp.Or(r.timeout, 20*time.Second)
	}
	return cmp.Or(r.timeout, 30*time.Second)
}

// A problem ends a run before it has a result.
type problem struct {
	kind problemKind
	text string
}

func (p *problem) Error() string { return p.text }

// A problemKind is the name under which a test can accept a problem.
type problemKind string

const (
	misuse         problemKind = "" // the test or its machine is at fault, so nothing can be accepted
	unacknowledged problemKind = "no acknowledgement"
	undeliverable  problemKind = "dead letter"
	panicked       problemKind = "panic"
	exited         problemKind = "exit"
	timedOut       problemKind = "timeout"
	unreached      problemKind = "unreached step"
)

// giveUp ends all processes, and returns the first problem of the run.
func (r *run) giveUp(kind problemKind, text string) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.giveUpLocked(kind, text)
}

func (r *run) giveUpLocked(kind problemKind, text string) error {
	if r.problem == nil {
		r.problem = &problem{kind, text}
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

// newProcess returns a process that has not started yet.
func (r *run) newProcess(isStandby bool) (*Process, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.problem != nil {
		return nil, r.problem
	}
	p := &Process{run: r, sessions: map[postgres.PID]int{}, isStandby: isStandby}
	p.brokerHandle, p.letOthersStart = broker.NewHandle(host{p}), func() {}
	p.asked, p.transactions, p.rounds = map[postgres.PID]func(postgres.Answer){}, map[postgres.PID]transaction{}, map[string]round{}
	var err error
	if p.proxy, err = r.db.Listen(gate{p}); err != nil {
		return nil, err
	}
	p.ctx, p.cancel = context.WithCancel(context.Background())
	r.processes = append(r.processes, p)
	return p, nil
}

// starts lets Start use the environment or a global configuration, although runs go in parallel.
var starts sync.Mutex

// spawn starts a process.
// If resumed is not nil, it takes over that work from a program that has ended.
func (r *run) spawn(resumed *work) (*Process, error) {
	r.mu.Lock()
	isStandby := r.isProgram() && r.current != nil && r.current.phase != ended
	r.mu.Unlock()
	p, err := r.newProcess(isStandby)
	if err != nil {
		return nil, err
	}
	r.mu.Lock()
	p.name = string(rune('A' + r.spawned%26))
	r.spawned++
	if p.work = resumed; resumed != nil {
		r.story.event(p, "starts", "")
	}
	r.mu.Unlock()
	starts.Lock()
	p.letOthersStart = sync.OnceFunc(starts.Unlock)
	defer p.letOthersStart()
	err = r.prepare("Start", func() (err error) {
		switch p.handle, err = r.start(p); {
		case resumed != nil && p.is(ended): // it has met the fault again
			return nil
		case err == nil && p.handle == nil:
			return errors.New("it has returned no handler")
		}
		return err
	})
	r.mu.Lock()
	defer r.mu.Unlock()
	if p.phase == starting {
		p.phase = idle
	}
	return p, err
}

// live returns the current process, or starts one in its place.
func (r *run) live() (*Process, error) {
	var resumed *work
	if p := r.current; p != nil {
		if !p.is(ended) {
			return p, nil
		}
		if err := r.stop(p); err != nil {
			return nil, err
		}
		if r.isProgram() {
			resumed = p.work
		}
	}
	var err error
	r.current, err = r.spawn(resumed)
	return r.current, err
}

func (p *Process) is(phase phase) bool {
	p.run.mu.Lock()
	defer p.run.mu.Unlock()
	return p.phase == phase
}

// end takes all effects from p, as a crash does. The caller holds run.mu.
func (p *Process) end() {
	p.phase = ended
	for _, c := range p.commands {
		c.Kill()
	}
	p.proxy.Cut()
	p.cancel()
	p.run.changed.Broadcast()
}

// stop ends p, runs its cleanups, and waits until the server has rolled back its transactions.
func (r *run) stop(p *Process) error {
	r.mu.Lock()
	p.end()
	cleanups, commands, reserved, links, limit := p.cleanups, p.commands, p.reserved, p.links, r.timeLimit()
	p.cleanups, p.reserved = nil, nil
	r.mu.Unlock()
	for _, c := range commands {
		c.Wait()
	}
	for _, port := range reserved {
		port.Release()
	}
	for _, l := range links {
		l.End()
	}
	defer p.proxy.Cut()()
	slices.Reverse(cleanups)
	c := r.launch("a function given to Cleanup", func() error {
		for _, f := range cleanups {
			f()
		}
		return nil
	}, nil)
	if !c.endsWithin(limit) {
		return r.giveUp(timedOut, c.overdue(limit)+". The handler may have left a transaction or a result open")
	}
	if c.err != nil {
		return r.giveUp(misuse, c.name+" fails: "+c.err.Error())
	}
	return nil
}

// stopAll ends the run, but keeps its database and its ports.
func (r *run) stopAll() {
	r.mu.Lock()
	processes, limit := slices.Clone(r.processes), r.timeLimit()
	for _, p := range processes {
		p.end()
	}
	r.mu.Unlock()
	for _, c := range r.calls { // only after a problem is one still running, and Go cannot kill it
		c.endsWithin(min(limit, 5*time.Second))
	}
	for _, p := range processes {
		r.stop(p) // the run keeps any problem
	}
}

// close releases all that the run holds.
func (r *run) close() {
	r.stopAll()
	r.brokersMu.Lock()
	defer r.brokersMu.Unlock()
	for _, p := range r.processes {
		p.proxy.Close()
		for _, l := range p.links {
			l.Close()
		}
	}
	for key, server := range r.brokers {
		if err := server.Close(); err != nil {
			r.giveUp(misuse, fmt.Sprintf("cleaning up on %s: %v", key.kind.Name, err))
		}
	}
	r.db.Drop()
}

// A call runs the user's code in a goroutine of its own, since that may panic or never return.
type call struct {
	name  string
	began time.Time
	done  chan struct{}
	err   error
}

// A panicError is the result of a call that has not returned.
type panicError struct{ value, stack string }

func (e *panicError) Error() string { return "panic: " + e.value + "\n" + e.stack }

// launch starts a call of f. If then is not nil, it gets the error of f and returns that of the call.
func (r *run) launch(name string, f func() error, then func(error) error) *call {
	c := &call{name: name, began: time.Now(), done: make(chan struct{})}
	r.calls = append(r.calls, c)
	go func() {
		defer close(c.done)
		hasReturned := false
		defer func() {
			if !hasReturned {
				value := "the goroutine exits, as after t.Fatal"
				if v := recover(); v != nil {
					value = fmt.Sprint(v)
				}
				c.err = &panicError{value, userFrames(string(debug.Stack()))}
			}
			if then != nil {
				c.err = then(c.err)
			}
		}()
		c.err = f()
		hasReturned = true
	}()
	return c
}

// userFrames returns the part of a stack between a panic and this package.
func userFrames(stack string) string {
	lines := strings.Split(stack, "\n")
	var kept []string
	for i := 1; i+1 < len(lines); i += 2 {
		function := lines[i]
		if !strings.HasPrefix(function, "runtime") && !strings.HasPrefix(function, "panic(") && !strings.Contains(function, "/deliverytest.") {
			kept = append(kept, function, lines[i+1])
		}
	}
	return strings.Join(kept, "\n")
}

func (c *call) endsWithin(limit time.Duration) bool { return closesWithin(c.done, limit) }

func closesWithin(done <-chan struct{}, limit time.Duration) bool {
	timer := time.NewTimer(limit)
	defer timer.Stop()
	select {
	case <-done:
		return true
	case <-timer.C:
		return false
	}
}

func (c *call) overdue(limit time.Duration) string {
	return fmt.Sprintf("%s has not returned within the Timeout of %v", c.name, limit)
}

// await waits for the end of c, and returns the problem of the run.
func (r *run) await(c *call) error {
	ticker := time.NewTicker(5 * pollInterval)
	defer ticker.Stop()
	for {
		select {
		case <-c.done:
			return r.err()
		case <-r.over:
			return r.err()
		case <-ticker.C:
			if err := r.checkTime(c, 1); err != nil {
				return err
			}
		}
	}
}

// checkTime ends the run if c has had the given multiple of its time, or is no longer of use.
func (r *run) checkTime(c *call, multiple time.Duration) error {
	r.mu.Lock()
	limit, isProgram, p := multiple*r.timeLimit()+r.slack(), r.isProgram(), r.processes[len(r.processes)-1]
	if p.phase != starting && r.turn != nil {
		p = r.turn
	}
	isOverdue := time.Since(c.began) > limit
	if isProgram {
		isOverdue = isOverdue && time.Since(r.progress) > limit && !r.isPreparing
	}
	r.mu.Unlock()
	switch late := r.outdated.Load(); {
	case late != nil && late != r:
		return r.giveUp(misuse, errOutdated.Error())
	case !isOverdue:
		return nil
	case isProgram:
		return r.stalled(p, limit)
	}
	return r.giveUp(timedOut, c.overdue(r.timeLimit())+r.whyStuck())
}

// whyStuck returns what is known of the reason for a timeout.
func (r *run) whyStuck() string {
	r.mu.Lock()
	processes, p, f, isRace := slices.Clone(r.processes), r.turn, r.fault, r.rivals != nil
	isRelay, isProgram, attempts := p != nil && p.work != nil && p.work.isRelay, r.isProgram(), r.outageAttempts()
	r.mu.Unlock()
	switch {
	case slices.ContainsFunc(processes, func(p *Process) bool { return p.proxy.HasSilentClient() }):
		return ". A client waits for the server to speak first, as those of MySQL do, but only PostgreSQL is supported"
	case p == nil:
		return ""
	case p.is(ended):
		return ". Its process has crashed, so it must heed its context"
	case r.isBlocked(p):
		return ". It waits for a lock, which a transaction that was left open may hold"
	case f.kind == outage && f.isHit && !f.isOver:
		return fmt.Sprintf(". An outage lasts for %d attempts, so shorten the backoff or raise Timeout", attempts)
	case isProgram:
		return ""
	case isRace:
		return ". It may wait for the other replica through a lock in memory, which real replicas do not share"
	case isRelay:
		return ". Relay needs one round, and not the loop"
	}
	return ""
}

// prepare calls a function of the test that must not fail.
func (r *run) prepare(name string, f func() error) error {
	c := r.launch(name, f, nil)
	if err := r.await(c); err != nil || c.err == nil {
		return err
	}
	return r.giveUp(misuse, name+" fails: "+c.err.Error())
}

// snapshot returns the result so far.
func (r *run) snapshot() (result.Result, error) {
	rows, err := r.db.Rows()
	if err != nil {
		return nil, fmt.Errorf("reading the database: %w", err)
	}
	r.mu.Lock()
	all := append(r.seed.Changes(rows), r.published...)
	encoders := map[string]func() ([]byte, error){}
	for name, s := range r.states {
		if s.encode != nil {
			encoders[name] = s.encode
		}
	}
	r.mu.Unlock()
	for name, encode := range encoders {
		var encoded []byte
		if err := r.prepare("reading the state "+name, func() (err error) { encoded, err = encode(); return err }); err != nil {
			return nil, err
		}
		all = append(all, result.Parts(result.State+name, encoded)...)
	}
	return all, r.err()
}
