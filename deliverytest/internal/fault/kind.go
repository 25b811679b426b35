// Package fault lists the kinds of fault that a test injects, and follows the faults of one run.
//
// Code outside the table asks a [Kind] for its fields, and never compares it with a particular
// row. A new row therefore works everywhere as soon as its fields are right.
package fault

import "github.com/deliverylint/deliverylint/deliverytest/internal/op"

// A Kind is one thing that can go wrong, such as a crash or a duplicate delivery.
// Each kind is a row of [Table].
type Kind struct {
	// Name, such as "crash", appears in the names of subtests, and in the arguments of
	// Service.Accept, by which a test tolerates a known failure. Users store the name, so it never
	// changes. It is empty for a kind that only serves a scenario of another kind, as a pause
	// serves a race.
	Name string
	// Class is the group of faults, "fault" or "redelivery", by whose name a test can tolerate the
	// failures of this kind in a call of Service.Accept.
	Class Class
	// Fix is the usual fix for a bug that this kind of fault shows. It is zero for the class
	// [AnyFault], in which the fix depends on where the fault has hit and on what has gone wrong.
	Fix Fix
	// OrderFix is the usual fix if this kind of fault shows messages in a wrong order. It is zero if
	// the fix is that for a relay which skips a failed row.
	OrderFix Fix
	// Family is the name of another kind whose reports this kind shares, since the same bugs cause
	// their wrong results. It is "" for most kinds.
	Family string

	// Fits reports whether this fault applies to a statement, publish or other call of the service,
	// so that a scenario injects it there. It is nil for a kind that is not tried at each call.
	// Package plan then chooses where the fault goes.
	Fits func(op.Operation) bool
	// When is the fmt format of a clause that describes the fault in reports, such as "%[1]s fails
	// once". Its arguments are the names of the affected statement or call and of its server. It is
	// set if Fits is set.
	When string
	// Effect is what happens to the statement or call at which the fault is injected: for example,
	// it fails or hangs.
	Effect
	// Prolongs is the kind of which this kind is a longer form, as an outage is of a single
	// failure, or is nil. The two are the same for a service that does not use the server again
	// after the first error.
	Prolongs *Kind

	// MayStall is true if a program that makes no progress after the fault has shown a bug.
	// After other faults, a timeout usually means that the test cannot tell; see [State.HasStalled].
	MayStall bool
	// IsNoticedLate is true if the program's broker client may notice the fault only when its
	// pending request for messages times out. The program then gets twice as long before the test
	// times out.
	IsNoticedLate bool
	// SlowsStart is true if the statements that the program under test makes as it starts, apart
	// from migrations, are held back, so that an HTTP request arrives before they are done.
	SlowsStart bool
	// IsPlainDuplicate is true if a message simply comes twice, while nothing fails. A wrong
	// result of such a scenario shows that the handler is not idempotent.
	IsPlainDuplicate bool
	// LeavesDuplicates is true if the scenario does not judge duplicate messages, because the
	// scenarios of another kind do.
	LeavesDuplicates bool
	// IsAcceptedByName is true if a test can tolerate every failure under this kind of fault by
	// passing just the kind's name to Service.Accept, as in Accept("race", reason).
	IsAcceptedByName bool
}

// A Fix is the usual way to repair a kind of bug, with which the report of a failure ends.
type Fix struct {
	// Text completes the sentence "The usual fix is to ...".
	Text string
	// Rule is the linter's rule whose page explains the fix, such as "missinginbox", or "".
	Rule string
}

// A Class is a group of kinds of fault whose failures a test can tolerate together, by passing one
// word such as "redelivery" to Service.Accept.
type Class int

const (
	// NoClass marks a kind of fault that belongs to no group, so that a test must use the kind's
	// own name to tolerate its failures with Service.Accept.
	NoClass Class = iota
	// Redelivery is the class of the faults that make a message come again. It includes all kinds
	// of the class [AnyFault]. Its name in a call of Service.Accept is "redelivery".
	Redelivery
	// AnyFault is the class of the crashes and errors that can hit a statement or call of any
	// service. Its name in a call of Service.Accept is "fault".
	AnyFault
)

