package repair

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/compare/protection"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/obligation"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file says what the fate of a finding leaves to the user.

// A Rest is what the user has yet to do about a finding that is gone.
type Rest struct {
	// Kind selects the list of what is not checked. Names is set for a confirmed repair.
	Kind  obligation.Kind
	Names obligation.Names
	// Next is an instruction for a repair that is not proven.
	Next string
}

// rest returns what is left to do once the fate of r is decided.
func (r *repair) rest() Rest {
	rest := Rest{Kind: obligation.KindOf(r.finding)}
	switch r.Status {
	case Repaired:
		sendsAgain := []verdict.Code{verdict.Polled, verdict.Swept, verdict.Resent, verdict.Redelivered}
		if rest.Kind == obligation.Outbox && slices.Contains(sendsAgain, r.Code) {
			rest.Kind = obligation.Resend
		}
		rest.Names = r.names(rest.Kind)
	case NotProven:
		test := rest.Kind.Unchecked(obligation.Names{}).Test
		if r.needsReview {
			rest.Next = "review the code, keep it if it is right, and test it: " + test
			break
		}
		rest.Next = r.remedy() + "; if that would make right code worse, keep the code and test it: " + test
	}
	return rest
}

// names returns the parts of the code that the list for r speaks of.
func (r *repair) names(kind obligation.Kind) (n obligation.Names) {
	flows := r.Now.Flows
	switch kind {
	case obligation.Outbox:
		n.Outboxes = protection.OutboxesAt(flows, r.Places)
		// In the other categories, the event was stored already.
		sentDirectly := []string{category.AfterCommit, category.DualWrite, category.InsideTx, category.BeforeWrite}
		if slices.Contains(sentDirectly, r.old.Category) && r.old.Callee != "" {
			n.Publishes = []string{r.old.Callee}
		}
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

// remedy returns the change that may prove r: that of the reason which its evidence quotes, if that has one.
func (r *repair) remedy() string {
	for _, s := range r.Now.Sites {
		for _, why := range s.Reasons {
			isHere := r.Pos.IsValid() && (s.Site == r.Pos || why.Pos == r.Pos)
			if isHere && strings.Contains(r.Evidence, "["+why.ID()+"]") && why.Change(s.Rule) != "" {
				return why.Change(s.Rule)
			}
		}
	}
	return "remove the cause of this doubt"
}

// caveats returns the risks that the analysis has found in r, but that do not keep it from being a repair.
func (r *repair) caveats() []string {
	switch {
	case r.old.Rule == rulename.EarlyAck:
		return r.Flows.RetryOf(r.finding.Pos, r.Places).Caveats()
	case r.Code == verdict.OutboxInTx && protection.LeavesRelayToImporter(r.Now.Flows, r.Pos):
		return []string{"no main package of the module starts the relay, so the program that imports it must"}
	}
	return nil
}
