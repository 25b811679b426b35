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

// noteUnread keeps the checks beside an inbox from being safe if it is not known whether a write
// commits with the claim, and those beside any claim if the delivery that loses it stores an event.
// The same goes for a key that may differ, and for an inbox that leaves a duplicate to a lookup.
func (w claimedWork) noteUnread() {
	doubt := func(why verdict.Reason) {
		for _, at := range w.claim.Chain.Path {
			w.unread[at.Func] = why
		}
	}
	if w.claim.IsInbox && w.guards.HasUntracedKey(w.claim) {
		doubt(verdict.ValueUnresolved.With("the key in " + w.claim.Effect.Table))
	}
	for _, e := range w.effects {
		passesDuplicate := func() bool { return e.isCovered() && e.Outcome() == guard.Unheeded } // only a lookup is left to stop it
		if w.claim.IsInbox && passesDuplicate() && w.mayRepeat(e) && !w.hasOtherGuard(e) {
			doubt(verdict.UnlockedGuard.With(w.claim.Describe(e.Outcome())))
		}
		// A write that the claim gates is lost unless the two commit together.
		if w.claim.IsInbox && e.Sharing == paths.MayShare && paths.IsWrite(e.effect) && e.Precedes && e.Stops() {
			w.unread[e.At.Func] = verdict.CallerTransaction.With(e.Work.Node.Text)
		}
		if w.claim.IsDeliberate() && e.Precedes && e.effect.Kind == catalog.OutboxWrite && e.Outcome() == guard.Unheeded {
			w.unread[e.At.Func] = verdict.DuplicateEvent.With(e.effect.Table)
		}
	}
	w.works = append(w.works, w)
}

// unreadIn returns a reason if a claim in or below f has an obligation that was not decided. Few functions
// with a claim have a check too, so the costly question of what a duplicate skips is asked only here.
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
	case e.Outcome() != guard.NoDefect, e.Stops():
		return false
	case e.Precedes && e.Sharing == paths.Apart && paths.IsWrite(e.effect): // a crash loses it if it is skipped
		return true
	}
	claim := w.claim.Chain.Path
	return !w.p.Outcomes.After(claim[slices.Index(claim, e.At):], outcome.Fails).IsComplete()
}
