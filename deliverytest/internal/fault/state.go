package fault

import (
	"fmt"
	"slices"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// A State records which faults of one run have been injected, and decides when to inject the
// others. The zero State has no faults.
//
// The faults are injected in order: each waits until all earlier faults have been injected.
// The last fault is the one that the scenario tests. An earlier fault leads the service to an
// operation that the fault-free run lacks, as a failed publish gives work to a fallback relay.
type State struct {
	// Attempts is how often the same statement or call must fail to end an outage. It should exceed
	// the limit of most bounded retries. An outage does not end by time, because a service that
	// gives up would then pass on a slow machine.
	Attempts int
	// Injections holds the scenario's faults in the order of their injection, each with its
	// progress in this run.
	Injections []Injection
}

// Add appends faults that have not been injected yet.
func (s *State) Add(faults ...Fault) {
	for _, f := range faults {
		s.Injections = append(s.Injections, Injection{Fault: f})
	}
}

// Clone returns a copy of s that keeps showing which faults are injected at this moment, while the
// run goes on.
func (s *State) Clone() State {
	return State{Attempts: s.Attempts, Injections: slices.Clone(s.Injections)}
}

// Last returns the fault that the scenario tests. Without faults, it returns a zero Injection
// whose Kind has no effect.
func (s *State) Last() Injection {
	if len(s.Injections) == 0 {
		return Injection{Fault: Fault{Kind: new(Kind)}}
	}
	return s.Injections[len(s.Injections)-1]
}

// next returns the first pending fault, or nil if there is none.
func (s *State) next() *Injection {
	for i := range s.Injections {
		if s.Injections[i].Phase == Pending {
			return &s.Injections[i]
		}
	}
	return nil
}

// has reports whether the given function returns true for any fault of the run.
func (s *State) has(is func(*Injection) bool) bool {
	for i := range s.Injections {
		if is(&s.Injections[i]) {
			return true
		}
	}
	return false
}

// Meet appends the operation o, such as a statement, to w, the record of the operations for the
// current message. It returns what the faults of the run do to o, such as failing it. The result is
// the zero Effect for most operations. At most one fault affects an operation.
func (s *State) Meet(w *op.Work, o op.Operation, now time.Time) Effect {
	w.Add(o)
	o = w.Operations[len(w.Operations)-1]
	for i := range s.Injections {
		f := &s.Injections[i]
		effect := f.meet(w, o, s.Attempts, now)
		if effect != (Effect{}) || f.Phase == Pending {
			return effect
		}
	}
	return Effect{}
}

// MeetPoll returns what the next pending fault does to one execution of the named polling query.
// Unlike [State.Meet], it does not add the query to w, the record of the calls for the current
// message, since a poll is recorded only when it finds rows to handle.
func (s *State) MeetPoll(w *op.Work, name op.Name) Effect {
	if f := s.next(); f != nil && f.isAt(w, name.First()) {
		return f.inject(w)
	}
	return Effect{}
}

// MeetReturn is told that the handler of an in-process test has returned nil for the message whose
// handling w records. The return stands for the acknowledgement. MeetReturn reports whether the
// process crashes there.
func (s *State) MeetReturn(w *op.Work) (crashes bool) {
	for i := range s.Injections {
		if f := &s.Injections[i]; f.isInjected() && f.work == w {
			f.isAcknowledged = true
		}
	}
	return s.MeetPoll(w, op.Acknowledgement).Then == Kill
}

// Requeued is told that a consumer has sent its message back to the broker. That may end an outage.
func (s *State) Requeued(r op.Requeue, now time.Time) {
	for i := range s.Injections {
		if f := &s.Injections[i]; f.isDown() {
			f.deliveries.add(r, f.failures.Max(), now)
			f.endIfDue(s.Attempts)
		}
	}
}

// Redelivered is told that the message of the delivery failed comes again, as the delivery next. An
// outage that has hit failed goes on in next if the service may be counting its attempts; see
// [Injection.MayBeCounted].
func (s *State) Redelivered(failed, next *op.Work) {
	for i := range s.Injections {
		if f := &s.Injections[i]; f.isDown() && f.work == failed && f.MayBeCounted() {
			f.work = next
		}
	}
}

// Begin marks the next pending fault as injected. The code that drives a scenario calls Begin for a
// fault that it injects itself, rather than through a proxy, such as the restart of a broker.
func (s *State) Begin() { s.next().Phase = Active }

// Skip records that the run goes on without the next fault, since the service has not made the
// statement or call at which that fault was planned. It does nothing if no fault is pending.
func (s *State) Skip() {
	if f := s.next(); f != nil {
		f.Phase = Over
		f.isSkipped = true
	}
}

// LacksOperation reports whether the run has gone without a fault so far, because the service has
// not made the statement or call at which the fault is planned.
func (s *State) LacksOperation() bool {
	return s.has(func(f *Injection) bool { return f.isSkipped || f.Phase == Pending && !f.Operation.IsZero() })
}

// HangsForNextMessage reports whether a fault has hit a statement or call that must now hang until
// the test has sent the next message.
func (s *State) HangsForNextMessage() bool {
	return s.has(func(f *Injection) bool { return f.Phase != Pending && f.AwaitsNextMessage })
}

// NextMessageSent records that the test has sent its next message, so that a statement or call that
// a fault holds back until then can go on.
func (s *State) NextMessageSent() {
	for i := range s.Injections {
		s.Injections[i].AwaitsNextMessage = false
	}
}

// Awaits reports whether the next pending fault is to be injected during the handling of w's
// message.
func (s *State) Awaits(w *op.Work) bool {
	f := s.next()
	return f != nil && f.awaits(w)
}

// AwaitsOperation reports whether the next pending fault is to be injected at a statement or call
// for w's message. Unlike [State.Awaits], it is false for a fault that is tied to no call, such as
// the restart of a broker.
func (s *State) AwaitsOperation(w *op.Work) bool { return s.Awaits(w) && !s.next().Operation.IsZero() }

// IsPending reports whether any fault is still to come.
func (s *State) IsPending() bool { return s.next() != nil }

// IsReached reports whether the run has at least one fault, and none of its faults is still
// pending.
func (s *State) IsReached() bool { return len(s.Injections) > 0 && !s.IsPending() }

// IsInjected reports whether a fault has been injected, so that a statement or call has failed or
// hung, or a process has crashed. The pause of a race does not count.
func (s *State) IsInjected() bool { return s.has((*Injection).isInjected) }

// HasGivenError reports whether a fault has made a statement or call return an error.
func (s *State) HasGivenError() bool {
	return s.has(func(f *Injection) bool { return f.failures != nil })
}

// IsDown reports whether an outage is going on.
func (s *State) IsDown() bool { return s.has((*Injection).isDown) }

// IsSwallowed reports whether the last fault has given the service an error, and the service has
// acknowledged its message all the same.
func (s *State) IsSwallowed() bool {
	f := s.Last()
	return f.isAcknowledged && f.Kind.GivesError()
}

// Failures returns the highest number of times that the last fault has made the same statement or
// call fail.
func (s *State) Failures() int { return s.Last().failures.Max() }

// Backoff returns the longest time that the service has waited between two failures of one fault.
func (s *State) Backoff() (longest time.Duration) {
	for _, f := range s.Injections {
		longest = max(longest, f.backoff)
	}
	return longest
}

// HasEndedByTime reports whether an outage has ended, before the broker's delivery limit was used
// up, only because the consumer's measured pauses were long enough. A busy machine makes pauses
// longer, so on a less busy machine the same consumer might have lost its message.
func (s *State) HasEndedByTime() bool {
	return s.has(func(f *Injection) bool {
		d := &f.deliveries
		return f.Phase == Over && d.mayBeDropped() && d.totalPause() >= briefOutage && d.skipped < briefOutage
	})
}

// HasStalled reports whether a lack of progress at this point counts as a bug of the program,
// rather than as an inconclusive timeout. That is so after a fault with [Kind.MayStall], and during
// an outage if the program has not retried since it lost its database session.
func (s *State) HasStalled() bool {
	f := s.Last()
	hasNotRetried := f.isDown() && f.isSessionLost && f.failures.Max() == 1
	return s.IsReached() && (f.Kind.MayStall || hasNotRetried)
}

// Missed returns the error message for a run in which the service has not made the statement or
// call at which a fault was planned, although it did in the fault-free run. The message names the
// first pending fault, or else the last fault.
func (s *State) Missed() string {
	operation := s.Last().Operation
	if f := s.next(); f != nil {
		operation = f.Operation
	}
	return fmt.Sprintf(
		"the operation %q of the fault-free run did not come this time, so this scenario shows nothing", operation)
}
