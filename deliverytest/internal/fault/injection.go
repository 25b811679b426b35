package fault

import (
	"slices"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// A Fault is a kind of fault, and the place in a run at which to inject it.
type Fault struct {
	// Kind says what goes wrong, such as a crash or a failed operation.
	Kind *Kind
	// Message is the index of the test's message during whose handling the fault is injected.
	Message int
	// Operation identifies the statement, publish or other call at which the fault is injected,
	// such as the second "UPDATE orders". It is zero for a fault that is tied to no call, such as
	// the restart of a broker; see [State.Begin].
	Operation op.ID
	// AwaitsNextMessage is true if the statement or call at which the fault is injected hangs until
	// the test has sent the next message.
	AwaitsNextMessage bool
	// IsOptional is true if it is no error when the service never makes the statement or call at
	// which the fault is to be injected, because no fault-free run has shown what the service does
	// in this scenario.
	IsOptional bool
	// IsAtFirst is true if the fault is injected at whichever statement or call comes first for the
	// message, in place of the one that the field Operation names. Acknowledgements and unconfirmed
	// publishes do not count. This serves a backlog of messages, since a program may make other
	// calls for a batch than for a single message.
	IsAtFirst bool
	// Lock names a lock of the service, such as a Redis key, that the test deletes while the fault
	// pauses the lock's holder. It is "" for most faults.
	Lock string
}

// A Phase says whether a fault is still to be injected, has been injected, or is over.
type Phase int

const (
	// Pending means that the fault has not been injected yet.
	Pending Phase = iota
	// Active means that the fault has been injected. An outage is going on in this phase.
	Active
	// Over means that an outage has ended, or that the run no longer needs the fault.
	Over
)

// An Injection holds a fault, and records what has happened to the fault during one run.
type Injection struct {
	// Fault is the planned fault whose progress the other fields record, such as a crash before the
	// COMMIT for the first message.
	Fault
	// Phase says whether the fault is still to be injected, has been injected, or is over.
	Phase Phase
	// IsInRelay is true if the fault was injected at a statement or publish of the outbox relay,
	// rather than of the message handler.
	IsInRelay bool
	// HasLaterOperation is true if, after the fault, the service has used the same server again
	// within the same delivery of a message, or the same activity of the outbox relay. Only then
	// does an outage differ from a single failure.
	HasLaterOperation bool

	// work is the delivery of a message, or the activity of the relay, during which the fault was
	// injected. It is nil until then.
	work *op.Work
	// server names the database, broker or API that the service was calling when the fault was
	// injected.
	server string
	// failures counts how often the fault has made each statement or call fail, by its name, such
	// as "UPDATE orders". It is nil before the first failure.
	failures op.Counts
	// lastFailure is the time at which the fault has last made a statement or call fail.
	lastFailure time.Time
	// backoff is the longest time between two consecutive failures that the fault has caused.
	backoff time.Duration
	// deliveries records how often and how quickly the consumer requeues its message during an
	// outage.
	deliveries deliveries
	// isAcknowledged is true if a handler has acknowledged its message after the fault, without
	// repeating the statement or call that the fault has hit.
	isAcknowledged bool
	// isSkipped is true if the run has gone on without the fault; see [State.Skip].
	isSkipped bool
	// isSessionLost is true if an outage has ended a session of the database.
	isSessionLost bool
}

// meet returns what the fault does to the statement or call o, such as failing it. w lists the
// service's calls for the current message, of which o is the latest. attempts is the number of
// failures after which an outage ends; see [State.Attempts].
func (f *Injection) meet(w *op.Work, o op.Operation, attempts int, now time.Time) Effect {
	if f.IsAtFirst && f.awaits(w) && o.Kind != op.Ack && !lacksResponse(o) {
		f.Operation = o.ID()
	}
	var effect Effect
	switch {
	case f.isAt(w, o.ID()):
		effect = f.inject(w)
		f.server = o.Server
		// End the database session at the first failure of an outage only. A driver repeats a
		// statement by itself on a dead session, and these repetitions would be mistaken for
		// retries by the service.
		if effect.Then == KeepFailing && o.IsStatement() {
			effect.Before = op.Down
			effect.Remark = "FAILS, and its session ends"
			f.isSessionLost = true
		}
	case o.Kind == op.Ack: // an acknowledgement has no response, so no outage can make it fail
	case f.isInjected() && f.work == w && f.server == o.Server:
		f.HasLaterOperation = true
		if f.isDown() {
			effect = f.Kind.Effect
		}
	}
	if effect.GivesError() && lacksResponse(o) {
		// A publisher that asks for no confirmation cannot get an error, so the message is just lost.
		effect = NoConfirmation.Effect
	}
	if effect.GivesError() || effect.Before == op.Lose || effect.Before == op.Misroute {
		f.recordFailure(o, attempts, now)
	}
	if isFirstAck := o.Name == op.Acknowledgement && o.Occurrence == 1; isFirstAck && f.work == w {
		wasRepeated := w.Counts[f.Operation.Name] > 1
		f.isAcknowledged = f.failures != nil && !f.IsInRelay && !wasRepeated
	}
	return effect
}

// awaits reports whether the fault is still to be injected, and is planned for the message whose
// handling w records.
func (f *Injection) awaits(w *op.Work) bool { return f.Phase == Pending && f.Message == w.Message }

// isAt reports whether the fault is to be injected now, at the statement or call with the given id,
// which the service makes for the message of w.
func (f *Injection) isAt(w *op.Work, id op.ID) bool { return f.awaits(w) && f.Operation == id }

// inject marks the fault as injected during the handling of w's message, and returns what the fault
// does to the current statement or call.
func (f *Injection) inject(w *op.Work) Effect {
	f.Phase = Active
	f.work = w
	f.IsInRelay = w.HasPolled()
	effect := f.Kind.Effect
	effect.Lock = f.Lock
	return effect
}

// MayBeCounted reports whether the delivery that the fault has hit was not acknowledged, and has
// stored something on another server than the failing one. That may be a count of attempts, by
// which the service gives up after several deliveries.
func (f *Injection) MayBeCounted() bool {
	return f.work != nil && !f.isAcknowledged && slices.ContainsFunc(f.work.Operations, func(o op.Operation) bool {
		return o.Server != f.server && (o.Kind == op.Commit || o.Kind == op.Wrapped || o.Autocommits)
	})
}

// isInjected reports whether the fault is no longer pending, not counting a fault that only lets
// other work go first, as the pause of a race does.
func (f *Injection) isInjected() bool { return f.Phase != Pending && !f.Kind.OnlyInterleaves() }

// LaterOperations returns the statements and calls that have followed the fault within the same
// delivery of a message.
func (f *Injection) LaterOperations() []op.Operation {
	if f.work == nil {
		return nil
	}
	at := slices.IndexFunc(f.work.Operations, func(o op.Operation) bool { return o.ID() == f.Operation })
	return f.work.Operations[at+1:]
}

// isDown reports whether the fault is an outage that has begun and has not ended yet.
func (f *Injection) isDown() bool { return f.Phase == Active && f.Kind.Then == KeepFailing }

// recordFailure records that the fault has made the operation o fail at the time now. It ends an
// outage that has lasted for long enough; attempts is [State.Attempts].
func (f *Injection) recordFailure(o op.Operation, attempts int, now time.Time) {
	isFirst := f.failures == nil
	if isFirst {
		f.failures = op.Counts{}
	} else {
		f.backoff = max(f.backoff, now.Sub(f.lastFailure))
	}
	f.failures[o.Name]++
	f.lastFailure = now
	if !isFirst {
		f.endIfDue(attempts)
	}
}

// endIfDue ends an outage when the same statement or call has failed for the given number of
// attempts. The outage goes on if the consumer requeues its message so quickly that the broker
// would drop the message.
func (f *Injection) endIfDue(attempts int) {
	d := &f.deliveries
	failures := f.failures.Max()
	switch {
	case failures < attempts:
		// The outage goes on, because the service may not have reached its limit of retries yet.
	case !d.mayBeDropped():
		// The broker will not drop the message, or has already dropped it.
		f.Phase = Over
	case failures-d.attempts >= max(d.maxPerDelivery+1, attempts-1):
		// The consumer no longer requeues the message: it now retries within one delivery.
		f.Phase = Over
	case d.totalPause() >= briefOutage:
		// The consumer has paused for long enough to survive a brief outage.
		f.Phase = Over
	}
}
