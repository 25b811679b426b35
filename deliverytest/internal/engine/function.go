package engine

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fault"
	"github.com/deliverylint/deliverylint/deliverytest/internal/idle"
	"github.com/deliverylint/deliverylint/deliverytest/internal/judge"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file has the system under test of an in-process test, and makes the fault-free runs of such
// a test.

// A function is the [system] under test in an in-process test. The engine calls its handler and its
// relay directly, and its work is done when they return.
type function struct{ *run }

// maxRounds is the most rounds that an outbox relay gets to finish its work before the run times
// out. It leaves room for an outage with a backoff after each attempt.
const maxRounds = 120

// decide treats each statement and HTTP request as an operation that may meet a fault, since an
// in-process service has no background queries. The caller holds run.mu.
func (f function) decide(p *Process, o op.Operation) (idle.Request, decision) {
	return idle.Request{Operation: o}, f.admit(p, o)
}

// workFor returns the record of the message or relay rounds that process p is working on, or nil
// during the test's Start function. It ends the run if the request o comes while neither the
// handler nor the relay is running. The caller holds run.mu.
func (f function) workFor(p *Process, o op.Operation) *work {
	if p.Phase == idle.Idle {
		f.giveUpLocked(judge.Misuse, fmt.Sprintf("this operation ran although no handler was running: %s\n"+
			"Work that goes on after the acknowledgement is lost in a crash, so do it before the handler returns.\n"+
			"If it belongs to a relay, do not run its loop, not even for a limited time, but pass one round to Process.Relay", state.Short(o.Text)))
		return nil
	}
	if p.work != nil && p.work.IsRelay && o.IsOutgoing() {
		// Record the publish or call as an operation of the relay. Some relays send only after a
		// fault, so the fault-free run may not have recorded it.
		f.relay.Operations = append(slices.Clip(f.relay.Operations), o)
	}
	// During the test's Start function p.work is nil, so its requests get no faults.
	return p.work
}

// hang returns the actions that delay the request o during a fault. Only a publish of a process
// with a real broker is delayed, by [idle.Reaction], since only a broker's client library may let
// the handler go on without a response. The caller holds run.mu.
func (f function) hang(p *Process, o op.Operation, _ fault.Hang) []action {
	if o.Kind == op.Publish && slices.ContainsFunc(p.links, isBroker) {
		return []action{sleep(idle.Reaction)}
	}
	return nil
}

// task returns a function that makes process p do w: call the handler with a message, or run one
// round of each outbox relay. It adds the start of w to the trace. The caller holds run.mu.
func (f function) task(p *Process, w *work) func() error {
	relays := p.relays
	relay := func() (err error) {
		for _, round := range relays {
			err = errors.Join(err, round(p.ctx))
		}
		return err
	}
	call := func() error {
		err := f.callHandler(p, w)
		if err == nil && w.thenRelays && relays != nil {
			f.locked(func() { f.trace.Begins(p.name, "returns nil, and runs its relay", "") })
			relay() // after an error, a later round sends the row
		}
		return err
	}
	if w.IsRelay {
		call = relay
		f.trace.Begins(p.name, "runs its relay", "")
	} else {
		f.traceDelivery(p, w.Message)
	}
	w.hasReturned = false
	hasBroker := slices.ContainsFunc(p.links, isBroker)
	return func() error {
		err := call()
		if !hasBroker {
			p.sleep(f.waitAfterFailure(w, err, 0))
			return err
		}
		// A broker's client that waits for no confirmation may send its message after the call has
		// returned, so the task also waits until the process is idle.
		f.locked(func() {
			w.hasReturned = !p.hasEnded()
			p.Acts(time.Now())
		})
		p.sleep(f.waitAfterFailure(w, err, idle.Reaction))
		// The run records any error of this wait.
		p.awaitIdle(f.quiet)
		return err
	}
}

