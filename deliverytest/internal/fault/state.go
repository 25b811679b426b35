package fault

import (
	"fmt"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/step"
)

// A Fault is the one disturbance of a run. Its zero value is none.
type Fault struct {
	Kind    *Kind
	Message int
	Step    string
	// IsOvertaken is set if the step hangs until the next message has been sent.
	IsOvertaken bool
	// IsOptional is set if the run may lack the step, since no undisturbed run has shown what a service does in its situation.
	IsOptional bool
	// IsAtFirst is set if the first step with an answer takes the place of Step, since a batch may have other steps than one message.
	IsAtFirst bool
	// FailsFirst, if set, is an earlier step that fails once, so that a relay has work.
	FailsFirst string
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
	// HasSequel reports whether its work has gone on to use its server, so that an outage differs from a failure.
	HasSequel bool
	// Refusals counts the failures of each step, and Backoff is the longest time between two.
	Refusals step.Counts
	Backoff  time.Duration
	// HasFailedFirst reports whether the step FailsFirst has done so.
	HasFailedFirst bool

	deliveries deliveries

	work                          *step.Work
	server                        string
	refused                       time.Time
	isAcknowledged, isSessionLost bool
}

// Meet adds s to w, and returns what happens to it. That is the zero Kind for most steps.
func (f *State) Meet(w *step.Work, s step.Step, now time.Time) (effect Kind) {
	name := w.Add(s)
	if f.IsAtFirst && f.Awaits(w) && s.Kind != step.Ack && hasAnswer(s) {
		f.Step = name
	}
	switch {
	case name == f.FailsFirst && f.Awaits(w) && !f.HasFailedFirst:
		f.HasFailedFirst = true
		return *Failure
	case f.hits(w, name):
		// Only the first refusal ends a session. Drivers repeat a statement by themselves on a dead one, which would count as an attempt.
		if f.server, effect = s.Server, *f.Kind; effect.Then == KeepFailing && s.IsStatement() {
			effect.Before, effect.Remark, f.isSessionLost = step.Down, "FAILS, and its session ends", true
		}
	case f.IsInjected() && f.work == w && f.server == s.Server:
		f.HasSequel = true
		if f.IsDown() {
			effect = *f.Kind
		}
	}
	if effect.GivesError() && !hasAnswer(s) {
		effect = *NoConfirmation
	}
	if effect.GivesError() || effect.Before == step.Lose || effect.Before == step.Misroute {
		f.refuse(s, now)
	}
	if s.Name == step.Acknowledgement && w.Counts[s.Name] == 1 && f.work == w {
		f.isAcknowledged = f.Refusals != nil && !f.IsInRelay && w.Counts[f.Step] == 1 // a handler's step has failed, and was not made again
	}
	return effect
}

// MeetPoll returns what happens to a round of a poll, which is no step unless it finds work.
func (f *State) MeetPoll(w *step.Work, name string) Kind {
	if f.hits(w, name) {
		return *f.Kind
	}
	return Kind{}
}

// MeetReturn is told that a function has returned nil for w. It reports whether the process crashes there.
func (f *State) MeetReturn(w *step.Work) (crashes bool) {
	f.isAcknowledged = f.isAcknowledged || f.IsInjected() && f.work == w
	return f.hits(w, step.Acknowledgement)
}

// hits reports whether the named step of w is the one for f, and records that.
func (f *State) hits(w *step.Work, name string) bool {
	if !f.Awaits(w) || f.Step != name {
		return false
	}
	f.Phase, f.work, f.IsInRelay = Active, w, w.HasPolled()
	return true
}

func (f *State) refuse(s step.Step, now time.Time) {
	isFirst := f.Refusals == nil
	if isFirst {
		f.Refusals = step.Counts{}
	} else {
		f.Backoff = max(f.Backoff, now.Sub(f.refused))
	}
	f.Refusals[s.Name]++
	f.refused = now
	if !isFirst {
		f.endIfDue()
	}
}

// endIfDue ends an outage that has had its attempts, unless those are so quick that the broker's limit is at stake.
func (f *State) endIfDue() {
	switch d, attempts := &f.deliveries, f.Refusals.Max(); {
	case attempts < f.Attempts: // a bounded retry may still give up
	case !d.areLimited(): // the broker will not drop the message, or has done so
		f.Phase = Over
	case attempts-d.attempts >= max(d.most+1, f.Attempts-1): // the consumer now tries in place, or lets the broker wait
		f.Phase = Over
	case d.paused() >= briefOutage: // it has outlasted the outage
		f.Phase = Over
	}
}

// Requeued implements that of [step.Gate].
func (f *State) Requeued(r step.Requeue, now time.Time) {
	if f.IsDown() {
		f.deliveries.add(r, f.Refusals.Max(), now)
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
	return f.IsHit() && (f.Kind.MayStall || f.IsDown() && f.Refusals.Max() == 1 && f.isSessionLost)
}

// Awaits reports whether the step of f is still to come in w.
func (f *State) Awaits(w *step.Work) bool {
	return f.Kind != nil && !f.IsHit() && f.Message == w.Message
}

// IsHit reports whether the step of f has come.
func (f *State) IsHit() bool { return f.Phase != Pending }

// IsInjected reports whether a step has failed or hung, or a process has crashed.
func (f *State) IsInjected() bool { return f.HasFailedFirst || f.IsHit() && !f.Kind.IsRace() }

// IsDown reports whether an outage is going on.
func (f *State) IsDown() bool { return f.Phase == Active && f.Kind.Then == KeepFailing }

// IsSwallowed reports whether the service has got an error, and has acknowledged its message all the same.
func (f *State) IsSwallowed() bool { return f.isAcknowledged && f.Kind.GivesError() }

// Missed describes a fault whose step has not come.
func (f *State) Missed() string {
	return fmt.Sprintf("the step %q of the undisturbed run did not come this time, so this run shows nothing", f.Step)
}
