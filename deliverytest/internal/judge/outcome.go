package judge

import (
	"github.com/deliverylint/deliverylint/deliverytest/internal/plan"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file defines the facts about a finished scenario from which this package decides whether the
// scenario passes.

// An Outcome is what running a scenario has produced: the differences from the expected final
// state, or an error, and the trace.
type Outcome struct {
	// Variant is the scenario that was run, if the planned scenario stands for several; see
	// [plan.FaultFreeRun.Variants]. It is nil otherwise.
	Variant *plan.Scenario
	// Differences lists how the scenario's final state differs from the closest right state, apart
	// from the tolerated differences.
	Differences []state.Difference
	// BeforeShifts holds what Differences would have been at each moment at which the test has let
	// time pass, to give the service another chance. It only serves the advice in a report.
	BeforeShifts [][]state.Difference
	// Reordered has a difference for each topic whose messages are in a wrong order.
	Reordered []state.Difference
	// Done lists what a request has changed although it has failed, if the request has had some of
	// its effects and lacks others. It is nil in any other case.
	Done []state.Difference
	// Undone lists how the final state differs from the state after a successful request, if Done
	// is set.
	Undone []state.Difference
	// SkippedDeletes names each delete, such as "DEL balance:*", that the fault has kept the service
	// from making, but whose loss cannot show, because it removes nothing in the fault-free run.
	SkippedDeletes []string
	// KeyConflicts lists the idempotency keys that the service has sent with different requests.
	KeyConflicts []KeyConflict
	// Tolerated describes the differences that do not count as wrong results, each with the reason.
	Tolerated []string
	// OwnTopics lists the topics that the program has published to in the run, and also consumes. It is
	// only set if the run has published to a topic that the fault-free run lacks.
	OwnTopics []string
	// Err is set if the scenario has ended without a final state to compare. It is usually a
	// *[Problem].
	Err error
	// Trace lists what has happened during the scenario, for the report of a failure.
	Trace Trace
	// IsSwallowed is true if the fault gave the service an error, and the service acknowledged the
	// message anyway, without repeating the failed statement or call.
	IsSwallowed bool
	// IsInRelay is true if the fault was injected into the outbox relay, and not into the handler.
	IsInRelay bool
	// IsStranded is true if the fault was injected into the outbox relay, and a table that the
	// relay polls still differs from the expected state, as when a row is not marked as sent.
	IsStranded bool
	// LacksOperation is true if the scenario ran without its fault, because the service never made
	// the statement or call at which the fault was planned.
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
	// RareExit means that the program has exited by itself before any fault, and has not exited
	// when the scenario was run again.
	RareExit ProblemKind = "rare exit"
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
