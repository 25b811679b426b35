package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/summary"
)

// This file recognizes an insert that runs only if its row is missing:
//
//	if find(id) == nil { insert(id) }
//
// A redelivery does not reach such an insert, so a unique key does not make it a claim.

// createsMissingRow reports whether n inserts a row only if a lookup finds none, while
// the call next, which may be nil, runs either way. A redelivery skips such an insert
// instead of failing on it.
func (fd *claimFinder) createsMissingRow(g *cfg.Graph, n, next *ir.Node) bool {
	lookups := fd.rowLookups.get(g.Func, n, func() []*ir.Node { return fd.lookupsThatSkip(g, n) })
	return slices.ContainsFunc(lookups, func(lookup *ir.Node) bool { return next == nil || !skipsIfFound(g, lookup, next) })
}

// lookupsThatSkip returns the lookups of the row that n inserts which skip n if they find it.
func (fd *claimFinder) lookupsThatSkip(g *cfg.Graph, n *ir.Node) (lookups []*ir.Node) {
	if !summary.CallReaches(fd.prog.Summary, n, ir.Writes) {
		return nil
	}
	decisions := g.Decisions(n)
	for lookup := range g.Func.Calls() {
		if lookup == n || lookup.Kind != ir.NodeCall || !requiresMiss(decisions, lookup) {
			continue
		}
		if !summary.CallReaches(fd.prog.Summary, lookup, ir.Reads) {
			continue
		}
		doesMore := func(a Access) bool { return !a.Inserts() || !fd.looksUpRow(g.Func, lookup, a.Effect) }
		if !fd.checks.callAccesses(g.Func, n).has(doesMore) {
			lookups = append(lookups, lookup)
		}
	}
	return lookups
}

// mayFindInstead reports whether f may look up the row of its insert n, and succeed with that. Without
// a bool result, its callers are not known to tell that from a new row.
func (fd *claimFinder) mayFindInstead(f *ir.Func, n *ir.Node) bool {
	insert := fd.checks.callAccesses(f, n)
	if len(insert) != 1 || f.BoolResult >= 0 || cfg.MustCall(f, n) {
		return false
	}
	return fd.checks.funcAccesses(f.Symbol).has(func(x Access) bool { return isLookup(x) && x.mayShareStore(insert[0]) })
}

// followsMissedUpdate reports whether n only inserts a row that a plain update has not found.
func (fd *claimFinder) followsMissedUpdate(f *ir.Func, n *ir.Node) bool {
	insert := fd.checks.callAccesses(f, n)
	if len(insert) != 1 || !insert[0].Inserts() {
		return false
	}
	updatesRow := func(x Access) bool {
		return x.Op == ir.KeySet && x.SeemsToShareStore(insert[0]) && x.Effect.Op == catalog.Update
	}
	decisions := cfg.GraphOf(f).Decisions(n)
	return f.Any(func(m *ir.Node) bool {
		return m.IsCall() && requiresMiss(decisions, m) && fd.checks.callAccesses(f, m).has(updatesRow)
	})
}
