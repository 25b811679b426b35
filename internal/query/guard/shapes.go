package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// This file decides whether a branch on the result of a store access is a duplicate check:
//
//	if found, _ := receipts.Has(id); found { return nil }
//
// One side of such a branch skips the work. The branch is a duplicate check if a duplicate takes that side.
// Which side a duplicate takes depends on what the call does to the store, which is called its shape.
// A lookup only reads a record of the message (lookupshapes.go). A claim writes or deletes one, and
// reports whether this delivery was the first to do so, the winner, or a later one, a loser (claimshapes.go).
//
// Each shape has a method that returns the [Check] with its accesses, and whether it skips a duplicate.

// A storeTest is a branch on the result of a call that accesses a store. One side of the
// branch skips the work.
type storeTest struct {
	cs *Checks
	// Check has no Lookups or Claims yet.
	Check
	accesses []Access
	// skipsOnYes reports whether the tested property holds on the skipping side: the error is
	// nil or of the tested kind, the row is present, the result is true.
	skipsOnYes bool
}

// classify fills in the Lookups and Claims of check, and reports whether check skips the work for a duplicate.
// See [storeTest] for skipsOnYes.
func (cs *Checks) classify(check Check, skipsOnYes bool) (_ Check, skipsDuplicate bool) {
	accesses := preferDurable(check.Node, cs.Accesses(check.Func, check.Node))
	t := storeTest{cs: cs, Check: check, accesses: accesses, skipsOnYes: skipsOnYes}
	switch {
	case t.countsDeletedRows():
		return t.claimByDelete()
	case t.isCachePredicate() && slices.ContainsFunc(t.accesses, isPlainSet):
		return t.testAndSet()
	case slices.ContainsFunc(t.accesses, isAtomicClaim):
		return t.atomicClaim()
	}
	return t.plainLookup()
}

func isLookup(x Access) bool      { return x.Op == ir.KeyGet }
func isAtomicClaim(x Access) bool { return x.Op == ir.KeySetIfAbsent || x.Op == ir.KeyScript }
func isPlainSet(x Access) bool    { return !isLookup(x) && !isAtomicClaim(x) && x.Op != ir.KeyDelete }

// with returns the accesses that satisfy match.
func (t storeTest) with(match func(Access) bool) (out []Access) {
	for _, x := range t.accesses {
		if match(x) {
			out = append(out, x)
		}
	}
	return out
}

// inHandler reports whether a message handler may run the branch.
func (t storeTest) inHandler() bool { return t.cs.prog.Handlers.Reaches(t.Func.Symbol) }

// preferDurable drops in-memory accesses if the interface call n also has a durable
// implementation, which is assumed to be the one used in production.
func preferDurable(n *ir.Node, accesses []Access) []Access {
	if n.Iface == "" || !slices.ContainsFunc(accesses, func(x Access) bool { return !x.Memory }) {
		return accesses
	}
	return slices.DeleteFunc(slices.Clone(accesses), func(x Access) bool { return x.Memory })
}

// isInboxAccess reports whether x uses a table that is named like an inbox.
func isInboxAccess(x Access) bool {
	return x.Effect != nil && heuristic.InboxTable.Find(x.Effect.TableNames()...).OK()
}
