package protection

import (
	"fmt"
	"go/token"

	"github.com/deliverylint/deliverylint/internal/query/guard"
)

// This file finds work that a redelivery skips although it was never done. A gate is a write that takes
// effect only once, and whose result decides whether later work runs:
//
//	if deleteSinger(id) > 0 { // the gate
//		recount(choir)
//	}
//
// Unless both share a transaction, a crash after the gate loses the work, even if the work is idempotent.

// gateOf describes a gate of o that is outside the transaction of o, or returns "".
func (b *builder) gateOf(o *occurrence) string {
	for _, gate := range b.steps {
		sharesTx := gate.Tx > 0 && gate.Tx == o.Tx
		if !gate.mayBeGate() || sharesTx || !precedes(gate, o) {
			continue
		}
		if onDuplicate, _ := duplicateOutcome(gate); b.fateOf(gate, onDuplicate, o) == skipped {
			return gate.String()
		}
	}
	return ""
}

// mayBeGate reports whether a second run of o takes no effect.
func (o *occurrence) mayBeGate() bool {
	if o.appliesOnce() { // by design: an inbox, a conflict clause or a condition
		return true
	}
	return o.effect != nil && guard.AppliesOnce(o.effect) // by its nature, as a delete does
}

// SkippedWork describes a step at one of the calls that has a [RepairFlaws.Gate], or returns "".
func SkippedWork(flows []Flow, calls []token.Position) string {
	for _, pos := range calls {
		for _, l := range stepsAt(flows, pos) {
			if l.step.Gate != "" {
				return fmt.Sprintf("a redelivery still skips %s once %s is committed", l.step, l.step.Gate)
			}
		}
	}
	return ""
}