// quiet returns how long a process must be silent after its call has returned, before it counts as
// idle. The time is 0 unless the service publishes without confirmations, in which case its broker
// client may still hold a message. The caller holds run.mu.
func (f function) quiet() time.Duration {
	if f.watch.IsUnacknowledged {
		return idle.Reaction
	}
	return 0
}

// finish records that the handler or the relay of process p has returned err, and injects a crash
// before the acknowledgement if the scenario has one there. It returns the error that a broker
// would see, which is errEnded if p has crashed first. The caller holds run.mu.
func (f function) finish(p *Process, w *work, err error) error {
	switch {
	case p.hasEnded() && w.hasReturned:
		// The handler or the relay had already returned when the process crashed at a publish, so
		// err still counts.
		if err == nil {
			f.trace.Event(p.name, "had returned nil by then, without waiting for that", "")
		}
		return err
	case p.hasEnded(): // the broker never sees what the handler of a crashed process returns
		return errEnded
	case err != nil:
		f.trace.Event(p.name, "returns the error: "+state.Short(err.Error()), "")
	case w.IsRelay: // a relay acknowledges nothing, so no crash is injected when it returns
	case f.faults.MeetReturn(w.Work):
		f.trace.Event(p.name, "returns nil", "the process CRASHES before its acknowledgement")
		p.end()
		return errEnded
	default:
		f.trace.Event(p.name, "returns nil", "")
	}
	p.Phase = idle.Idle
	if p.lostConfirmation {
		// A fault has withheld the confirmation of a publish, which may have closed the connection
		// to the broker. Reconnecting is the job of the service's main function, which an
		// in-process test does not run, so a new process is started instead.
		p.end()
	}
	return err
}

// mayLease returns true, since the engine cannot tell whether an in-process service stores leases
// or backoffs.
func (function) mayLease() bool { return true }

// awaited returns nil: an in-process service is done when its call returns, so there is no state to
// wait for.
func (function) awaited([]state.Snapshot) []state.Snapshot { return nil }

// perform makes the current process do w, the handling of a message or a round of the relay, and
// starts a process first if none is alive. handlerErr is the error of the handler or the relay, and
// err is the problem that has ended the run. The caller must not hold run.mu.
func (f function) perform(w *work) (handlerErr, err error) {
	p, err := f.liveProcess(nil)
	if err != nil {
		return nil, err
	}
	c := f.begin(p, w)
	if err := f.await(c); err != nil {
		return nil, err
	}
	return c.err, nil
}

// settle runs the service's outbox relay, if there is one, until the relay has published all that
// the given message has left in the outbox. want lists the final states that would let the scenario
// pass, or is nil if they are not known. The caller must not hold run.mu.
func (f function) settle(message int, want []state.Snapshot) error {
	_, err := f.drain(relaying(message), want)
	return err
}

// drain runs rounds of the outbox relay, and records their requests in w, until a round does
// nothing. If want is not nil and the state is then none of the states in want, drain shifts the
// stored timestamps so that leases and backoffs end, and goes on if that has helped.
//
// ends begins with 0. For each round that has done something, ends then has the number of
// operations in w at the end of that round. The caller must not hold run.mu.
func (f function) drain(w *work, want []state.Snapshot) (ends []int, err error) {
	ends = []int{0}
	if p, err := f.liveProcess(nil); err != nil || !p.hasRelay() {
		return ends, err
	}
	before, err := f.snapshot()
	for round, hasShifted := 0, false; err == nil; round++ {
		if round == maxRounds {
			return ends, f.giveUp(judge.TimedOut,
				fmt.Sprintf("the relay still publishes or changes something after %d rounds", maxRounds))
		}
		w.hasTried = false
		_, err = f.perform(w)
		var after state.Snapshot
		after, err = f.snapshotUnless(err)
		switch {
		case err != nil: // the error ends the loop, and is returned
		case w.hasTried, len(f.diff(before, after)) > 0: // the round has done something
			hasShifted = false
			ends = append(ends, len(w.Operations))
			f.locked(func() { f.hasRelayed = true })
		case want == nil, len(f.differences(want, after)) == 0: // the relay is done
			return ends, nil
		case !hasShifted: // the relay may be skipping a row until its lease or backoff ends
			hasShifted = true
			differences := f.differences(want, after)
			f.locked(func() { f.beforeShifts = append(f.beforeShifts, differences) })
			err = f.shiftTimes(anHour)
		case f.mayHoldLongLease(f.differences(want, after)):
			err = f.shiftTimes(aDay)
		default:
			// The state is wrong, even after the stored timestamps were moved into the past to end
			// leases and backoffs.
			return ends, nil
		}
		before = after
	}
	return ends, err
}

