package repair

import (
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/compare/protection"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file says what a confirmed repair rests on.

// caveats returns the risks that do not keep r from being a repair.
func (r *repair) caveats() []string {
	switch {
	case r.old.Rule == rulename.EarlyAck:
		return r.Flows.RetryOf(r.finding.Pos, r.Places).Caveats()
	case r.Code == verdict.OutboxInTx && protection.LeavesRelayToImporter(r.Now.Flows, r.Pos):
		return []string{"no main package of the module starts the relay, so the program that imports it must"}
	}
	if list := r.assumptions(); len(list) > 0 {
		return []string{"provided that " + strings.Join(list, ", and that ")}
	}
	return nil
}

// assumptions returns what must be true of the keys and versions that r rests on.
func (r *repair) assumptions() []string {
	order := protection.OrderAssumptions(r.Now.Flows, r.Places)
	switch {
	case r.old.Rule == rulename.AssignState:
		return order
	case !isAboutDuplicates(r.old):
		return nil
	}
	// A condition of a write decides on duplicates only where no key does.
	if keys := protection.KeyAssumptions(r.Now.Flows, r.Places); len(keys) > 0 {
		return keys
	}
	return order
}
