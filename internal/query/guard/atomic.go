package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/directive"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// AtomicClaim returns a reason if one of the calls is declared to claim the message and
// run its callback in one transaction, as Do of a generated inbox is.
func AtomicClaim(calls []ir.Call) verdict.Reason {
	for _, call := range calls {
		if call.Node != nil && slices.ContainsFunc(call.Node.Annotations(), func(d directive.Directive) bool { return d.Atomic }) {
			return atCall(verdict.Claimed, call.Node)
		}
	}
	return verdict.Reason{}
}

// AlwaysClaimed reports whether handlers reach a call only through an [AtomicClaim].
func (fd *lockFinder) AlwaysClaimed(call ir.Call) bool {
	chains := fd.To(call.Func, call.Node)
	return len(chains) > 0 && !slices.ContainsFunc(chains, func(c paths.Chain) bool { return !AtomicClaim(c.Path).IsValid() })
}

// IsDeclaredDedupe reports whether an annotation states that the callee of n checks or
// records the message. An [AtomicClaim] does not count, since it covers only its callback.
func IsDeclaredDedupe(n *ir.Node) bool {
	return slices.ContainsFunc(n.Annotations(), func(d directive.Directive) bool { return d.Verb == directive.Dedupe && !d.Atomic })
}

// inTransaction reports whether the last call of the chain is known to run in a transaction.
func (fd *lockFinder) inTransaction(chain *paths.Chain) bool {
	return paths.TransactionsOf(fd.prog).Place(chain.Path) == paths.Inside
}

// holdsLock reports whether a lock or an isolated transaction precedes the end of the chain.
func (fd *lockFinder) holdsLock(chain *paths.Chain) bool {
	return fd.isLockedAbove(chain, len(chain.Path))
}

// isLockedAbove is like holdsLock for the frames of the chain before the given level.
func (fd *lockFinder) isLockedAbove(chain *paths.Chain, level int) bool {
	for i, l := range chain.Path[:level] {
		upper := chain.UpTo(l.Func)
		locks := func(_ *ir.Func, n *ir.Node) bool { return fd.keepsLock(upper, n) }
		if fd.locksAroundClosure(chain.Path[i:]) || fd.follows(l, locks) {
			return true
		}
	}
	return false
}

// locksAroundClosure reports whether the first call of path takes a lock for the closure that comes
// next, as WithLock does. A lock within the closure does not count: it may come too late.
func (fd *lockFinder) locksAroundClosure(path []ir.Call) bool {
	return len(path) > 1 && path[1].Func.Parent == path[0].Func.Symbol && fd.takesLockBeside(path[0].Func, path[0].Node, path[1].Func)
}

// follows reports whether a call that satisfies match may precede the call at.
func (fd *lockFinder) follows(at ir.Call, match func(*ir.Func, *ir.Node) bool) bool {
	return at.Func.Any(func(n *ir.Node) bool {
		return n != at.Node && n.Kind == ir.NodeCall && cfg.GraphOf(at.Func).Before(n, at.Node) && match(at.Func, n)
	})
}

// MayRunInTransaction reports whether a transaction may be open when f is called.
func (fd *lockFinder) MayRunInTransaction(f *ir.Func) bool {
	return paths.TransactionsOf(fd.prog).MayBeOpen([]ir.Call{{Func: f}})
}

// mayRollBack reports whether the last call of the chain may run in a transaction.
func (fd *lockFinder) mayRollBack(chain *paths.Chain) bool {
	txs := paths.TransactionsOf(fd.prog)
	return txs.MayBeOpen(chain.Path) && txs.Place(chain.Path) != paths.Outside
}
