package repair

import (
	"path/filepath"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/compare/match"
	"github.com/deliverylint/deliverylint/internal/compare/protection"
	"github.com/deliverylint/deliverylint/internal/know/migration"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/obligation"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file says what the fate of a finding leaves to the user.

// A Rest is what the user has yet to do about a finding that is gone.
type Rest struct {
	// Kind selects the list of what is not checked. Facts is complete only for a confirmed repair.
	Kind  obligation.Kind
	Facts obligation.Facts
	// Next is an instruction for a repair that is not proven.
	Next string
}

// rest returns what is left to do once the fate of r is decided.
func (r *repair) rest() Rest {
	rest := Rest{Kind: obligation.KindOf(r.finding), Facts: obligation.FactsOf(r.finding)}
	switch r.Status {
	case Repaired:
		sendsAgain := []verdict.Code{verdict.Polled, verdict.Swept, verdict.Resent, verdict.Redelivered}
		if rest.Kind == obligation.Outbox && slices.Contains(sendsAgain, r.Code) {
			rest.Kind = obligation.Resend
		}
		rest.Facts = r.facts(rest.Kind)
	case NotProven:
		rest.Next = r.nextStep(rest.Kind.Unchecked(rest.Facts).Test)
	}
	return rest
}

// facts returns what the code shows about the confirmed repair r, for its list.
func (r *repair) facts(kind obligation.Kind) obligation.Facts {
	flows, n := r.Now.Flows, obligation.FactsOf(r.finding)
	n.KeepsSchema = !r.editsMigration() && protection.KeepsSchema(r.Base.Flows, flows)
	switch kind {
	case obligation.Outbox:
		n.Outboxes = protection.OutboxesAt(flows, r.Places)
		// In the other categories, the event was stored already.
		sentDirectly := []string{category.AfterCommit, category.DualWrite, category.InsideTx, category.BeforeWrite}
		if slices.Contains(sentDirectly, r.old.Category) && r.old.Callee != "" {
			n.Publishes = []string{r.old.Callee}
		}
	case obligation.Relay:
		n.TakesNoLock = protection.TakesNoLock(flows, r.Places)
	case obligation.DuplicateCheck:
		// A condition of a write decides on duplicates only where no key does.
		if n.Keys = protection.KeysAt(flows, r.Places); len(n.Keys) == 0 {
			n.Versions, n.States = protection.GuardColumnsAt(flows, r.Places)
		}
	case obligation.OrderingGuard:
		n.Versions, n.States = protection.GuardColumnsAt(flows, r.Places)
	}
	return n
}

// editsMigration reports whether the change adds, edits or deletes a migration.
func (c *Change) editsMigration() bool {
	for file := range c.Base.Files {
		if migration.IsFileName(filepath.Base(file)) {
			return true
		}
	}
	return false
}

// caveats returns the risks that the analysis has found in r, but that do not keep it from being a repair.
func (r *repair) caveats() []string {
	switch {
	case r.old.Rule == rulename.EarlyAck:
		caveats := r.Flows.RetryOf(r.finding.Pos, r.Places).Caveats()
		if r.reliesOnDeclaredOrder() {
			caveats = append(caveats, "the handler relies on `ordered: true` in the settings, which no longer holds if later messages can overtake one that is retried")
		}
		return caveats
	case r.Code == verdict.OutboxInTx && protection.LeavesRelayToImporter(r.Now.Flows, r.Pos):
		return []string{"no main package of the module starts the relay, so the program that imports it must"}
	}
	return nil
}

// reliesOnDeclaredOrder reports whether a write for the messages of r is safe only because the settings call their topic ordered.
func (r *repair) reliesOnDeclaredOrder() bool {
	isOrder := func(why verdict.Reason) bool { return why.Code == verdict.DeclaredOrder && !why.IsFinalState }
	return slices.ContainsFunc(r.Pairs.Now, func(write *match.Site) bool {
		return write.Rule == rulename.AssignState && slices.ContainsFunc(write.Reasons, isOrder) &&
			slices.ContainsFunc(r.Pairs.Now, func(ack *match.Site) bool { return slices.Contains(r.Places, ack.Site) && match.SameFlow(ack, write) })
	})
}
