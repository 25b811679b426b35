package checkthenact

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/settle"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/query/settlement"
)

// This file finds the claims in an inbox that stop a delivery whose work was never done. Either the row
// is there from the start, or a delivery commits it and then asks to come again.

// takenClaim reports a claim in the table from which its own handler gets its messages:
//
//	e := nextPending("inbox"); if !insertIfAbsent("inbox", e.ID) { return nil }; credit(e)
func (w claimedWork) takenClaim() *report {
	queue := w.claim.Chain.Handler.Queue
	if queue == "" || queue != w.claim.Effect.TableID().Key() || !w.hasOnlyMessageKey() {
		return nil
	}
	i := slices.IndexFunc(w.effects, claimedEffect.reliesOnClaim)
	if i < 0 {
		return nil
	}
	return claimAlwaysConflicts.at(w.effects[i].site())
}

// mayFollowSameClaim reports whether the delivery always makes another claim in the same inbox first.
// If that has the same key, this one never succeeds.
func (w claimedWork) mayFollowSameClaim() bool {
	path := w.claim.Chain.Path
	return w.hasOnlyMessageKey() && slices.ContainsFunc(w.guards.Claims(), func(other *guard.Claim) bool {
		if !other.Effect.SeemsToShareTable(w.claim.Effect) || other.Chain.Path[0].Func != path[0].Func {
			return false
		}
		level, forks := ir.CommonPrefix(other.Chain.Path, path)
		return forks && cfg.GraphOf(path[level].Func).AlwaysPrecedes(other.Chain.Path[level].Node, path[level].Node)
	})
}

// hasOnlyMessageKey reports whether the claim is in an inbox, and one of its unique keys comes wholly from
// the message. A constant part, such as the name of a step, tells it from the other rows for that message.
func (w claimedWork) hasOnlyMessageKey() bool {
	isOther := func(part ir.FieldLineage) bool {
		return w.claim.Chain.Sources(part.Of)&(ir.FromMessage|ir.FromStored) == 0
	}
	return w.claim.IsInbox && slices.ContainsFunc(w.p.Store.KeyValues(w.claim.Effect), func(key []ir.FieldLineage) bool {
		return len(key) > 0 && !slices.ContainsFunc(key, isOther)
	})
}

// The marks that retryAfterCommit sets on a path.
const (
	claimCommitted = settle.FirstFreeMark << iota
	workDone
)

// retryAfterCommit reports a claim that some path commits without any work, before it asks for the message again:
//
//	claim(tx, id); if !ready { tx.Commit(); return errLater }; credit(tx)
func (w claimedWork) retryAfterCommit() *report {
	i := slices.IndexFunc(w.effects, func(e claimedEffect) bool { return e.protection.Sharing == paths.Together && e.reliesOnClaim() })
	if !w.claim.IsInbox || i < 0 || w.mayReopen(w.effects[i]) {
		return nil
	}
	handler := w.claim.Chain.Handler
	watch := func(e outcome.Event, marks outcome.Marks) (_ outcome.Marks, stop bool) {
		switch {
		case e.Does(catalog.Rollback) && marks&claimCommitted == 0:
			return marks, true
		case e.Does(catalog.Commit):
			return marks | claimCommitted, false
		case e.Node.IsCall() && summary.CallReaches(w.p.Summary, e.Node, settlement.DurableKinds):
			marks |= workDone
		}
		return handler.Mode().Watch(e, marks)
	}
	after := w.p.Outcomes.Ask(outcome.Question{Path: w.claim.Chain.Path, Outcome: outcome.OneRow, WatchesTx: true, Watch: watch})
	asksAgainWith := func(marks outcome.Marks) bool {
		return slices.ContainsFunc(after.Endings(), func(e outcome.Ending) bool {
			fails := e.How == outcome.Returns && e.Err == ir.Yes && !e.HasMovedOn && e.Marks&(settle.Forgotten|settle.FailedForGood) == 0
			asksAgain := settle.AsksAgain(e.Marks) || fails && handler.OnError == ir.Redeliver
			return asksAgain && !e.IsDoubtful() && e.Marks&(claimCommitted|workDone) == marks
		})
	}
	// If a path with work ends in the same way, the retry is for a later step.
	if !after.IsComplete() || !asksAgainWith(claimCommitted) || asksAgainWith(claimCommitted|workDone) {
		return nil
	}
	return retryFindsClaim.at(w.effects[i].site())
}
