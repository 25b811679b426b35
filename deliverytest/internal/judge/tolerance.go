package judge

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fault"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file says how the result of right code may differ from the undisturbed one.

// A Relay is what a run knows about the relay of its service.
type Relay struct {
	// IsConcurrent is set for a program. The test runs the relay of a function only between the calls of its handler.
	IsConcurrent bool
	// Operations holds its undisturbed steps, and the statements that a program makes while it is idle.
	Operations []op.Operation
	// ReadsOutbox reports whether it may find work after a fault.
	ReadsOutbox bool
	// WasIdle reports whether it had nothing in its hands when its process crashed.
	WasIdle bool
	// In a race, HasLostClaim reports whether the transaction of a paused relay has ended before
	// that could go on, and HasRivalPublished whether the second process has sent anything.
	HasLostClaim      bool
	HasRivalPublished bool
}

// maySendTwice reports whether f can leave a right relay in doubt about what it has sent to a topic.
func (r Relay) maySendTwice(f *fault.State, topic string) bool {
	publishes := slices.ContainsFunc(r.Operations, op.Is(op.Publish))
	sendsThere := slices.ContainsFunc(r.Operations, func(o op.Operation) bool { return o.Message.Topic == topic })
	switch {
	case !f.IsReached() && !f.IsInjected(), r.WasIdle:
		return false
	case r.IsConcurrent && publishes && !sendsThere:
		return false
	case f.IsInjected() && f.Last().IsInRelay: // the fault may have come between a publish and its mark
		return true
	case f.Last().Kind.IsAmbiguous() && sendsThere: // a handler has left to the relay what it took for unsent
		return true
	case !r.IsConcurrent:
		return false
	case !f.Last().IsInRelay: // a relay may be at any point when the handler meets a fault or is paused; a loop that sends nothing is none
		return publishes || r.ReadsOutbox
	case r.HasLostClaim: // the paused relay has given up its claim, so that its rival may take the row
		return true
	default: // if the rival has sent nothing, the paused relay has given up waiting and sent the copy itself
		return !r.HasRivalPublished
	}
}

// Uses reports whether a statement of r is about a table, and has the given text.
func (r Relay) Uses(table, text string) bool {
	return slices.ContainsFunc(r.Operations, func(o op.Operation) bool {
		own := o.Table()
		isSame := strings.EqualFold(strings.TrimPrefix(own, "public."), table) ||
			own != "" && strings.HasSuffix(table, "."+own)
		return isSame && strings.Contains(strings.ToLower(o.Name.Verb+" "+o.Shape), strings.ToLower(text))
	})
}

// An Tolerance knows what has happened in a run.
type Tolerance struct {
	Faults fault.State
	Relay  Relay
	// FaultFree holds the results of the undisturbed run, and Ignored the patterns that the test leaves out.
	FaultFree []state.Snapshot
	Ignored   []string
	// HasDeadLetter reports whether the service has kept a message as one, and HasShiftedTimes whether stored times have passed.
	HasDeadLetter   bool
	HasShiftedTimes bool
	// HasLostConfirmation reports whether a real broker has stored a message, and its client has not heard so.
	HasLostConfirmation bool
	// Inboxes lists the tables in which a message that is to change nothing may still be recorded.
	Inboxes []string
}

// hasFailed reports whether a step may have failed. That is so in a race too, since one of a program that is paused may time out.
func (t *Tolerance) mayHaveFailed() bool {
	return t.Faults.IsInjected() || t.Faults.IsReached() && t.Relay.IsConcurrent
}

// isUsual reports whether the undisturbed run writes a field, or with an empty one a source.
func (t *Tolerance) isWrittenWithoutFault(source, field string) bool {
	return slices.ContainsFunc(t.FaultFree, func(r state.Snapshot) bool { return r.Writes(source, field) })
}

// Differences returns what keeps got from being the nearest of the results in want, and what it has excused. diff compares two results.
func (t *Tolerance) Differences(
	diff func(want, got state.Snapshot) []state.Difference, want []state.Snapshot, got state.Snapshot,
) (fewest []state.Difference, tolerated []string) {
	got = got.Without(state.Patterns(t.Ignored))
	var attempts []string
	isAttempts := func(source, field string) bool {
		if !t.mayHaveFailed() || !state.IsAttempts(source, field) || t.isWrittenWithoutFault(source, field) {
			return false
		}
		if got.Writes(source, field) {
			attempts = addNew(attempts, strings.TrimSuffix(source+"."+field, ".")+", which only a fault writes")
		}
		return true
	}
	for i, expected := range want {
		var reasons []string
		differences := diff(expected.Without(state.Patterns(t.Ignored), isAttempts), got.Without(isAttempts))
		differences = slices.DeleteFunc(differences, func(d state.Difference) bool {
			why := t.whyTolerated(d)
			if why != "" {
				reasons = addNew(reasons, d.Name+", "+why)
			}
			return why != ""
		})
		// Of a row without its event, or an event without its row, it is the event that others notice.
		isClearer := len(differences) == len(fewest) && len(differences) > 0 &&
			!state.IsTable(differences[0].Source) && state.IsTable(fewest[0].Source)
		if i == 0 || len(differences) < len(fewest) || isClearer {
			fewest = differences
			tolerated = reasons
		}
	}
	slices.Sort(attempts)
	return fewest, append(tolerated, attempts...)
}

// whyTolerated returns why d is no harm, or "".
func (t *Tolerance) whyTolerated(d state.Difference) string {
	isUsedByRelay := func(text string) bool { return t.mayHaveFailed() && t.Relay.Uses(d.Source, text) }
	column, _, _ := strings.Cut(d.Field, ".")
	topic := strings.TrimPrefix(d.Source, state.TopicPrefix)
	switch {
	case d.Kind == state.Duplicate && d.HasID && t.Relay.maySendTwice(&t.Faults, topic):
		return "which a relay sends with the same ID"
	case d.Kind == state.Duplicate && d.HasNamedID && t.HasLostConfirmation:
		return "which a client sends again with the same ID"
	case t.Faults.Last().Kind.AddsMessage &&
		(d.Kind == state.Extra || d.Kind == state.Duplicate && !t.isWrittenWithoutFault(d.Source, "")):
		return "which a malformed message has left"
	case d.Kind == state.Missing && t.Faults.IsInjected() && t.Faults.Last().IsInRelay && t.HasDeadLetter:
		return "for which the relay has kept a dead letter"
	case d.Kind == state.Missing && t.HasShiftedTimes && t.Relay.Uses(d.Source, "DELETE "):
		return "which a loop has deleted when time had passed"
	case d.Expires && t.mayHaveFailed() && !t.isWrittenWithoutFault(d.Source, ""): // such as a lock that was not released
		return "which only a fault leaves, and which expires"
	case d.Kind == state.Extra && slices.Contains(t.Inboxes, d.Source):
		return "which stops a duplicate"
	case d.Kind == state.Changed && d.IsDelay() && isUsedByRelay(""):
		return "which is a relay's lease or backoff"
	case d.Kind == state.Changed && state.IsAttempts(d.Source, column) && d.Excess() >= 0 && isUsedByRelay(column),
		d.Kind == state.Extra && state.IsAttempts(d.Source, "") && isUsedByRelay("INSERT "):
		return "which counts a relay's attempts"
	}
	return ""
}
