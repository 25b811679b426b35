package checkthenact

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file checks one obligation of a claim (see obligations.go): it must commit together with the
// writes that it protects. There are three ways to split them:
//
//	claim(tx, id); credit(db); tx.Commit() // the write escapes: after a rollback it is applied twice
//	credit(db); claim(db, id)              // the write comes first: a crash in between applies it twice
//	claim(db, id); credit(db)              // the claim comes first: a crash in between loses the write

// The last step of a finding, which says what happens to the write.
const (
	committedFirstStep = "is committed before the claim, which may still be rolled back"
	skippedWorkStep    = "does the work: after a failure or crash here, a redelivery finds the mark and skips the work"
)

// splitTransaction returns a report for the first write that is repeated or lost because it commits
// apart from the claim, or nil.
func (w claimedWork) splitTransaction() *report {
	txs := paths.TransactionsOf(w.p.Program)
	for _, e := range w.effects {
		switch {
		case e.Sharing != paths.Apart: // they may commit together
		case !paths.IsWrite(e.effect), e.effect.Autocommit: // no transaction could cover it
		case w.claim.KeyDefect() != guard.NoDefect: // the claim stops no duplicate anyway
		case w.escapesClaim(e):
			if w.repeatsAfterRollback(e) {
				return e.escapeReport()
			}
		case !e.Precedes: // the write comes first
			if w.repeatsAfterRollback(e) {
				return e.report(recordOutside, recordsApart, committedFirstStep)
			}
		case w.losesAfterClaim(txs, e) && w.redeliverySkips(e):
			r := e.report(markBefore, marksFirst, skippedWorkStep)
			if w.claim.IsInbox {
				r.finding.Cause = w.faultyHelper(e.At)
			}
			return r
		}
	}
	return nil
}

// redeliverySkips reports whether a delivery that finds the claim skips e. For an inbox, that is
// assumed unless the code shows otherwise.
func (w claimedWork) redeliverySkips(e claimedEffect) bool {
	return e.Outcome() == guard.NoDefect && (w.claim.IsInbox || e.Stops())
}

// escapesClaim reports whether e commits on its own while the transaction of the claim is open.
func (c *checker) escapesClaim(e claimedEffect) bool {
	txs := paths.TransactionsOf(c.p.Program)
	return e.Precedes && txs.Place(e.Chain.Path) == paths.Inside && isBesideTransaction(txs, e.chain)
}

// escapeReport returns the report for a write that satisfies escapesClaim.
func (e claimedEffect) escapeReport() *report {
	return e.report(markBefore, besideClaim, committedFirstStep)
}

// isBesideTransaction reports whether the statement that ends chain stays out of an open transaction.
func isBesideTransaction(txs *paths.Transactions, chain *paths.Chain) bool {
	return txs.Place(chain.Path) == paths.Outside && txs.MayBeOpen(chain.Path)
}

// repeatsAfterRollback reports whether a redelivery applies e again if e has committed and the claim has not.
func (w claimedWork) repeatsAfterRollback(e claimedEffect) bool {
	// An inbox is meant to protect the writes after it, and those before it unless it commits with others.
	if w.claim.IsInbox && (e.Precedes || !w.commitsWithWork()) {
		return w.mayRepeat(e) && !w.hasOtherGuard(e) && !w.hasOwnInbox(e)
	}
	// Otherwise the code must show that the claim protects e, and that e is not idempotent.
	if !e.isGated() {
		return false
	}
	repeat, _ := w.p.Store.RepeatOf(e.effect, e.chain)
	return repeat != nil && !w.hasOtherGuard(e)
}

// hasOwnInbox reports whether e belongs to a step that claims the message in another inbox, within its own
// transaction. That claim answers for e, even if the schema does not show its key.
func (w claimedWork) hasOwnInbox(e claimedEffect) bool {
	isOtherInbox := func(other *guard.Claim) bool {
		return other.IsInbox && other.Effect.Table != w.claim.Effect.Table && other.KeyDefect() == guard.NoDefect
	}
	for p := range w.guards.Protections(e.chain) {
		if isOtherInbox(p.Claim) && p.Sharing == paths.Together && p.Stops() {
			return true
		}
	}
	return slices.ContainsFunc(w.guards.Claims(), func(other *guard.Claim) bool { // e may be that claim
		return slices.Equal(other.Chain.Path, e.chain.Path) && isOtherInbox(other)
	})
}

// losesAfterClaim reports whether e is lost for good if the delivery ends after the claim has committed.
func (w claimedWork) losesAfterClaim(txs *paths.Transactions, e claimedEffect) bool {
	switch {
	case isBesideTransaction(txs, w.claim.Chain) && txs.Place(e.chain.Path) == paths.Inside:
		// The write uses the open transaction, and the claim was given another handle.
		return w.claim.IsDeliberate()
	case !w.claim.IsInbox: // the statement may be an independent step
		return false
	case w.mayReopen(e):
		return false
	case w.commitsWithWork(): // a later step belongs to the work if its failure asks for a redelivery
		return w.isRequired(paths.Witness{Path: e.chain.Path[max(slices.Index(e.chain.Path, e.Work), 0):]})
	}
	return true
}

// commitsWithWork reports whether the transaction of the claim may hold another write.
func (w claimedWork) commitsWithWork() bool {
	return slices.ContainsFunc(w.effects, func(e claimedEffect) bool {
		return paths.IsWrite(e.effect) && e.Sharing != paths.Apart
	})
}

// mayReopen reports whether a committed claim may still admit a redelivery: the module updates its table,
// as for a state or a lease, or the handler deletes the row again. Such claims are left to analyzeCheck.
func (w claimedWork) mayReopen(e claimedEffect) bool {
	updates := func(x guard.Access) bool {
		if s := x.Effect.Statement; s != nil && len(s.ConflictSet) > 0 {
			return true
		}
		return x.Effect.Op == catalog.Update || x.Op == ir.KeySet
	}
	isUpdated := func(table string) bool { return slices.ContainsFunc(w.accessesByStore()[table], updates) }
	return slices.ContainsFunc(w.claim.Effect.TableNames(), isUpdated) || w.mayTakeClaimBack(e.chain, e.At)
}
