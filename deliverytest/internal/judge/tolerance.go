package judge

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fault"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file lists the ways in which the final state of a correct service may differ, after a fault,
// from the final state of the fault-free run. Such differences are tolerated automatically.

// A Relay holds what a run knows about the service's outbox relay. It serves to decide which
// duplicates and other differences a correct relay can cause.
type Relay struct {
	// IsConcurrent is true if the relay runs at the same time as the handler, as in an end-to-end
	// test. An in-process test runs the relay only between calls of the handler.
	IsConcurrent bool
	// Operations holds the statements and publishes that the outbox relay is known to make, such as
	// those of the fault-free run, and a program's background queries.
	Operations []op.Operation
	// ReadsOutbox is true if a background loop of the program queries an outbox table, and so may
	// find work there after a fault.
	ReadsOutbox bool
	// WasIdle is true if the relay had no unfinished work when its process crashed.
	WasIdle bool
	// HasLostClaim is true if, in a race, the transaction in which the paused relay had claimed its
	// rows ended before that relay could go on.
	HasLostClaim bool
	// HasRivalPublished is true if, in a race of two replicas, the replica that the test has
	// started second has published anything.
	HasRivalPublished bool
}

// maySendTwice reports whether the faults f can make a correct outbox relay publish a message to
// the given topic twice, because the relay cannot know whether its first publish has taken effect.
func (r Relay) maySendTwice(f *fault.State, topic string) bool {
	publishes := slices.ContainsFunc(r.Operations, op.Is(op.Publish))
	sendsThere := slices.ContainsFunc(r.Operations, func(o op.Operation) bool { return o.Message.Topic == topic })
	switch {
	case !f.IsReached() && !f.IsInjected(), r.WasIdle:
		// The relay has no reason to publish twice: either the run has had no fault, or the relay
		// had finished its work when its process crashed.
		return false
	case r.IsConcurrent && publishes && !sendsThere:
		// The relay publishes only to other topics.
		return false
	case f.IsInjected() && f.Last().IsInRelay:
		// The fault may have come after the relay's publish, but before the relay marked the row as
		// sent.
		return true
	case f.Last().Kind.IsAmbiguous() && sendsThere:
		// The handler's publish may have succeeded although the handler got an error. The relay
		// then rightly publishes the same message again from the outbox.
		return true
	case !r.IsConcurrent:
		// In an in-process test, the relay is not running when a fault hits the handler.
		return false
	case !f.Last().IsInRelay:
		// A relay that runs at the same time as the handler may be between publishing a row and
		// marking it as sent when the handler meets a fault or is paused. So allow the duplicate if
		// the program has a relay: a background loop that publishes or reads an outbox.
		return publishes || r.ReadsOutbox
	case r.HasLostClaim:
		// The paused relay has lost its claim on the row, so the other replica's relay may rightly
		// send the row too.
		return true
	default:
		// The relays of two replicas race, and the test has paused the first relay. If the second
		// relay has published nothing, the duplicate is a legitimate retry by the first relay,
		// which gave up waiting for its paused publish.
		return !r.HasRivalPublished
	}
}

// Uses reports whether the relay has a statement on the given table whose verb or SQL contains
// text, ignoring case. An empty text matches every statement on the table.
func (r Relay) Uses(table, text string) bool {
	return slices.ContainsFunc(r.Operations, func(o op.Operation) bool {
		own := o.Table()
		isSame := strings.EqualFold(strings.TrimPrefix(own, "public."), table) ||
			own != "" && strings.HasSuffix(table, "."+own)
		return isSame && strings.Contains(strings.ToLower(o.Name.Verb+" "+o.Shape), strings.ToLower(text))
	})
}

// A Tolerance decides which differences from the expected final state are harmless. Its fields hold
// the facts about one run on which that decision depends.
type Tolerance struct {
	// Faults holds the run's faults, and says which of them have been injected.
	Faults fault.State
	// Relay holds what the run knows about the service's outbox relay.
	Relay Relay
	// FaultFree holds the snapshots of the fault-free run, which show what the service writes
	// without a fault.
	FaultFree []state.Snapshot
	// Ignored holds the patterns for the tables, topics and fields that the test leaves out of each
	// comparison.
	Ignored []string
	// HasDeadLetter is true if the service has kept a message as a dead letter during the run.
	HasDeadLetter bool
	// HasShiftedTimes is true if the test has shifted the stored timestamps during the run, to
	// simulate that time passes.
	HasShiftedTimes bool
	// HasLostConfirmation is true if a real broker has stored a published message, but the
	// publisher has not received the confirmation.
	HasLostConfirmation bool
	// Inboxes lists the tables in which the service records the messages that it has handled, for
	// deduplication. An extra row in these tables is tolerated. Inboxes is set only for a scenario
	// with an out-of-order message, which must change nothing else.
	Inboxes []string
}

// mayHaveFailed reports whether a statement or call of the service may have failed in the run. That
// is so after an injected fault, and also after a race in an end-to-end test, since a paused call
// of a program may time out.
func (t *Tolerance) mayHaveFailed() bool {
	return t.Faults.IsInjected() || t.Faults.IsReached() && t.Relay.IsConcurrent
}

// isWrittenWithoutFault reports whether the fault-free run writes the given field of a table or
// topic. If field is empty, it reports whether that run writes anything to the table or topic.
func (t *Tolerance) isWrittenWithoutFault(source, field string) bool {
	return slices.ContainsFunc(t.FaultFree, func(r state.Snapshot) bool { return r.Writes(source, field) })
}

// Differences compares the final state got with each right state in want, using the function diff.
// It returns the differences from the closest right state, without the ignored and the harmless
// differences. tolerated describes the harmless differences, each with its reason.
func (t *Tolerance) Differences(
	diff func(want, got state.Snapshot) []state.Difference, want []state.Snapshot, got state.Snapshot,
) (fewest []state.Difference, tolerated []string) {
	got = got.Without(state.Patterns(t.Ignored))
	var attempts []string
	// isAttempts reports whether to leave a table or column out of the comparison because it only
	// records failed attempts: it has a name such as "retry_count", an operation may have failed in
	// this run, and the fault-free run does not write it.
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
		// Two expected states can be equally close to the final state: a row whose message was not
		// published counts either as an extra row or as a missing message. Prefer to report the
		// missing message, since that is what other services notice.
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

// whyTolerated returns a clause that tells the user why the difference d is harmless, such as
// "which a relay sends with the same ID". It returns "" if d is a wrong result.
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
	case d.Expires && t.mayHaveFailed() && !t.isWrittenWithoutFault(d.Source, ""):
		// Tolerate data that expires by itself and that the fault-free run does not write, such as
		// a Redis lock that a crashed process has not released.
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
