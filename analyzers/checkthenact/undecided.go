package checkthenact

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file finds the obligations of a claim (see obligations.go) that are shown neither to hold nor to
// fail. Such an obligation is called unread. It causes no finding, but it makes the duplicate checks
// in the same function unknown rather than safe.

// noteUnread records the unread obligations of the claim in checker.unread. A later reason for a
// function replaces an earlier one.
func (w claimedWork) noteUnread() {
	if w.claim.IsInbox && w.guards.HasUntracedKey(w.claim) { // the key may differ between deliveries
		w.noteOnClaimPath(verdict.ValueUnresolved.With("the key in " + w.claim.Effect.Table))
	}
	for _, e := range w.effects {
		if w.claim.IsInbox && w.reliesOnLookup(e) {
			w.noteOnClaimPath(verdict.UnlockedGuard.With(w.claim.Describe(e.Outcome())))
		}
		if w.claim.IsInbox && e.mayCommitApart() {
			w.unread[e.At.Func] = verdict.CallerTransaction.With(e.Work.Node.Text)
		}
		if w.claim.IsDeliberate() && e.storesDuplicateEvent() {
			w.unread[e.At.Func] = verdict.DuplicateEvent.With(e.effect.Table)
		}
	}
}

// noteOnClaimPath records why for each function from the handler to the claim.
func (w claimedWork) noteOnClaimPath(why verdict.Reason) {
	for _, at := range w.claim.Chain.Path {
		w.unread[at.Func] = why
	}
}

// reliesOnLookup reports whether the result of the claim is ignored, so that at most an unlocked
// lookup keeps a duplicate from repeating e:
//
//	if seen(tx, id) { return nil }; insertIfAbsent(tx, id); credit(tx)
func (w claimedWork) reliesOnLookup(e claimedEffect) bool {
	ignoresClaim := e.isCovered() && e.Outcome() == guard.Unheeded
	return ignoresClaim && w.mayRepeat(e) && !w.hasOtherGuard(e)
}

// mayCommitApart reports whether e is a write that a duplicate skips, and it is unknown whether e
// shares the transaction of the claim. If it does not, a crash between the two loses the write.
func (e claimedEffect) mayCommitApart() bool {
	return e.Sharing == paths.MayShare && paths.IsWrite(e.effect) && e.isGated()
}

// storesDuplicateEvent reports whether e adds an outbox row after the claim, even for a duplicate.
func (e claimedEffect) storesDuplicateEvent() bool {
	return e.Precedes && e.effect.Kind == catalog.OutboxWrite && e.Outcome() == guard.Unheeded
}

// unreadIn returns a reason if a claim in or below f has an unread obligation. It adds the test of
// isUndecided to those of noteUnread, because that test is costly and few functions need it.
func (c *checker) unreadIn(f *ir.Func) verdict.Reason {
	if why := c.unread[f]; why.IsValid() {
		return why
	}
	for _, w := range c.works {
		if !paths.OnPath(w.claim.Chain.Path, f) {
			continue
		}
		for _, e := range w.effects {
			if e.At.Func == f && w.isUndecided(e) {
				return verdict.ErrorUnfollowed.With(e.At.Node.Text)
			}
		}
	}
	return verdict.Reason{}
}

// isUndecided reports whether it is not known if a duplicate skips e, and either answer may be a fault.
func (w claimedWork) isUndecided(e claimedEffect) bool {
	switch {
	case e.Outcome() != guard.NoDefect, e.Stops(): // the answer is known
		return false
	case e.Precedes && e.Sharing == paths.Apart && paths.IsWrite(e.effect): // a crash loses it if it is skipped
		return true
	}
	claim := w.claim.Chain.Path
	return !w.p.Outcomes.After(claim[slices.Index(claim, e.At):], outcome.Fails).IsComplete()
}
