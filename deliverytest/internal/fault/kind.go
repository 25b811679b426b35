// Package fault lists the kinds of fault that a test injects, and follows the faults of one run.
//
// Code outside the table asks a [Kind] for its fields, and never compares it with a particular
// row. A new row therefore works everywhere as soon as its fields are right.
package fault

import "github.com/deliverylint/deliverylint/deliverytest/internal/op"

// A Kind is one thing that can go wrong, such as a crash or a duplicate delivery.
// Each kind is a row of [Table].
type Kind struct {
	// Name is a part of the names of subtests, and of the arguments of Accept. Users store the
	// name, so it never changes. It is empty for a kind that only serves a scenario of another
	// kind, as a pause serves a race.
	Name string
	// Class says which of the wider names in Accept include this kind.
	Class Class
	// Repeats lists the kinds whose wrong results this kind can show too. An Accept for one of
	// the listed kinds also covers the same wrong result under this kind.
	Repeats []*Kind

	// Fits reports whether an operation gets a scenario with this fault. It is nil for a kind
	// that is not tried at each operation. Package plan then chooses where the fault goes.
	Fits func(op.Operation) bool
	// When is the format of a clause that describes the fault. Its arguments are the operation
	// and the name of the operation's server. It is set if Fits is set.
	When string
	// Effect is what happens to the operation that meets the fault.
	Effect
	// Prolongs is the kind of which this kind is a longer form, or nil. The two are the same
	// for a service that does not use the server again after the first error.
	Prolongs *Kind

	// MayStall is true if a program that makes no progress after the fault has shown a bug.
	// After other faults, a timeout only means that the test cannot tell.
	MayStall bool
	// IsNoticedLate is true if a client may notice the fault only when its long poll ends.
	// The program then gets twice its usual time.
	IsNoticedLate bool
	// SlowsStart is true if the statements that a server makes as it starts are held back, so that
	// a request arrives before they are done.
	SlowsStart bool
	// AddsMessage is true if the service gets a message that the fault-free run lacks.
	// The rows and publishes that such a message adds are tolerated.
	AddsMessage bool
	// IsPlainDuplicate is true if a message simply comes twice, while nothing fails. A wrong
	// result of such a scenario shows that the handler is not idempotent.
	IsPlainDuplicate bool
	// RacesHandlers is true if the handlers of two replicas run at once.
	RacesHandlers bool
	// IsAcceptedByName is true if an Accept with only the Name covers every wrong result.
	IsAcceptedByName bool
}

// A Class is a set of kinds that has its own name in Accept.
type Class int

const (
	// NoClass is the class of a kind that an Accept must name itself.
	NoClass Class = iota
	// Redelivery holds the kinds that make a message come again. It includes [AnyFault].
	Redelivery
	// AnyFault holds the crashes and errors that can meet any service at an operation.
	AnyFault
)

// String returns the name under which users store c, such as "redelivery".
func (c Class) String() string { return [...]string{"", "redelivery", "fault"}[c] }

// IsIn reports whether k belongs to the class c.
func (k *Kind) IsIn(c Class) bool {
	return k.Class == c || k.Class == AnyFault && c == Redelivery
}

// IsNamed reports whether a name in an Accept stands for k, as its own name or as its class.
func (k *Kind) IsNamed(name string) bool {
	for _, c := range []Class{Redelivery, AnyFault} {
		if name == c.String() {
			return k.IsIn(c)
		}
	}
	return name == k.Name
}

// An Effect is what happens to one operation. The zero Effect lets the operation pass.
type Effect struct {
	// Before is the verdict on the operation.
	Before op.Verdict
	// After is the verdict on the operation's response.
	After op.Verdict
	// Hang says for how long the operation is held back first.
	Hang Hang
	// Then is what else happens.
	Then FollowUp
	// Lock is a lock that is deleted while the operation is paused, or "". It is a copy of [Fault.Lock].
	Lock string
	// Remark marks the operation in the trace.
	Remark string
}

// A Hang says what a held operation waits for. Package idle turns it into a duration.
type Hang int

const (
	// NoHang means that the operation is not held back.
	NoHang Hang = iota
	// UntilOthersGoOn gives code that does not wait for the operation the time to show its bug,
	// for example by an acknowledgement that comes too early.
	UntilOthersGoOn
	// UntilNextMessage lasts until the next message has been sent, and has had time to be stored.
	UntilNextMessage
	// ForOnePeriod lasts for one period of a short loop, since a program may take up its next
	// message, or a signal, only in such a loop.
	ForOnePeriod
)

// A FollowUp is what happens at the operation of a fault, apart from its verdicts.
type FollowUp int

const (
	// Continue means that nothing else happens.
	Continue FollowUp = iota
	// KeepFailing makes the later operations of the same work on the same server fail too.
	KeepFailing
	// Kill ends the process when the operation has hung.
	Kill
	// Terminate sends SIGTERM to the process before the operation hangs.
	Terminate
	// Yield pauses the process, and lets the other process of a race go on.
	Yield
)

// IsRace reports whether e only interleaves two processes.
func (e Effect) IsRace() bool { return e.Then == Yield || e.Before == op.Hold }

// IsAmbiguous reports whether the operation takes effect, although its caller gets an error.
func (e Effect) IsAmbiguous() bool { return e.After == op.Fail }

// GivesError reports whether the code under test gets an error that it could ignore.
func (e Effect) GivesError() bool {
	switch e.Before {
	case op.Fail, op.Throttle, op.Down, op.Deadlock:
		return true
	}
	return e.IsAmbiguous()
}
