package judge

import "github.com/deliverylint/deliverylint/deliverytest/internal/state"

// This file defines the facts about a finished scenario from which this package decides whether the
// scenario passes.

// An Outcome is what running a scenario has produced: the differences from the expected final
// state, or an error, and the trace.
type Outcome struct {
	// Want holds the final states that would be right. There may be several: a failed request may
	// have all of its effects or none.
	Want []state.Snapshot
	// Differences lists how the scenario's final state differs from the closest state in Want,
	// apart from the tolerated differences.
	Differences []state.Difference
	// Tolerated describes the differences that do not count as wrong results, each with the reason.
	Tolerated []string
	// Err is set if the scenario has ended without a final state to compare. It is usually a
	// *[Problem].
	Err error
	// Trace lists what has happened during the scenario, for the report of a failure.
	Trace Trace
	// IsSwallowed is true if the fault gave the service an error, and the service acknowledged the
	// message anyway, without repeating the failed statement or call.
	IsSwallowed bool
	// IsStranded is true if the fault was injected into the outbox relay, and a table that the
	// relay polls still differs from the expected state, as when a row is not marked as sent.
	IsStranded bool
	// LacksOperation is true if the scenario ran without its fault, because the service never made
	// the statement or call at which the fault was planned, and the scenario allows that.
	LacksOperation bool
}

// A Problem is an error, such as a panic or a timeout, that ends a run before it has a final state
// to compare.
type Problem struct {
	// Kind classifies the problem, such as "panic", and is the name by which a test can tolerate it
	// with Service.Accept.
	Kind ProblemKind
	// Text describes the problem to the user.
	Text string
}

func (p *Problem) Error() string { return p.Text }

// A ProblemKind classifies a [Problem]. Its value is the name by which a test tolerates the problem
// with Service.Accept, as in "crash: panic". Users store these names, so they must not change.
type ProblemKind string

const (
	// Misuse means that the test's setup or its machine has caused the problem, rather than the
	// service. A test cannot tolerate such a problem with Service.Accept.
	Misuse ProblemKind = ""
	// Unacknowledged means that the service never acknowledges a message.
	Unacknowledged ProblemKind = "no acknowledgement"
	// Undeliverable means that a message ends as a dead letter each time, although no server is
	// failing.
	Undeliverable ProblemKind = "dead letter"
	// Panicked means that the code under test has panicked.
	Panicked ProblemKind = "panic"
	// Exited means that the program under test has exited although the test did not stop it.
	Exited ProblemKind = "exit"
	// Stalled means that the program makes no more progress after a fault from which it should have
	// recovered.
	Stalled ProblemKind = "stall"
	// TimedOut means that the service has not finished in time. The scenario is inconclusive, since
	// the service may only be slow.
	TimedOut ProblemKind = "timeout"
	// Unreached means that the service never made the statement or call at which the fault was to
	// be injected. The scenario is inconclusive.
	Unreached ProblemKind = "unreached step"
)