// hasRelay reports whether the test's Start function has registered an outbox relay with
// [Process.Relay]. The caller must not hold run.mu.
func (p *Process) hasRelay() bool {
	p.run.mu.Lock()
	defer p.run.mu.Unlock()
	return len(p.relays) > 0
}

// race starts a second process, and lets the current process do first, such as handling a message,
// while the second process does second. See [run.interleave] for mayMiss and the results. The
// caller must not hold run.mu.
func (f function) race(first, second *work, mayMiss bool) (handlerErrs [2]error, err error) {
	a, err := f.liveProcess(nil)
	if err != nil {
		return handlerErrs, err
	}
	b, err := f.spawn(nil, false)
	if err != nil {
		return handlerErrs, err
	}
	return f.interleave(a, b, first, second, mayMiss)
}

// relayWork calls the handler for the given message, so that the outbox has rows. It returns an
// empty record for the rounds in which the relay will send these rows. The caller must not hold
// run.mu.
func (f function) relayWork(message int) (*work, error) {
	_, err := f.perform(handling(message))
	return relaying(message), err
}

// checkTime ends the run with a timeout, and returns that problem, if the call c has run for longer
// than the given multiple of the timeout. If c goes on after its process has crashed, checkTime first
// calls the cleanup functions of that process. The caller must not hold run.mu.
func (f function) checkTime(c *call, multiple time.Duration) error {
	f.mu.Lock()
	limit := f.watch.Timeout + f.watch.ResponseDelay
	isRace := f.rivals != nil
	p := f.turn
	isRelay := p != nil && p.work != nil && p.work.IsRelay
	outlivesCrash := p != nil && p.hasEnded() && len(p.cleanups) > 0 && time.Since(p.Last) > idle.ShortPeriod
	f.mu.Unlock()
	hint := ""
	switch {
	case outlivesCrash:
		// A client may ignore its context until it is closed, as franz-go's idempotent producer does.
		return f.stop(p)
	case time.Since(c.began) <= multiple*limit:
		return nil
	case isRace:
		hint = ". It may wait for the other replica through a lock in memory, which real replicas do not share"
	case isRelay:
		hint = ". Relay needs one round, and not the loop"
	}
	return f.giveUp(judge.TimedOut, c.overdue(limit)+f.whyStuck(hint))
}

// deliverOnce calls the handler once for each message, and runs the relay to its end after each
// message. It returns the operations and the snapshots. It fails if the handler fails, a message
// becomes a dead letter, or the relay sends nothing although the outbox has rows. The caller must
// not hold run.mu.
func (f function) deliverOnce() (ff faultFreeRun, err error) {
	now, err := f.snapshot()
	ff.snapshots = append(ff.snapshots, now)
	relayActs, hasRows := false, false
	for i := 0; i < len(f.Messages) && err == nil; i++ {
		w, relay := handling(i), relaying(i)
		if handlerErr, err := f.perform(w); err != nil || handlerErr != nil {
			return ff, cmp.Or(err, fmt.Errorf("%s fails: %w", f.Method.NameOf(i), handlerErr))
		}
		handled, err := f.snapshot()
		if err != nil {
			return ff, err
		}
		ends, err := f.drain(relay, nil)
		if now, err = f.snapshotUnless(err); err != nil {
			return ff, err
		}
		// A relay counts as active if it has published, or has changed a table or other part of the
		// state that was still unchanged after the handler. A relay that only marks its outbox rows
		// has sent nothing, or has not sent through Process.Publish.
		isNew := func(source string) bool { return !slices.Contains(handled.Sources(), source) }
		relayActs = relayActs || slices.ContainsFunc(relay.Operations, op.Operation.IsOutgoing) ||
			slices.ContainsFunc(now.Sources(), isNew)
		hasRows = hasRows || slices.ContainsFunc(handled.Sources(), func(source string) bool {
			return state.IsOutbox(source) || usesTable(relay.Operations, source)
		})
		last := len(ends) - 1
		ff.snapshots = append(ff.snapshots, now)
		ff.Works = append(ff.Works, plan.Work{
			Handler:    w.Routed(len(w.Operations)),
			Relay:      relay.Routed(ends[last]),
			FirstRound: relay.Routed(ends[min(1, last)]),
			Acks:       []op.ID{op.Acknowledgement.First()},
		})
	}
	switch {
	case err != nil: // the error is returned as it is
	case now.Count(f.DeadLetters) > 0:
		err = errDeadLetter
	case f.current.hasRelay() && !relayActs && hasRows && !now.HasMessages():
		err = errIdleRelay
	}
	return ff, err
}

