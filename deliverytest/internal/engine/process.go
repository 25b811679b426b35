package engine

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/idle"
	"github.com/deliverylint/deliverylint/deliverytest/internal/judge"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/sandbox"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file has the type Process, and those of its methods that a user's test calls through the
// root package to register a relay, a cleanup or a state, or to make an operation without a proxy.

// A Handler gives the service the test's message with the given index. It returns nil if the
// service has handled the message, or if the message was sent on its way to a program.
type Handler func(ctx context.Context, message int) error

// A Process is one instance of the service, from its start to its crash or the end of the run. In
// an end-to-end test it may consist of several executables. It implements [op.Host].
type Process struct {
	// run is the run that the process belongs to.
	run *run
	// name is the letter that stands for the process in the trace: "A" for the first process, and
	// so on.
	name string
	// ctx is the context that the handler and the relay get. It is canceled when the process ends.
	ctx context.Context
	// cancel cancels ctx.
	cancel context.CancelFunc
	// handle gives this process a message. The test's Start function has returned it.
	handle Handler
	// letOthersStart releases the lock that allows only one call of a test's Start function at a
	// time in the test binary. It may be called more than once.
	letOthersStart func()

	// Tracker holds the phase of the process, such as starting or working, and tells when the
	// process is idle. run.mu guards Tracker and all fields below it.
	*idle.Tracker
	// work records the message or relay rounds that the process is working on, or has worked on
	// last. It is nil before the first message.
	work *work
	// relays holds the functions that were registered with [Process.Relay]. Each makes one round of
	// a relay.
	relays []func(context.Context) error
	// cleanups holds the functions that were registered with [Process.Cleanup], and have not been
	// called yet.
	cleanups []func()
	// links holds the proxy for each server that the process has been given an address for.
	links []*link
	// sessions counts, for each database session of the process, the statements that are waiting
	// for a response. A session without such statements has no entry.
	sessions map[op.Session]int
	// missing says what the run is waiting for the process to do, such as "finish an operation". It
	// goes into the message of a timeout.
	missing string
	// owed is the latest text with which a broker has said what the process must still do for its
	// messages, such as "acknowledge its message".
	owed string
	// hasOperated is true once the process has made a request, such as a statement, for a message,
	// other than an acknowledgement.
	hasOperated bool
	// publishing lists the topic of each publish through a broker's proxy that has no response yet,
	// named as in [state.Entry.Source].
	publishing []string
	// lostConfirmation is true if a fault has withheld the broker's confirmation of a publish,
	// which may have cost the process its connection.
	lostConfirmation bool
	// signalled is the time at which the process got SIGTERM, or zero.
	signalled time.Time
	// pendingCrash is the request that hangs until the process is killed, or nil.
	pendingCrash *pendingCrash
	// sideTasks counts what the test does beside the process's work: holding back a statement or call
	// to intervene, or giving the process a second message. The process is not idle meanwhile.
	sideTasks int

	// commands holds the running executables that [Process.Run] has started. It is empty in an
	// in-process test.
	commands []child
	// networks holds the isolated network of each executable that runs in a sandbox.
	networks []*sandbox.Network
	// reserved holds the ports that are reserved for the program until the process is stopped.
	reserved []reservation
	// ports holds the ports on which the program's executables take requests, as given in
	// [Command.Port].
	ports []int
	// isHeld is true once this process, the second of a race, has had a background query held back
	// until the race lets it run. [Process.Run] then stops waiting for the process to become ready,
	// since the process cannot get any further.
	isHeld bool
	// portFor maps each port that the program's code names to the real port that is used in its
	// place.
	portFor map[int]int
	// listeners maps each port that the program's code names to the first executable that has
	// listened on it.
	listeners map[int]*sandboxOwner
}

// A work is one delivery of a message, or the rounds of the relay that follow a delivery. It adds
// the engine's own bookkeeping to an [op.Work].
type work struct {
	// Work holds the index of the message, and the statements, publishes and other requests made
	// for it so far.
	*op.Work
	// began is the time at which the latest process began on this work.
	began time.Time
	// hasTried is true if the current round of an in-process relay has sent something or has met a
	// fault. Another round must then follow.
	hasTried bool
	// hasReturned is true if the in-process handler or relay has returned while its process was
	// alive. It is set only for a process with a broker, which may still crash at a publish after
	// the return.
	hasReturned bool
	// thenRelays is true if an in-process relay makes a round as soon as the handler has succeeded.
	thenRelays bool

	// intervene is what the scenario does while its fault holds back a statement or call of this work,
	// such as sending another message. It is called without run.mu, and is nil in most scenarios.
	intervene func(*Process)
	// hasIntervened is true once intervene has returned.
	hasIntervened bool
	// isAbandoned is true if the caller of the request is going to hang up.
	isAbandoned bool
	// isUnanswered is true if the caller has hung up without waiting for the response.
	isUnanswered bool
	// caller can hang up on the request, if isAbandoned is true.
	caller *op.Caller

	// isGiven is true once the test has sent the message to a program. A process that takes over
	// the message after a crash is not sent the message again.
	isGiven bool
	// handlerErr is the error that the test's handler has returned when it sent the message to a
	// program.
	handlerErr error
	// hasArrived is true once the message has reached the broker, or the request is being sent to
	// the program.
	hasArrived bool
	// collected holds the messages that will wait in the broker as a backlog.
	collected []op.Delivery
	// isCollecting is true if [Process.Send] must add its message to collected, and not send it.
	isCollecting bool
	// requeues counts how often the service has sent a message back to its broker during this work.
	requeues int
	// hasAwaitedLease is true once [Process.skipDelay] has shifted the stored timestamps for this work.
	hasAwaitedLease bool
	// extraRounds counts how often [program.settle] has let an idle program go on with this
	// message, because the state was not right yet.
	extraRounds int
}

