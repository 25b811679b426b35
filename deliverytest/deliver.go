package deliverytest

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/result"
)

// This file plays the parts of the broker, and of the loop around a relay.

const (
	// maxDeliveries is the number of times that a message comes while no other succeeds.
	maxDeliveries = 5
	// maxRounds leaves a relay room for an outage, with a backoff after each attempt.
	maxRounds = 120
)

// begin has p do w: it handles the message, or makes one round of the relay.
func (r *run) begin(p *Process, w *work) *call {
	r.mu.Lock()
	defer r.mu.Unlock()
	name, f := "the handler", func() error { return p.handle(p.ctx, w.message) }
	switch relay := p.relay; {
	case w.isRelay && r.isProgram() && !p.isStandby: // it has done that all along
	case w.isRelay:
		name, f = "the relay", func() error { return relay(p.ctx) }
		r.story.event(p, "runs its relay", "")
	case !w.isGiven:
		r.story.event(p, r.gets(w.message), "")
	}
	switch call := f; {
	case r.isProgram():
		f = func() error { return r.attend(p, w) }
	case len(p.links) > 0: // a client that waits for no answer may not have sent its message yet
		f = func() error {
			err := call()
			w.hasReturned = !p.is(ended)
			p.flush()
			return err
		}
	}
	if p.work, w.hasReturned = w, false; p.phase != ended {
		p.phase = working
	}
	p.advance()
	r.giveTurn(p)
	return r.launch(name, f, func(err error) error { return r.finish(p, w, name, err) })
}

func (r *run) gets(message int) string {
	return fmt.Sprintf("gets %s: %s", r.nameOf(message), result.Short(r.messages[message]))
}

// flush waits until the publishes of a function that has returned have reached their brokers.
func (p *Process) flush() {
	p.run.mu.Lock()
	p.stir()
	p.run.mu.Unlock()
	p.waitFor(p.unfinished) // the run keeps any problem
}

// finish records that a call has ended with err, and returns the error that the broker or the client sees.
func (r *run) finish(p *Process, w *work, name string, err error) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	var panicErr *panicError
	isPanic := errors.As(err, &panicErr)
	switch {
	case p.phase == ended && w.hasReturned: // the crash has come after the answer
		if err == nil {
			r.story.event(p, "had returned nil by then, without waiting for that", "")
		}
		return err
	case p.phase == ended && r.isProgram(): // the handler is its client, and has seen the crash
		return err
	case p.phase == ended: // a dead process returns nothing
		return errEnded
	case isPanic && r.fault.isInjected(): // as MustExec does; the process dies and is started again
		r.story.event(p, "panics: "+panicErr.value, "")
		p.end()
		return errEnded
	case isPanic:
		return r.giveUpLocked(panicked, name+" ends in a "+err.Error())
	case r.isProgram() && p.isStandby: // its relay would go on after the race
		p.end()
		return err
	case r.isProgram(): // its answer or acknowledgement was a step
	case err != nil:
		r.story.event(p, "returns the error: "+result.Short(err.Error()), "")
	case w.isRelay: // a round has no acknowledgement
	case r.fault.hits(w, acknowledgement):
		r.story.event(p, "returns nil", "the process CRASHES before its acknowledgement")
		p.end()
		return errEnded
	default:
		r.fault.isSwallowed = r.fault.isSwallowed || r.fault.isInjected() && r.fault.work == w
		r.story.event(p, "returns nil", "")
	}
	p.phase = idle
	return err
}

// perform does w in the current process. refusal is the error of the call, and err the problem of the run.
func (r *run) perform(w *work) (refusal, err error) {
	for restarts := 0; restarts <= 2*r.outageAttempts(); restarts++ {
		p, err := r.live()
		if err != nil {
			return nil, err
		}
		c := r.begin(p, w)
		if err := r.await(c); err != nil {
			return nil, err
		}
		if !r.isProgram() || !p.is(ended) { // otherwise the broker delivers again, or the relay goes on
			return c.err, nil
		}
	}
	return nil, r.giveUp(exited, "the program exits each time that it is started again")
}

// deliver delivers the messages until each is acknowledged. One that fails comes again after the others.
// want is the right result afterwards, if it is known.
func (r *run) deliver(want []result.Result, queue ...int) error {
	isReplayed := map[int]bool{}
	for fruitless := 0; len(queue) > 0; {
		var again []int
		var lastRefusal error
		for _, i := range queue {
			refusal, err := r.perform(newWork(i, false))
			if err != nil {
				return err
			}
			if refusal != nil {
				again, lastRefusal = append(again, i), refusal
				continue
			}
			fruitless = 0
			if _, err := r.drain(i, want); err != nil {
				return err
			}
			switch isParked, err := r.hasNewDeadLetter(); {
			case err != nil:
				return err
			case isParked && isReplayed[i]:
				return r.giveUp(undeliverable, r.nameOf(i)+" ends as a dead letter each time, although no server fails")
			case isParked:
				again, isReplayed[i] = append(again, i), true
			}
		}
		if queue = again; lastRefusal == nil {
			continue
		}
		switch fruitless++; {
		case fruitless == maxDeliveries:
			return r.giveUp(unacknowledged, fmt.Sprintf("%s is never acknowledged: %v\n"+
				"If the service's consume loop acknowledges after this error, the test's Handler must return nil for it", r.nameOf(queue[0]), lastRefusal))
		case fruitless > 1: // it may wait for the lease of an earlier delivery to end
			if err := r.age(); err != nil {
				return err
			}
		}
	}
	return nil
}

