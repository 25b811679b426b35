package judge

import "github.com/deliverylint/deliverylint/deliverytest/internal/state"

// An Outcome is what has come of a trial.
type Outcome struct {
	// Want holds the results that would be right, and Differences what keeps the run's from being the nearest of them.
	Want        []state.Snapshot
	Differences []state.Difference
	// Tolerated names the differences that do not count, each with its reason.
	Tolerated []string
	// Err is set if the run has no result. It is mostly a [Problem].
	Err   error
	Trace Trace
	// IsSwallowed reports whether the service has acknowledged after an error, and IsStranded whether a relay has left a row unfinished.
	IsSwallowed bool
	IsStranded  bool
	// LacksOperation reports whether the service has not made the step of an optional fault.
	LacksOperation bool
}

// A Problem ends a run before it has a result.
type Problem struct {
	Kind ProblemKind
	Text string
}

func (p *Problem) Error() string { return p.Text }

// A ProblemKind is the name under which a test can accept a problem. Users store it.
type ProblemKind string

const (
	Misuse         ProblemKind = "" // the test or its machine is at fault, so nothing can be accepted
	Unacknowledged ProblemKind = "no acknowledgement"
	Undeliverable  ProblemKind = "dead letter"
	Panicked       ProblemKind = "panic"
	Exited         ProblemKind = "exit"
	Stalled        ProblemKind = "stall"
	TimedOut       ProblemKind = "timeout"
	Unreached      ProblemKind = "unreached step"
)
