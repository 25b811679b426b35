package checkthenact

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file checks one obligation of a claim (see obligations.go): it must commit together with the
// writes that it protects. There are three ways to split them:
//
//	claim(tx, id); credit(db); tx.Commit() // the write escapes: after a rollback it is applied twice
//	credit(db); claim(db, id)              // the write comes first: a crash in between applies it twice
//	claim(db, id); credit(db)              // the claim comes first: a crash in between loses the write

// splitTransaction returns a report for the first write that is repeated or lost because it commits
// apart from the claim, or nil.
func (w claimedWork) splitTransaction() *report {
	txs := paths.TransactionsOf(w.p.Program)
	for _, e := range w.effects {
		switch {
		case e.protection.Sharing != paths.Apart: // they may commit together
		case !paths.IsWrite(e.effect), e.effect.Autocommit: // no transaction could cover it
		case w.claim.KeyDefect() != guard.NoDefect: // the claim stops no duplicate anyway
		case w.escapesClaim(e.protection, e.chain):
			if w.repeatsAfterRollback(e) {
				return writeEscapes.at(e.site())
			}
		case !e.protection.Precedes: // the write comes first
			if w.repeatsAfterRollback(e) {
				return writeCommitsFirst.at(e.site())
			}
		case w.losesAfterClaim(txs, e) && w.redeliverySkips(e):
			r := claimCommitsFirst.at(e.site())
			if w.claim.IsInbox {
				r.finding.Cause = w.faultyHelper(e.protection.At)
			}
			return r
		}
	}
	return nil
}

// redeliverySkips reports whether a delivery that finds the claim skips e. For an inbox, that is
// assumed unless the code shows otherwise.
func (w claimedWork) redeliverySkips(e claimedEffect) bool {
	return e.protection.Outcome() == guard.NoDefect && (w.claim.IsInbox || e.protection.Stops())
}

// escapesClaim reports whether the statement that ends write commits on its own, while the transaction
// of the claim of p is open.
func (c *checker) escapesClaim(p guard.Protection, write *paths.Chain) bool {
	txs := paths.TransactionsOf(c.p.Program)
	return p.Precedes && txs.Place(p.Chain.Path) == paths.Inside && isBesideTransaction(txs, write)
}

// isBesideTransaction reports whether the statement that ends chain stays out of an open transaction.
func isBesideTransaction(txs *paths.Transactions, chain *paths.Chain) bool {
	return txs.Place(chain.Path) == paths.Outside && txs.MayBeOpen(chain.Path)
}

// repeatsAfterRollback reports whether a redelivery applies e again if e has committed and the claim has not.
func (w claimedWork) repeatsAfterRollback(e claimedEffect) bool {
	// An inbox is meant to protect the writes after it, and those before it unless it commits with others.
	if w.claim.IsInbox && (e.protection.Precedes || !w.commitsWithWork()) {
		return w.mayRepeat(e) && !w.hasOtherGuard(e) && !w.hasOwnInbox(e)
	}
	// Otherwise the code must show that the claim protects e, and that e is not idempotent.
	if !e.reliesOnClaim() {
		return false
	}
	repeat, _ := w.p.Store.RepeatOf(e.effect, e.chain)
	return repeat != nil && !w.hasOtherGuard(e)
}

// hasOwnInbox reports whether e belongs to a step that claims the message in another inbox, within its own
// transaction. That claim answers for e, even if the schema does not show its key.
func (w claimedWork) hasOwnInbox(e claimedEffect) bool {
	isOtherInbox := func(other *guard.Claim) bool {
		return other.IsInbox && !other.Effect.SeemsToShareTable(w.claim.Effect) && other.KeyDefect() == guard.NoDefect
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
		level := max(slices.Index(e.chain.Path, e.protection.Work), 0)
		return w.isRequired(paths.Witness{Path: e.chain.Path[level:]})
	}
	return true
}

// commitsWithWork reports whether the transaction of the claim may hold another write.
func (w claimedWork) commitsWithWork() bool {
	return slices.ContainsFunc(w.effects, func(e claimedEffect) bool {
		return paths.IsWrite(e.effect) && e.protection.Sharing != paths.Apart
	})
}

// mayReopen reports whether a committed claim may still admit a redelivery: the module updates its table,
// as for a state or a lease, or the handler deletes the row again. Such claims are left to analyzeCheck.
func (w claimedWork) mayReopen(e claimedEffect) bool {
	changesValue := func(c sqltext.Column) bool { // unlike SET id = t.id, which only lets RETURNING yield the old row
		return c.From != sqltext.FromColumnRef || heuristic.Unqualified(c.Ref) != c.Name
	}
	updates := func(x guard.Access) bool {
		if s := x.Effect.Statement; s != nil && len(s.ConflictSet) > 0 {
			return s.Partial || slices.ContainsFunc(s.ConflictSet, changesValue)
		}
		return x.Effect.Op == catalog.Update || x.Op == ir.KeySet
	}
	isUpdated := func(table string) bool { return slices.ContainsFunc(w.accessesByStore()[table], updates) }
	return slices.ContainsFunc(w.claim.Effect.TableNames(), isUpdated) ||
		w.mayTakeClaimBack(e.chain, e.protection.At)
}
