package checkthenact

import (
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file finds the obligations of a claim (see obligations.go) that are shown neither to hold nor to
// fail. Such an obligation is called undecided. It causes no finding, but it makes the duplicate checks
// in the same function unknown rather than safe.

// noteUndecided records the undecided obligations of the claim in checker.undecided. A later reason for a
// function replaces an earlier one.
func (w claimedWork) noteUndecided() {
	if w.claim.IsInbox && w.guards.HasUntracedKey(w.claim) { // the key may differ between deliveries
		w.noteOnClaimPath(verdict.ValueUnresolved.With("the key in " + w.claim.Effect.Table))
	}
	if w.claim.IsInbox && w.guards.SharesKey(w.claim) {
		w.noteOnClaimPath(verdict.PossibleGuard.With("another consumer of the topic may claim the same key in " + w.claim.Effect.Table))
	}
	if path := w.claim.Chain.Path; w.guards.MayCountDuplicate(path[len(path)-1].Func, w.claim.Effect) {
		w.noteOnClaimPath(verdict.PossibleGuard.With("with " + catalog.FoundRowsOption + ", a duplicate counts as a new row"))
	}
	if w.mayFollowSameClaim() {
		w.noteOnClaimPath(verdict.ValueUnresolved.With("the key of an earlier row in " + w.claim.Effect.Table))
	}
	for _, e := range w.effects {
		if w.claim.IsInbox && w.reliesOnLookup(e) {
			w.noteOnClaimPath(verdict.UnlockedGuard.With(w.claim.Describe(e.protection.Outcome())))
		}
		if w.claim.IsInbox && e.mayCommitApart() {
			w.undecided[e.protection.At.Func] = verdict.CallerTransaction.With(e.protection.Work.Node.Text)
		}
		if w.claim.IsDeliberate() && e.storesDuplicateEvent() {
			w.undecided[e.protection.At.Func] = verdict.DuplicateEvent.With(e.effect.Table)
		}
	}
}

// noteOnClaimPath records why for each function from the handler to the claim.
func (w claimedWork) noteOnClaimPath(why verdict.Reason) {
	for _, at := range w.claim.Chain.Path {
		w.undecided[at.Func] = why
	}
}

// reliesOnLookup reports whether the result of the claim is ignored, so that at most an unlocked
// lookup keeps a duplicate from repeating e:
//
//	if seen(tx, id) { return nil }; insertIfAbsent(tx, id); credit(tx)
func (w claimedWork) reliesOnLookup(e claimedEffect) bool {
	ignoresClaim := e.isPreventable() && e.protection.Outcome() == guard.Unheeded
	return ignoresClaim && w.mayRepeat(e) && !w.hasOtherGuard(e)
}

// mayCommitApart reports whether e is a write that a duplicate skips, and it is unknown whether e
// shares the transaction of the claim. If it does not, a crash between the two loses the write.
func (e claimedEffect) mayCommitApart() bool {
	return e.protection.Sharing == paths.MayShare && paths.IsWrite(e.effect) && e.reliesOnClaim()
}

// storesDuplicateEvent reports whether e adds an outbox row after the claim, even for a duplicate.
func (e claimedEffect) storesDuplicateEvent() bool {
	return e.protection.Precedes && e.effect.Kind == catalog.OutboxWrite && e.protection.Outcome() == guard.Unheeded
}

// undecidedIn returns a reason if a claim in or below f has an undecided obligation. It adds the test of
// hasUnknownOutcome to those of noteUndecided, because that test is costly and few functions need it.
func (c *checker) undecidedIn(f *ir.Func) verdict.Reason {
	if why := c.undecided[f]; why.IsValid() {
		return why
	}
	for _, w := range c.works {
		if !paths.OnPath(w.claim.Chain.Path, f) {
			continue
		}
		for _, e := range w.effects {
			if e.protection.At.Func == f && w.hasUnknownOutcome(e) {
				return verdict.ErrorUnfollowed.With(e.protection.At.Node.Text)
			}
		}
	}
	return verdict.Reason{}
}

// hasUnknownOutcome reports whether it is not known if a duplicate skips e, and either answer may be a fault.
func (w claimedWork) hasUnknownOutcome(e claimedEffect) bool {
	switch {
	case e.protection.Outcome() != guard.NoDefect, e.protection.Stops(): // the answer is known
		return false
	case e.protection.Precedes && e.protection.Sharing == paths.Apart && paths.IsWrite(e.effect):
		return true // a crash loses it if it is skipped
	}
	return !w.p.Outcomes.After(e.pathToClaim(), outcome.Fails).IsComplete()
}
