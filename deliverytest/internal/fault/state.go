package fault

import (
	"fmt"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// A Fault is the one disturbance of a run. Its zero value is none.
type Fault struct {
	Kind      *Kind
	Message   int
	Operation op.ID
	// AwaitsNextMessage is set if the step hangs until the next message has been sent.
	AwaitsNextMessage bool
	// IsOptional is set if the run may lack the step, since no undisturbed run has shown what a service does in its situation.
	IsOptional bool
	// IsAtFirst is set if the first step with an answer takes the place of Step, since a batch may have other steps than one message.
	IsAtFirst bool
	// FailsFirst, if set, is an earlier step that fails once, so that a relay has work.
	FailsFirst op.ID
	// Lock is the one that a [Lapse] takes from the process.
	Lock string
}

// A Phase says how far a fault has got.
type Phase int

const (
	Pending Phase = iota
	Active        // its step has come
	Over          // it has ended, or its step is not needed
)

// A State follows a fault through its run.
type State struct {
	Fault
	// Attempts is how often a step must fail to end an outage, which is more than most bounded retries
	// allow. It does not end by time, since a slow machine would then pass a service that gives up.
	Attempts int
	Phase    Phase
	// IsInRelay reports whether the step belongs to a relay.
	IsInRelay bool
	// HasLaterOperation reports whether its work has gone on to use its server, so that an outage differs from a failure.
	HasLaterOperation bool
	// Failures counts the failures of each step, and Backoff is the longest time between two.
	Failures op.Counts
	Backoff  time.Duration
	// HasFailedFirst reports whether the step FailsFirst has done so.
	HasFailedFirst bool

	deliveries deliveries

	work                          *op.Work
	server                        string
	lastFailure                   time.Time
	isAcknowledged, isSessionLost bool
}

// Meet adds s to w, and returns what happens to it. That is the zero Kind for most steps.
func (f *State) Meet(w *op.Work, o op.Operation, now time.Time) (effect Kind) {
	id := w.Add(o)
	if f.IsAtFirst && f.Awaits(w) && o.Kind != op.Ack && hasResponse(o) {
		f.Operation = id
	}
	switch {
	case id == f.FailsFirst && f.Awaits(w) && !f.HasFailedFirst:
		f.HasFailedFirst = true
		return *Failure
	case f.reaches(w, id):
		// Only the first refusal ends a session. Drivers repeat a statement by themselves on a dead one, which would count as an attempt.
		if f.server, effect = o.Server, *f.Kind; effect.Then == KeepFailing && o.IsStatement() {
			effect.Before, effect.Remark, f.isSessionLost = op.Down, "FAILS, and its session ends", true
		}
	case f.IsInjected() && f.work == w && f.server == o.Server:
		f.HasLaterOperation = true
		if f.IsDown() {
			effect = *f.Kind
		}
	}
	if effect.GivesError() && !hasResponse(o) {
		effect = *NoConfirmation
	}
	if effect.GivesError() || effect.Before == op.Lose || effect.Before == op.Misroute {
		f.recordFailure(o, now)
	}
	if o.Name == op.Acknowledgement && w.Counts[o.Name] == 1 && f.work == w {
		f.isAcknowledged = f.Failures != nil && !f.IsInRelay && f.Operation.Occurrence == 1 && w.Counts[f.Operation.Name] == 1 // a handler's step has failed, and was not made again
	}
	return effect
}

// MeetPoll returns what happens to a round of a poll, which is no step unless it finds work.
func (f *State) MeetPoll(w *op.Work, name op.Name) Kind {
	if f.reaches(w, name.First()) {
		return *f.Kind
	}
	return Kind{}
}

// MeetReturn is told that a function has returned nil for w. It reports whether the process crashes there.
func (f *State) MeetReturn(w *op.Work) (crashes bool) {
	f.isAcknowledged = f.isAcknowledged || f.IsInjected() && f.work == w
	return f.reaches(w, op.Acknowledgement.First())
}

// reaches reports whether the named step of w is the one for f, and records that.
func (f *State) reaches(w *op.Work, id op.ID) bool {
	if !f.Awaits(w) || f.Operation != id {
		return false
	}
	f.Phase, f.work, f.IsInRelay = Active, w, w.HasPolled()
	return true
}

func (f *State) recordFailure(o op.Operation, now time.Time) {
	isFirst := f.Failures == nil
	if isFirst {
		f.Failures = op.Counts{}
	} else {
		f.Backoff = max(f.Backoff, now.Sub(f.lastFailure))
	}
	f.Failures[o.Name]++
	f.lastFailure = now
	if !isFirst {
		f.endIfDue()
	}
}

// endIfDue ends an outage that has had its attempts, unless those are so quick that the broker's limit is at stake.
func (f *State) endIfDue() {
	switch d, attempts := &f.deliveries, f.Failures.Max(); {
	case attempts < f.Attempts: // a bounded retry may still give up
	case !d.areLimited(): // the broker will not drop the message, or has done so
		f.Phase = Over
	case attempts-d.attempts >= max(d.most+1, f.Attempts-1): // the consumer now tries in place, or lets the broker wait
		f.Phase = Over
	case d.paused() >= briefOutage: // it has outlasted the outage
		f.Phase = Over
	}
}

// Requeued implements that of [op.Gate].
func (f *State) Requeued(r op.Requeue, now time.Time) {
	if f.IsDown() {
		f.deliveries.add(r, f.Failures.Max(), now)
		f.endIfDue()
	}
}

// HasEndedByTime reports whether an outage has ended because the consumer seemed to pause, so that a quicker machine might have lost the message.
func (f *State) HasEndedByTime() bool {
	d := &f.deliveries
	return f.Phase == Over && d.areLimited() && d.paused() >= briefOutage && d.skipped < briefOutage
}

// Begin starts a fault that has no step.
func (f *State) Begin() { f.Phase = Active }

// HasStalled reports whether a program that makes no progress now has shown a harm. In an outage it has, if it has never come back.
func (f *State) HasStalled() bool {
	return f.IsReached() && (f.Kind.MayStall || f.IsDown() && f.Failures.Max() == 1 && f.isSessionLost)
}

// Awaits reports whether the step of f is still to come in w.
func (f *State) Awaits(w *op.Work) bool {
	return f.Kind != nil && !f.IsReached() && f.Message == w.Message
}

// IsReached reports whether the step of f has come.
func (f *State) IsReached() bool { return f.Phase != Pending }

// IsInjected reports whether a step has failed or hung, or a process has crashed.
func (f *State) IsInjected() bool { return f.HasFailedFirst || f.IsReached() && !f.Kind.IsRace() }

// IsDown reports whether an outage is going on.
func (f *State) IsDown() bool { return f.Phase == Active && f.Kind.Then == KeepFailing }

// IsSwallowed reports whether the service has got an error, and has acknowledged its message all the same.
func (f *State) IsSwallowed() bool { return f.isAcknowledged && f.Kind.GivesError() }

// Missed describes a fault whose step has not come.
func (f *State) Missed() string {
	return fmt.Sprintf("the step %q of the undisturbed run did not come this time, so this run shows nothing", f.Operation)
}
