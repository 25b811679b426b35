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
	// Class says which group names in an Accept, "fault" or "redelivery", include this kind.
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

// A Class is a group of kinds of fault that an Accept can name with one word, such as "redelivery".
type Class int

const (
	// NoClass marks a kind of fault that belongs to no group, so that an Accept must use the kind's
	// own name.
	NoClass Class = iota
	// Redelivery is the class of the faults that make a message come again. It includes all kinds
	// of the class [AnyFault]. An Accept calls it "redelivery".
	Redelivery
	// AnyFault is the class of the crashes and errors that can hit an operation of any service. An
	// Accept calls it "fault".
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

// An Effect is what a fault does to one operation, such as failing it or holding it back. The zero
// Effect lets the operation pass.
type Effect struct {
	// Before tells the proxy what to do with the operation before it reaches the server, such as to
	// pass it on or to fail it.
	Before op.Verdict
	// After tells the proxy what to do with the server's response to the operation.
	After op.Verdict
	// Hang says for how long the operation is held back first.
	Hang Hang
	// Then is what the fault does beyond the operation itself, such as killing the process.
	Then FollowUp
	// Lock is a lock that is deleted while the operation is paused, or "". It is a copy of [Fault.Lock].
	Lock string
	// Remark is the text that the trace prints beside the operation, such as "FAILS".
	Remark string
}

// A Hang says what a held operation waits for. Package idle turns it into a duration.
type Hang int

const (
	// NoHang means that the operation is not held back.
	NoHang Hang = iota
	// UntilOthersGoOn holds an operation back for long enough that code which wrongly does not wait
	// for the operation shows its bug, for example by acknowledging the message too early.
	UntilOthersGoOn
	// UntilNextMessage holds an operation back until the test has sent the next message, and the
	// service has had time to store that message.
	UntilNextMessage
	// ForOnePeriod holds an operation back for about a second, the period of a short polling loop,
	// since a program may notice its next message, or a signal, only once in each round of such a
	// loop.
	ForOnePeriod
)

// A FollowUp is what a fault does beyond passing or failing its operation, such as killing the
// process.
type FollowUp int

const (
	// Continue means that the fault affects only its own operation, and the process goes on.
	Continue FollowUp = iota
	// KeepFailing makes the later operations of the same work on the same server fail too.
	KeepFailing
	// Kill kills the process, after the operation has been held back for the time that
	// [Effect.Hang] says.
	Kill
	// Terminate sends SIGTERM to the process before the operation hangs.
	Terminate
	// Yield pauses the process, and lets the other process of a race go on.
	Yield
)

// IsRace reports whether e only pauses a process so that a second process can race with it. Nothing
// fails in that case.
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
