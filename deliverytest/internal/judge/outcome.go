package judge

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fault"
	"github.com/deliverylint/deliverylint/deliverytest/internal/result"
)

// An Outcome is what has come of a trial.
type Outcome struct {
	// Want holds the results that would be right, and Differences what keeps the run's from being the nearest of them.
	Want        []result.Result
	Differences []result.Difference
	// Err is set if the run has no result. It is mostly a [Problem].
	Err   error
	Story Story
	// IsSwallowed reports whether the service has acknowledged after an error, and IsStranded whether a relay has left a row unfinished.
	IsSwallowed, IsStranded bool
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
	TimedOut       ProblemKind = "timeout"
	Unreached      ProblemKind = "unreached step"
)

// A Relay is what a run knows about the relay of its service.
type Relay struct {
	// IsConcurrent is set for a program. The test runs the relay of a function only between the calls of its handler.
	IsConcurrent bool
	// Topics holds those to which a program's relay has published, and ReadsOutbox reports whether it may find work after a fault.
	Topics      []string
	ReadsOutbox bool
	// In a race, HasLapsed reports whether the transaction of a paused relay has ended before
	// that could go on, and HasRivalPublished whether the second process has sent anything.
	HasLapsed, HasRivalPublished bool
}

// maySendTwice reports whether f can leave a right relay in doubt about what it has sent.
func (r Relay) maySendTwice(f *fault.State) bool {
	switch {
	case !f.IsHit():
		return false
	case f.IsInjected() && f.IsInRelay: // the fault may have come between a publish and its mark
		return true
	case !r.IsConcurrent:
		return false
	case !f.IsInRelay: // a relay may be at any point when the handler meets a fault or is paused; a loop that sends nothing is none
		return r.Topics != nil || r.ReadsOutbox
	case r.HasLapsed: // the paused relay has given up its claim, so that its rival may take the row
		return true
	default: // if the rival has sent nothing, the paused relay has given up waiting and sent the copy itself
		return !r.HasRivalPublished
	}
}

// An Allowance says how the result of a run may differ from the right one.
type Allowance struct {
	// InboxRows is set if a message that is to change nothing may still be recorded.
	InboxRows bool

	ignored []result.Filter
	// relayCopies is set if a relay may not know that it has sent a message. relayed, if set, limits that to some topics.
	relayCopies bool
	relayed     []string
	// unsent is set if a relay has kept a message as a dead letter.
	unsent bool
}

// Allow returns the allowance after f, apart from which the test ignores the given patterns.
func Allow(f *fault.State, relay Relay, hasDeadLetter bool, ignored []string) Allowance {
	a := Allowance{
		ignored:     []result.Filter{result.Patterns(ignored)},
		relayCopies: relay.maySendTwice(f), relayed: relay.Topics,
		unsent: f.IsInjected() && f.IsInRelay && hasDeadLetter,
	}
	if f.IsInjected() || f.IsHit() && relay.IsConcurrent { // in a race too, since a step of a program that is paused may time out
		a.ignored = append(a.ignored, result.Attempts)
	}
	return a
}

// Differences returns what keeps got from being the nearest of the results in want. diff compares two of them.
func (a Allowance) Differences(diff func(want, got result.Result) []result.Difference, want []result.Result, got result.Result) (fewest []result.Difference) {
	for i, right := range want {
		harms := slices.DeleteFunc(diff(right.Without(a.ignored...), got.Without(a.ignored...)), a.allows)
		// Of a row without its event, or an event without its row, it is the event that others notice.
		isClearer := len(harms) == len(fewest) && len(harms) > 0 && !result.IsTable(harms[0].Source) && result.IsTable(fewest[0].Source)
		if i == 0 || len(harms) < len(fewest) || isClearer {
			fewest = harms
		}
	}
	return fewest
}

func (a Allowance) allows(d result.Difference) bool {
	switch d.Kind {
	case result.Copy:
		return a.relayCopies && (a.relayed == nil || slices.Contains(a.relayed, strings.TrimPrefix(d.Source, result.Topic)))
	case result.Missing:
		return a.unsent
	case result.Extra:
		return a.InboxRows && result.IsInbox(d.Source)
	}
	return false
}