// errIdleRelay is the error for an in-process test whose relay never sends anything, so that the
// test could find no bug in the relay.
var errIdleRelay = errors.New("the relay sends nothing. The handler may not have stored a row that it selects, or it may not send through Process.Publish")

// makeFaultFreeRunOfFunction makes the first fault-free run of an in-process test, and stores its
// record in t.faultFreeRun. It then makes a second run to learn which values are generated, and
// checks that scenarios can be compared with the first run.
func (t *Test) makeFaultFreeRunOfFunction() error {
	r, err := t.newRun(t.template)
	if err != nil {
		return err
	}
	t.kept = append(t.kept, r)
	// A second process is started, but gets no message. If requests come through the proxies of the
	// second process, the test's Start function keeps its connections in a global variable.
	r.isShared = true
	r.watch.IsUnacknowledged = true
	if _, err = r.liveProcess(nil); err == nil {
		_, err = r.spawn(nil, false)
	}
	if err == nil {
		t.faultFreeRun, err = r.runFaultFree()
	}
	if err = cmp.Or(r.err(), err); err != nil {
		return r.explain(cmp.Or(t.staleConnection(r), r.withCause(err)))
	}
	r.locked(func() {
		t.first = r
		t.isShared = r.hasCrossed
		t.ended = time.Now()
	})
	t.HasRelay = r.current.hasRelay()
	// A relay that has done nothing in the fault-free run is no error yet, since some relays have
	// work only after a fault.
	t.isRelayIdle = r.current.hasRelay() && !r.hasRelayed
	handlers, relays := t.Operations()
	t.isUnacknowledged = slices.ContainsFunc(slices.Concat(handlers, relays), func(o op.Operation) bool {
		return o.Risk == op.Unconfirmed
	})
	if err := t.learn(t.template); err != nil {
		return err
	}
	if t.Setup != nil && !slices.ContainsFunc(handlers, op.Operation.IsStatement) {
		err = errors.New("the handler sends no statement through Process.URL. It may return early, or use another database. " + reopenAdvice + ". If it needs none, leave out Setup")
	}
	return t.checkFaultFreeRun(err)
}

// staleConnection returns an error if the run r seems to have failed because the service still uses
// a connection from the run that set up the databases, as happens with a pool in a global variable.
// Otherwise it returns nil.
func (t *Test) staleConnection(r *run) error {
	wasReused := func(p *Process) bool {
		return len(p.linksTo(func(l *link) bool { return isStore(l) && l.Usage().Late > 0 })) > 0
	}
	if !slices.ContainsFunc(t.kept[0].processes, wasReused) || r.current == nil {
		return nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if w := r.current.work; w == nil || slices.ContainsFunc(w.Operations, op.Operation.IsStatement) {
		return nil
	}
	return errors.New("the service uses a connection of Setup, or of an earlier call of Start. " + reopenAdvice)
}
