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

// A function is the [subject] whose handler and relay the test calls. It has done all when they return.
type function struct{ *run }

// maxRounds leaves a relay room for an outage, with a backoff after each attempt.
const maxRounds = 120

func (f function) decide(p *Process, o op.Operation) (idle.Request, decision) {
	return idle.Request{Operation: o}, f.admit(p, o)
}

func (f function) workFor(p *Process, o op.Operation) *work {
	if p.Phase == idle.Idle {
		f.giveUpLocked(judge.Misuse, fmt.Sprintf("this operation ran although no handler was running: %s\n"+
			"Work that goes on after the acknowledgement is lost in a crash, so do it before the handler returns.\n"+
			"If it belongs to a relay, do not run its loop, not even for a limited time, but pass one round to Process.Relay", state.Short(o.Text)))
		return nil
	}
	if p.work != nil && p.work.IsRelay && o.Kind == op.Publish { // it may send only after a fault
		f.relay.Operations = append(slices.Clip(f.relay.Operations), o)
	}
	return p.work // Start has none, and so gets no faults
}

func (f function) hang(p *Process, o op.Operation, _ fault.Hang) []action {
	if o.Kind == op.Publish && slices.ContainsFunc(p.links, isBroker) { // only a real client may let it go on without an answer
		return []action{sleep(idle.Reaction)}
	}
	return nil
}

func (f function) task(p *Process, w *work) func() error {
	call := func() error { return p.handle(p.ctx, w.Message) }
	if relays := p.relays; w.IsRelay {
		call = func() (err error) {
			for _, round := range relays {
				err = errors.Join(err, round(p.ctx))
			}
			return err
		}
		f.trace.Event(p.name, "runs its relay", "")
	} else {
		f.traceDelivery(p, w.Message)
	}
	w.hasReturned = false
	if !slices.ContainsFunc(p.links, isBroker) {
		return call
	}
	return func() error { // a client that waits for no answer may not have sent its message yet
		err := call()
		f.locked(func() {
			w.hasReturned = p.Phase != idle.Ended
			p.Acts(time.Now())
		})
		p.awaitIdle(f.quiet) // the run keeps any problem
		return err
	}
}

// quiet returns how long a client of a broker may still hold a message.
func (f function) quiet() time.Duration {
	if f.watch.IsUnacknowledged {
		return idle.Reaction
	}
	return 0
}

func (f function) finish(p *Process, w *work, err error) error {
	switch {
	case p.Phase == idle.Ended && w.hasReturned: // the crash has come after the answer
		if err == nil {
			f.trace.Event(p.name, "had returned nil by then, without waiting for that", "")
		}
		return err
	case p.Phase == idle.Ended: // a dead process returns nothing
		return errEnded
	case err != nil:
		f.trace.Event(p.name, "returns the error: "+state.Short(err.Error()), "")
	case w.IsRelay: // a round has no acknowledgement
	case f.faults.MeetReturn(w.Work):
		f.trace.Event(p.name, "returns nil", "the process CRASHES before its acknowledgement")
		p.end()
		return errEnded
	default:
		f.trace.Event(p.name, "returns nil", "")
	}
	p.Phase = idle.Idle
	if p.lostConfirmation { // it is up to main to connect to the broker again
		p.end()
	}
	return err
}

func (function) mayLease() bool { return true }

func (function) awaited([]state.Snapshot) []state.Snapshot { return nil }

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

func (f function) settle(message int, want []state.Snapshot) error {
	_, err := f.drain(relaying(message), want)
	return err
}

// drain runs the relay until a round does nothing. Unless the result is then one of want, it lets time pass, and goes
// on if that has helped. It returns the number of steps at the start, and at the end of each round that did something.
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
		case err != nil: // the loop ends
		case w.hasTried, len(f.diff(before, after)) > 0: // the round has done something
			hasShifted = false
			ends = append(ends, len(w.Operations))
			f.locked(func() { f.hasRelayed = true })
		case want == nil, len(f.differences(want, after)) == 0: // the relay is done
			return ends, nil
		case !hasShifted: // a lease or a backoff may hold a row
			hasShifted = true
			err = f.shiftTimes(anHour)
		case f.mayHoldLongLease(f.differences(want, after)):
			err = f.shiftTimes(aDay)
		default:
			// Shifting the timestamps has not helped.
			return ends, nil
		}
		before = after
	}
	return ends, err
}

func (p *Process) hasRelay() bool {
	p.run.mu.Lock()
	defer p.run.mu.Unlock()
	return len(p.relays) > 0
}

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

func (f function) relayWork(message int) (*work, error) {
	_, err := f.perform(handling(message))
	return relaying(message), err
}

func (f function) checkTime(c *call, multiple time.Duration) error {
	f.mu.Lock()
	limit := f.watch.Timeout + f.watch.ResponseDelay
	isRace := f.rivals != nil
	isRelay := f.turn != nil && f.turn.work != nil && f.turn.work.IsRelay
	f.mu.Unlock()
	hint := ""
	switch {
	case time.Since(c.began) <= multiple*limit:
		return nil
	case isRace:
		hint = ". It may wait for the other replica through a lock in memory, which real replicas do not share"
	case isRelay:
		hint = ". Relay needs one round, and not the loop"
	}
	return f.giveUp(judge.TimedOut, c.overdue(limit)+f.whyStuck(hint))
}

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
		// A relay that only marks its rows has sent nothing, or not through Publish.
		isNew := func(source string) bool { return !slices.Contains(handled.Sources(), source) }
		relayActs = relayActs || slices.ContainsFunc(relay.Operations, op.Operation.IsOutgoing) ||
			slices.ContainsFunc(now.Sources(), isNew)
		hasRows = hasRows || slices.ContainsFunc(handled.Sources(), func(source string) bool {
			return state.IsOutbox(source) || judge.Relay{Operations: relay.Operations}.Uses(source, "")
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

var errIdleRelay = errors.New("the relay sends nothing. The handler may not have stored a row that it selects, or it may not send through Process.Publish")

// makeFaultFreeRunOfFunction sets t.reference.
func (t *Test) makeFaultFreeRunOfFunction() error {
	r, err := t.newRun(t.template)
	if err != nil {
		return err
	}
	t.kept = append(t.kept, r)
	// A second process stands by. If steps come through that one, Start has set a global.
	r.isShared = true
	r.watch.IsUnacknowledged = true
	if _, err = r.liveProcess(nil); err == nil {
		_, err = r.spawn(nil, false)
	}
	if err == nil {
		t.faultFreeRun, err = r.runFaultFree()
	}
	if err = cmp.Or(r.err(), err); err != nil {
		return r.explain(cmp.Or(t.staleConnection(r), err))
	}
	r.locked(func() {
		t.first = r
		t.isShared = r.hasCrossed
		t.ended = time.Now()
	})
	t.HasRelay = r.current.hasRelay()
	t.isRelayIdle = r.current.hasRelay() && !r.hasRelayed // it may be one that works only after a fault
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

// staleConnection returns an error if the run r has failed because the service has kept a connection to the template.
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
