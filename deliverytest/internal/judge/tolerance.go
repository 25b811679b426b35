package judge

import (
	"slices"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fault"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file lists the three ways in which at-least-once delivery lets the messages of a correct
// service differ from the fault-free run: a relay's duplicate, a client's duplicate, and a relay's
// dead letter. No difference in a stored row is tolerated, since only the user can say that a row
// does not matter.

// A Relay holds what a run knows about the service's outbox relay. It serves to decide which
// duplicates a correct relay can cause.
type Relay struct {
	// IsConcurrent is true if the relay runs at the same time as the handler, as in an end-to-end
	// test. An in-process test runs the relay only between calls of the handler.
	IsConcurrent bool
	// Operations holds the statements and publishes that the outbox relay is known to make, such as
	// those of the fault-free run, and a program's background queries.
	Operations []op.Operation
	// WasIdle is true if the relay had no unfinished work when its process crashed.
	WasIdle bool
	// HasLostClaim is true if, in a race, the transaction in which the paused relay had claimed its
	// rows ended before that relay could go on.
	HasLostClaim bool
	// HasRivalPublished is true if, in a race of two replicas, the replica that the test has
	// started second has published anything.
	HasRivalPublished bool
}

// sendsTo reports whether the relay is known to send to a topic or an HTTP endpoint, which is named
// as in [state.Entry.Source].
func (r Relay) sendsTo(source string) bool {
	return slices.ContainsFunc(r.Operations, func(o op.Operation) bool {
		return o.Kind == op.Publish && source == state.TopicPrefix+o.Message.Topic ||
			o.Kind == op.HTTPWrite && source == state.CallPrefix+o.Name.String()
	})
}

// maySendTwice reports whether the faults f can make a correct outbox relay publish a message
// twice, because the relay cannot know whether its first publish has taken effect.
func (r Relay) maySendTwice(f *fault.State) bool {
	switch last := f.Last(); {
	case !f.IsReached() && !f.IsInjected(), r.WasIdle:
		// The relay has no reason to publish twice: either the run has had no fault, or the relay
		// had finished its work when its process crashed.
		return false
	case f.IsInjected() && last.IsInRelay:
		// The fault may have come after the relay's publish, but before the relay marked the row as
		// sent.
		return true
	case last.Kind.IsAmbiguous() && last.Operation.Name.Verb == "publish":
		// The handler's publish has succeeded although the handler got an error. The relay then
		// rightly publishes the same message again from the outbox.
		return true
	case !r.IsConcurrent:
		// In an in-process test, the relay is not running when a fault hits the handler.
		return false
	case !last.IsInRelay:
		// A relay that runs at the same time as the handler may be between publishing a row and
		// marking it as sent when the handler meets a fault or is paused.
		return true
	}
	// The relays of two replicas race, and the test has paused the first relay. If that relay has lost
	// its claim on the row, the second relay may rightly send the row too. If the second relay has
	// published nothing, the duplicate is a retry by the first relay, which gave up waiting for its
	// paused publish.
	return r.HasLostClaim || !r.HasRivalPublished
}

// A Tolerance decides which differences from the expected final state are harmless. Its fields hold
// the facts about one run on which that decision depends.
type Tolerance struct {
	// Faults holds the run's faults, and says which of them have been injected.
	Faults fault.State
	// Relay holds what the run knows about the service's outbox relay.
	Relay Relay
	// Ignored holds the patterns for the tables, topics and fields that the test leaves out of each
	// comparison.
	Ignored []string
	// DeadLetters holds the patterns for the tables and topics in which the service keeps the
	// messages that it gives up on. They are left out of each comparison too.
	DeadLetters []string
	// Unconfirmed lists the topics, named as in [state.Entry.Source], to which a client was
	// publishing when the test withheld the broker's confirmation.
	Unconfirmed []string
}

// Differences compares the final state got with each right state in want, using the function diff.
// It returns the differences from the closest right state, without the ignored and the tolerated
// differences. tolerated describes the tolerated differences, each with its reason.
func (t *Tolerance) Differences(
	diff func(want, got state.Snapshot) []state.Difference, want []state.Snapshot, got state.Snapshot,
) (fewest []state.Difference, tolerated []string) {
	ignored := []state.Filter{state.Patterns(t.Ignored), state.Patterns(t.DeadLetters), got.RelayAttempts()}
	for i, expected := range want {
		var differences []state.Difference
		var reasons []string
		deadLetters := got.Count(t.DeadLetters)
		isAfterRelayFault := t.Faults.IsInjected() && t.Faults.Last().IsInRelay
		for _, d := range diff(expected.Without(ignored...), got.Without(ignored...)) {
			switch {
			case d.Kind == state.Duplicate && t.Faults.Last().Kind.LeavesDuplicates: // another scenario judges it
			case d.ID != state.NoID && t.Relay.sendsTo(d.Source) && t.Relay.maySendTwice(&t.Faults):
				reasons = addNew(reasons, d.Name+", which a relay sends with the same ID")
			case d.ID == state.MessageID && slices.Contains(t.Unconfirmed, d.Source):
				reasons = addNew(reasons, d.Name+", which a client sends again with the same ID")
			case d.Kind == state.Missing && isAfterRelayFault && t.Relay.sendsTo(d.Source) && deadLetters > 0:
				deadLetters-- // each dead letter stands for one message
				reasons = addNew(reasons, d.Name+", for which the relay has kept a dead letter")
			default:
				differences = append(differences, d)
			}
		}
		// Two expected states can be equally close to the final state: a row whose message was not
		// published counts either as an extra row or as a missing message. Prefer the missing
		// message, since that is what other services notice.
		isClearer := len(differences) == len(fewest) && len(differences) > 0 &&
			!state.IsTable(differences[0].Source) && state.IsTable(fewest[0].Source)
		if i == 0 || len(differences) < len(fewest) || isClearer {
			fewest = differences
			tolerated = reasons
		}
	}
	return fewest, tolerated
}
