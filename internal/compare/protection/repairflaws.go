package protection

import (
	"cmp"
	"slices"
)

// This file defines the flaws of a step. Each kind is found, and later looked up, in a file of its
// own: repairflaws_keys.go, repairflaws_emptykeys.go, repairflaws_settlement.go, repairflaws_gates.go, repairflaws_bodies.go,
// repairflaws_states.go, repairflaws_outbox.go and repairflaws_order.go.

// RepairFlaws are mistakes that keep a change from being a repair, although its rule finds the site safe.
// For example, a unique key on the user stops duplicates, but also rejects that user's next payment.
type RepairFlaws struct {
	// InKey describes a mistake in the key of a write, or is "".
	InKey string
	// InSettlement describes a mistake in how the message is acknowledged or rejected after the step, or is "".
	InSettlement string
	// Gate describes an earlier write that makes a redelivery skip the step, and that commits
	// separately from the step. It is "" if there is none.
	Gate string
	// RetriesRejected reports whether a message that the condition of a write rejects is always delivered again.
	RetriesRejected bool
	// HasFixedBody reports whether a publish has an empty or constant body.
	HasFixedBody bool
	// CommitsWith holds, for the insert of an event, the indices of the changes that are known to be atomic with it.
	CommitsWith []int
	// RelayedTables lists, for the publish of a relay, the tables whose rows it sends.
	RelayedTables []string
	// Direct is set for a publish that may overtake a stored event.
	Direct *DirectSend

	// These list the values of state columns, from which a misspelled or unreachable state is found.
	// Each may hold unknownState.
	Stored   []string // written by the step, as in SET status = 'paid'
	Tested   []string // named by any of its conditions, as in WHERE status <> 'closed'
	Admitted []string // named by a condition with = or IN, as in WHERE status = 'open'
}

// setFlaws sets the flaws of o. It needs the sequels of o.
func (b *builder) setFlaws(o *occurrence) {
	isHandlerWork := o.Handled && !o.Auxiliary && o.Role.isEffect()
	if isHandlerWork {
		o.InSettlement = cmp.Or(b.flawInSettlement(o), b.flawInCommit(o))
		o.Gate, o.RetriesRejected = b.gateOf(o), b.retriesRejected(o)
	}
	if o.Role == publish {
		o.HasFixedBody, o.RelayedTables = hasFixedBody(o.path), b.tablesRelayedBy(o)
		o.Direct = b.directSendOf(o)
	}
	if isWired := o.Role == publish && slices.ContainsFunc(o.path, isWrapped); isWired || o.Role == outbox {
		o.CommitsWith = b.writesCommittedWith(o)
	}
	if o.effect != nil { // a database statement
		o.InKey = b.flawInKey(o)
		b.setStates(o)
	}
}