func (r *run) hasNewDeadLetter() (bool, error) {
	before := r.parked
	var err error
	r.parked, err = r.countDeadLetters()
	return r.parked > before, err
}

func (r *run) countDeadLetters() (int, error) {
	n, err := r.brokerDeadLetters()
	if err != nil || len(r.deadLetters) == 0 {
		return n, err
	}
	now, err := r.snapshot()
	return n + now.Count(r.deadLetters), err
}

// drain runs the relay after a message until a round does nothing, and returns its work.
// Unless the result is then one of want, it lets time pass, and goes on if that has helped.
func (r *run) drain(message int, want []result.Result) (*work, error) {
	w := newWork(message, true)
	if r.isProgram() { // its relay has already run
		return w, r.outwait(want)
	}
	if p, err := r.live(); err != nil || !p.hasRelay() {
		return w, err
	}
	before, err := r.snapshot()
	for round, hasAged := 0, false; err == nil; round++ {
		if round == maxRounds {
			return w, r.giveUp(timedOut, fmt.Sprintf("the relay still publishes or changes something after %d rounds", maxRounds))
		}
		w.hasTried = false
		if _, err := r.perform(w); err != nil {
			return w, err
		}
		var after result.Result
		switch after, err = r.snapshot(); {
		case err != nil:
		case w.hasTried, len(r.diff(r.masks, before, after)) > 0:
			hasAged, w.rounds = false, append(w.rounds, len(w.steps))
		case hasAged, want == nil, len(r.allowance().harms(r.masks, want, after)) == 0:
			return w, nil
		default:
			hasAged, err = true, r.age()
		}
		before = after
	}
	return w, err
}

func (p *Process) hasRelay() bool {
	p.run.mu.Lock()
	defer p.run.mu.Unlock()
	return p.relay != nil
}

func (r *run) age() error {
	r.mu.Lock()
	if !r.isProgram() || r.habits.mayRelay() {
		r.story.event(nil, "an hour passes in the database, so that leases and backoffs end", "")
	}
	r.mu.Unlock()
	return r.db.Age(r.masks.GivenTimes())
}

// missed describes a fault whose step has not come.
func (f *fault) missed() string {
	return fmt.Sprintf("the step %q of the undisturbed run did not come this time, so this run shows nothing", f.step)
}

// An allowance says how the result of a run may differ from the right one.
type allowance struct {
	ignored []result.Filter
	// relayCopies is set if a relay may not know that it has sent a message.
	relayCopies bool
	// relayed, if set, limits that to some topics.
	relayed []string
	// unsent is set if a relay has kept a message as a dead letter.
	unsent bool
	// inboxRows is set if a message that is to change nothing may still be recorded.
	inboxRows bool
}

func (r *run) allowance() allowance {
	r.mu.Lock()
	defer r.mu.Unlock()
	f := &r.fault
	a := allowance{
		ignored:     []result.Filter{r.ignored, result.Patterns(r.deadLetters)},
		relayCopies: r.mayRelayTwice(),
		unsent:      f.isInjected() && f.isInRelay && r.parked > 0,
	}
	switch {
	case f.isHit && r.isProgram(): // also in a race, since a step that is paused may time out
		a.ignored, a.relayed = append(a.ignored, result.Attempts), r.habits.relayed
	case f.isInjected():
		a.ignored = append(a.ignored, result.Attempts)
	}
	return a
}

// mayRelayTwice reports whether the fault can leave a right relay in doubt about what it has sent. The caller holds r.mu.
func (r *run) mayRelayTwice() bool {
	switch f := &r.fault; {
	case !f.isHit:
		return false
	case f.isInjected() && f.isInRelay: // the fault may have come between a publish and its mark
		return true
	case !r.isProgram(): // the test runs the relay of a function only between the calls of its handler
		return false
	case !f.isInRelay: // a relay may be at any point when the handler meets a fault or is paused; a loop that sends nothing is none
		return r.habits.relayed != nil || r.habits.has(usage.readsOutbox)
	case f.hasLapsed: // the paused relay has given up its claim, so that its rival may take the row
		return true
	default: // if the rival has sent nothing, the paused relay has given up waiting and sent the copy itself
		return !f.hasRivalPublished
	}
}

// harms returns what keeps got from being the nearest of the results in want.
func (a allowance) harms(masks *result.Masks, want []result.Result, got result.Result) (fewest []result.Difference) {
	for i, right := range want {
		var harms []result.Difference
		for _, d := range masks.Diff(right.Without(a.ignored...), got.Without(a.ignored...)) {
			switch {
			case a.relayCopies && d.Kind == result.Copy && (a.relayed == nil || slices.Contains(a.relayed, strings.TrimPrefix(d.Source, result.Topic))):
			case a.unsent && d.Kind == result.Missing:
			case a.inboxRows && d.Kind == result.Extra && result.IsInbox(d.Source):
			default:
				harms = append(harms, d)
			}
		}
		// Of a row without its event, or an event without its row, it is the event that others notice.
		isClearer := len(harms) == len(fewest) && len(harms) > 0 && !result.IsTable(harms[0].Source) && result.IsTable(fewest[0].Source)
		if i == 0 || len(harms) < len(fewest) || isClearer {
			fewest = harms
		}
	}
	return fewest
}