// handling returns an empty record for one delivery of the message with the given index.
func handling(message int) *work { return &work{Work: op.NewWork(message, false)} }

// relaying returns an empty record for the rounds in which the relay sends what the message with
// the given index has left in the outbox.
func relaying(message int) *work { return &work{Work: op.NewWork(message, true)} }

// is reports whether process p is in the given phase. The caller must not hold run.mu.
func (p *Process) is(phase idle.Phase) bool {
	p.run.mu.Lock()
	defer p.run.mu.Unlock()
	return p.Phase == phase
}

// hasEnded reports whether process p has crashed or was stopped. The caller holds run.mu.
func (p *Process) hasEnded() bool { return p.Phase == idle.Ended }

// end stops process p at once, as a crash does: it kills the executables, cuts the connections and
// cancels the context, so that nothing that p does later has any effect. It does not block. The
// caller holds run.mu.
func (p *Process) end() {
	p.Phase = idle.Ended
	for _, c := range p.commands {
		c.Kill()
	}
	for _, l := range p.links {
		l.Cut()
	}
	p.cancel()
	p.run.changed.Broadcast()
}

// terminate sends SIGTERM to each executable of process p, and records the time. The caller holds
// run.mu.
func (p *Process) terminate() {
	p.signalled = time.Now()
	for _, c := range p.commands {
		c.Terminate()
	}
}

// sleep waits for the duration d, or until process p ends. It reports whether p is still alive. The
// caller must not hold run.mu.
func (p *Process) sleep(d time.Duration) bool { return !closesWithin(p.ctx.Done(), d) }

// Refuse ends the run with an error that blames the test and not the service, for example for a
// request that a proxy does not support. It does nothing if process p has already ended.
func (p *Process) Refuse(why string) {
	p.run.locked(func() {
		if !p.hasEnded() {
			p.run.giveUpLocked(judge.Misuse, why)
		}
	})
}

// Cleanup registers a function to call when process p has ended. The functions are called in the
// reverse order of their registration.
func (p *Process) Cleanup(f func()) { p.run.locked(func() { p.cleanups = append(p.cleanups, f) }) }

// Relay registers a function that makes one round of an outbox relay in an in-process test. After
// each message, the engine calls the function until a round does nothing.
func (p *Process) Relay(round func(context.Context) error) {
	p.run.locked(func() { p.relays = append(p.relays, round) })
}

// Publish adds a message with the given topic and body to the final state, without a real broker.
// Faults can be injected into it as into a real publish, and it then returns an error.
func (p *Process) Publish(topic string, body any) error {
	row, err := state.Message(body)
	if err != nil {
		p.run.giveUp(judge.Misuse, "the message to "+topic+" cannot be encoded: "+err.Error())
		return err
	}
	o := op.Publishing(op.Message{Topic: topic, Body: []byte(row.String())}, op.NoRisk)
	o.Server = "the broker"
	return p.Wrap(o, func() error {
		p.run.locked(func() { p.run.addMessage(p, o.Message, row) })
		return nil
	})
}

var (
	// errInjected is the error that the code under test gets from a call that a fault makes fail.
	errInjected = errors.New(op.InjectedFailure)
	// errEnded is the error of an operation or a call whose process has crashed or was stopped.
	errEnded = errors.New("deliverytest: the process has ended")
)

// Wrap treats call as the operation o, so that faults can be injected into a dependency that has no
// proxy. A fault before the operation returns an error without calling call. An ambiguous failure
// returns an error after call has succeeded.
func (p *Process) Wrap(o op.Operation, call func() error) error {
	d := p.run.carryOut(func() decision { return p.run.admit(p, o) })
	if err := p.errorFor(d.verdict, o); err != nil {
		return err
	}
	if err := call(); err != nil {
		return err
	}
	return p.errorFor(d.responseVerdict, o)
}

// errorFor converts v, the engine's decision about the call o in [Process.Wrap], to the error that
// the caller gets, such as errInjected for Fail. Like a proxy, it ends the run for a decision that
// it cannot carry out.
func (p *Process) errorFor(v op.Verdict, o op.Operation) error {
	switch v {
	case op.Pass:
		return nil
	case op.Fail:
		return errInjected
	case op.Cut:
		return errEnded
	default:
		op.RefuseVerdict(gate{Process: p}, v, o.Name)
		return errEnded
	}
}

// A sharedState is a value that the test keeps in memory for a whole run, such as a fake of a
// payment service. All processes of the run share the value, and it survives their crashes.
type sharedState struct {
	// once makes sure that the value is created only once in a run.
	once sync.Once
	// value is the test's own object, such as a fake service, which [Process.State] returns.
	value any
	// read returns the contents of the value for a snapshot. If read is nil, snapshots leave the
	// value out.
	read func() (any, error)
}

// State returns the run's shared value with the given name, which survives crashes. The first call
// in each run calls create. create returns the value, and a function that reads the value's
// contents for the final state.
func (p *Process) State(name string, create func() (value any, read func() (any, error))) any {
	r := p.run
	r.mu.Lock()
	if r.states[name] == nil {
		r.states[name] = new(sharedState)
	}
	s := r.states[name]
	r.mu.Unlock()
	s.once.Do(func() {
		value, read := create()
		r.locked(func() { s.value, s.read = value, read })
	})
	return s.value
}