// String returns the name by which users refer to c in a call of Service.Accept, such as
// "redelivery".
func (c Class) String() string { return [...]string{"", "redelivery", "fault"}[c] }

// IsIn reports whether k belongs to the class c.
func (k *Kind) IsIn(c Class) bool {
	return k.Class == c || k.Class == AnyFault && c == Redelivery
}

// IsNamed reports whether name, a fault's name from a call of Service.Accept, stands for k: it is
// k's own name, such as "crash", or the name of a group that includes k, such as "fault".
func (k *Kind) IsNamed(name string) bool {
	for _, c := range []Class{Redelivery, AnyFault} {
		if name == c.String() {
			return k.IsIn(c)
		}
	}
	return name == k.Name
}

// An Effect is what a fault does to one operation of the service (a statement, publish or other
// call), such as failing it or holding it back. The zero Effect lets the operation pass.
type Effect struct {
	// Before tells the proxy what to do with the service's request before it reaches the server,
	// such as to pass it on or to fail it.
	Before op.Verdict
	// After tells the proxy what to do with the server's response, such as to pass it on or to
	// replace it by an error.
	After op.Verdict
	// Hang says for how long the proxy holds back the service's request before the rest of the
	// fault happens.
	Hang Hang
	// Then is what the fault does beyond passing or failing the current request, such as killing
	// the process.
	Then FollowUp
	// Lock names a lock, such as a Redis key, that the test deletes while the lock's holder is
	// paused, or is "". It is a copy of [Fault.Lock].
	Lock string
	// Remark is the text that the trace prints beside the affected statement or call, such as
	// "FAILS".
	Remark string
}

// A Hang says until when a fault holds back a statement or call of the service. Package idle turns
// it into a duration.
type Hang int

const (
	// NoHang means that the fault does not delay the service's statement or call.
	NoHang Hang = iota
	// UntilOthersGoOn holds a statement or call back for long enough that code which wrongly does
	// not wait for the response shows its bug, for example by acknowledging the message too early.
	UntilOthersGoOn
	// UntilNextMessage holds a statement or call back until the test has sent the next message, and
	// the service has had time to store that message.
	UntilNextMessage
	// ForOnePeriod holds a statement or call back for about a second, the period of a short polling
	// loop, since a program may notice its next message, or a signal, only once in each round of
	// such a loop.
	ForOnePeriod
)

// A FollowUp is what a fault does beyond passing or failing one statement or call, such as killing
// the process.
type FollowUp int

const (
	// Continue means that the fault affects only the statement or call at which it is injected, and
	// the process goes on.
	Continue FollowUp = iota
	// KeepFailing starts an outage: later calls to the same server fail too, as long as they belong
	// to the same [op.Work], such as one call of the message handler.
	KeepFailing
	// Kill kills the process, after its statement or call has been held back for the time that
	// [Effect.Hang] says.
	Kill
	// Terminate sends SIGTERM to the process, and then holds back the process's current statement
	// or call.
	Terminate
	// Yield pauses the process, and lets the other process of a race go on.
	Yield
	// SendNext holds back the statement or call, and gives the same process its next message.
	SendNext
	// Abandon holds back the statement or call, and lets the caller of the request hang up.
	Abandon
)

// IsRace reports whether e only pauses a process so that a second process can race with it.
func (e Effect) IsRace() bool { return e.Then == Yield || e.Before == op.Hold }

// OnlyInterleaves reports whether e only lets other work go first. Nothing fails in that case.
func (e Effect) OnlyInterleaves() bool { return e.IsRace() || e.Then == SendNext }

// IsAmbiguous reports whether e lets a statement or call take effect, although its caller gets an
// error.
func (e Effect) IsAmbiguous() bool { return e.After == op.Fail }

// GivesError reports whether e makes a statement or call return an error to the service. It is
// false for a crash or a mere delay.
func (e Effect) GivesError() bool {
	switch e.Before {
	case op.Fail, op.Throttle, op.Down, op.Deadlock:
		return true
	}
	return e.IsAmbiguous()
}
