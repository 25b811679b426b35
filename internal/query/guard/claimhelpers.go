package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
)

// This file decides what a claim within a helper is worth to the helper's callers. It is weaker if
// the helper may succeed without it, and worthless if the helper does not pass its signal on.

// claimOfFunc returns the first claim among the calls of q.f whose outcome its callers can learn,
// with the signal that they get.
func (fd *claimFinder) claimOfFunc(q claimQuery) Evidence {
	q = fd.generalized(q)
	return memo.Visit(&fd.claims, q, func() Evidence {
		for n := range q.f.Calls() {
			if callsParameter(n) {
				continue // it would include the closures of other callers
			}
			found := fd.uncachedClaimOfCall(q, n)
			if !found.IsValid() {
				continue
			}
			if isUnknownKey(found) && !cfg.MustCall(q.f, n) {
				continue // an optional insert is business data
			}
			if fd.maySucceedWithout(q.f, n, found) {
				found.Strength, found.Code = Suspected, verdict.PossibleGuard
			}
			if found.Strength < q.least {
				continue
			}
			by := fd.signalToCallers(q.f, n, found.by)
			if lost := fd.checks.lostClaim(q.f, n, by, found.below()...); lost.isPassedOn() {
				found.by, found.inHelper = lost.by, lost
				return found
			}
		}
		return Evidence{}
	})
}

// maySucceedWithout reports whether a success of f may not mean that its call n has made the claim.
func (fd *claimFinder) maySucceedWithout(f *ir.Func, n *ir.Node, claim Evidence) bool {
	switch {
	case claim.Code == verdict.DeclaredGuard: // the user vouches for it
		return false
	case claim.IsSafe() && fd.isOptional(f, n):
		return true
	}
	return claim.Code == verdict.UniqueKey && fd.mayFindInstead(f, n)
}

// isOptional reports whether f succeeds without its claim n for some kinds of message or row.
func (fd *claimFinder) isOptional(f *ir.Func, n *ir.Node) bool {
	g := cfg.GraphOf(f)
	selects := func(d cfg.Decision) bool {
		test := d.DataTest()
		if test == nil || testsLookupError(test) {
			return false
		}
		from := fd.tracer.Of(f, test.From)
		return from.Has(ir.FromStored) || from.Has(ir.FromMessage) && selectsKind(test)
	}
	return !cfg.MustCall(f, n) && slices.ContainsFunc(g.Decisions(n), selects) && !fd.createsMissingRow(g, n, nil)
}

// signalToCallers returns what f tells its callers when its claim n gives a signal.
func (fd *claimFinder) signalToCallers(f *ir.Func, n *ir.Node, by signal) signal {
	g := cfg.GraphOf(f)
	returnsRow := len(f.Results) > ir.Btoi(f.ErrResult >= 0)+ir.Btoi(f.BoolResult >= 0)
	switch {
	case by.hasAny(byItself):
		return by
	case fd.isReleasedLock(f, n):
		return noSignal
	case returnsRow && f.BoolResult < 0 && fd.createsMissingRow(g, n, nil): // get or create
		return noSignal
	case returnsRow && fd.createsMissingRow(g, n, nil): // the same, with a flag for a new row
		return byValue | rowEitherWay
	}
	readsRow := func(x Access) bool {
		return isLookup(x) && fd.checks.callAccesses(f, n).has(func(y Access) bool { return y.SeemsToShareStore(&x) })
	}
	if returnsRow && fd.checks.funcAccesses(f.Symbol).has(readsRow) { // create or get
		return by | rowEitherWay
	}
	return by
}
