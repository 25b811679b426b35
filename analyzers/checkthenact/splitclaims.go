package checkthenact

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// splitTransaction reports a claim that commits apart from a write which it guards.
func (w claimedWork) splitTransaction() *report {
	txs := paths.TransactionsOf(w.p.Program)
	for _, e := range w.effects {
		switch {
		case e.Sharing != paths.Apart || !paths.IsWrite(e.effect) || e.effect.Autocommit || w.claim.KeyDefect() != guard.NoDefect:
		case w.escapesClaim(e):
			if w.repeatsAfterRollback(e) {
				return e.escapeReport()
			}
		case !e.Precedes:
			if w.repeatsAfterRollback(e) {
				return e.report(recordOutside, "%s records the message outside the transaction of %s: a failure in between applies it twice", "is committed before the claim, which may still be rolled back")
			}
		case !w.losesAfterClaim(txs, e):
		case e.Outcome() != guard.NoDefect, !w.claim.IsInbox && !e.Stops(): // a redelivery may make the write
		default:
			r := e.report(markBefore, marksFirst, "does the work: after a failure or crash here, a redelivery finds the mark and skips the work")
			if w.claim.IsInbox {
				r.finding.Cause = w.faultyHelper(e.At)
			}
			return r
		}
	}
	return nil
}

// escapesClaim reports whether e commits on its own while the transaction of the claim is open.
func (c *checker) escapesClaim(e claimedEffect) bool {
	txs := paths.TransactionsOf(c.p.Program)
	return e.Precedes && txs.Place(e.Chain.Path) == paths.Inside && isBesideTransaction(txs, e.chain)
}

func (e claimedEffect) escapeReport() *report {
	return e.report(markBefore, besideClaim, "is committed before the claim, which may still be rolled back")
}

// isBesideTransaction reports whether the statement that ends chain stays out of an open transaction.
func isBesideTransaction(txs *paths.Transactions, chain *paths.Chain) bool {
	return txs.Place(chain.Path) == paths.Outside && txs.MayBeOpen(chain.Path)
}

// repeatsAfterRollback reports whether only the claim keeps e, which commits first, from a second run.
func (w claimedWork) repeatsAfterRollback(e claimedEffect) bool {
	if w.claim.IsInbox && (e.Precedes || !w.commitsWithWork()) {
		return w.mayRepeat(e) && !w.hasOtherGuard(e) && !w.hasOwnInbox(e)
	}
	if !e.Precedes || !e.Stops() {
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
	case isBesideTransaction(txs, w.claim.Chain) && txs.Place(e.chain.Path) == paths.Inside: // it has the wrong handle
		return w.claim.IsDeliberate()
	case !w.claim.IsInbox, w.mayReopen(e):
		return false
	case w.commitsWithWork(): // a later step belongs to the work if its failure asks for a redelivery
		return w.isRequired(paths.Witness{Path: e.chain.Path[max(slices.Index(e.chain.Path, e.Work), 0):]})
	}
	return true
}

// commitsWithWork reports whether the transaction of the claim may hold another write.
func (w claimedWork) commitsWithWork() bool {
	return slices.ContainsFunc(w.effects, func(e claimedEffect) bool { return paths.IsWrite(e.effect) && e.Sharing != paths.Apart })
}

// mayReopen reports whether the row of the claim has a state or a lease, or its function deletes it
// again. The walk of the check decides whether a redelivery then gets through.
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
