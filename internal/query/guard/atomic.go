package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/directive"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// AtomicClaim returns a reason if one of the calls is declared to claim the message and
// run its callback in one transaction, as Do of a generated inbox is.
func AtomicClaim(calls []paths.Frame) verdict.Reason {
	for _, call := range calls {
		if call.Node != nil && slices.ContainsFunc(call.Node.Annotations(), func(d directive.Directive) bool { return d.Atomic }) {
			return atCall(verdict.Claimed, call.Node)
		}
	}
	return verdict.Reason{}
}

// AlwaysClaimed reports whether handlers reach a call only through an [AtomicClaim].
func (fd *lockFinder) AlwaysClaimed(call paths.Frame) bool {
	chains := fd.To(call.Func, call.Node)
	return len(chains) > 0 && !slices.ContainsFunc(chains, func(c paths.Chain) bool { return !AtomicClaim(c.Path).IsValid() })
}

// IsDeclaredDedupe reports whether an annotation states that the callee of n checks or
// records the message. An [AtomicClaim] does not count, since it covers only its callback.
func IsDeclaredDedupe(n *ir.Node) bool {
	return slices.ContainsFunc(n.Annotations(), func(d directive.Directive) bool { return d.Verb == directive.Dedupe && !d.Atomic })
}

// inTransaction reports whether the last call of the chain appears to run in a transaction.
func (fd *lockFinder) inTransaction(chain *paths.Chain) bool {
	return fd.beginsBefore(chain, chain.Path[len(chain.Path)-1].Node)
}

// hasNoTransaction reports whether neither the chain nor any caller begins a transaction.
func (fd *lockFinder) hasNoTransaction(chain *paths.Chain) bool {
	_, declared := fd.prog.Handlers.Declared(chain.Path[0].Func.Symbol) // its callers are out of sight
	return !declared && !fd.inTransaction(chain) && !fd.transactional.Get(chain.Path[len(chain.Path)-1].Func, fd.MayRunInTransaction)
}

// beginsBefore reports whether a transaction is open at n, a call in the last function
// of the chain: n uses one, or a function on the chain has begun one or runs in one.
func (fd *lockFinder) beginsBefore(chain *paths.Chain, n *ir.Node) bool {
	if n.HasEffect(isPooled) {
		return false
	}
	for i, l := range chain.Path {
		if i == len(chain.Path)-1 {
			l.Node = n
		} else if chain.Path[i+1].Func.Parent == l.Func.Symbol && summary.CallReaches(fd.prog.Summary, l.Node, ir.Transacts) {
			return true
		}
		if slices.ContainsFunc(l.Node.Args, func(v *ir.Value) bool { return v != nil && v.Class == catalog.Tx }) || fd.follows(l, fd.begins) {
			return true
		}
	}
	return false
}

// begins reports whether n begins a transaction, itself or as a helper that returns one.
func (fd *lockFinder) begins(f *ir.Func, n *ir.Node) bool {
	isBegin := func(n *ir.Node) bool {
		return n != nil && n.HasEffect(func(e *ir.Effect) bool { return e.Kind == catalog.Begin })
	}
	return isBegin(n) || n.DataResult && slices.ContainsFunc(fd.Callees(f, n), func(g *ir.Func) bool {
		return fd.prog.Summary.Reach(g.Symbol)&(ir.Writes|ir.CallsParam) == 0 && g.Any(isBegin)
	})
}

// holdsLock reports whether a lock or an isolated transaction precedes the end of the chain.
func (fd *lockFinder) holdsLock(chain *paths.Chain) bool {
	return fd.isLockedAbove(chain, len(chain.Path))
}

// isLockedAbove is like holdsLock for the frames of the chain before the given level.
func (fd *lockFinder) isLockedAbove(chain *paths.Chain, level int) bool {
	for i, l := range chain.Path[:level] {
		if fd.locksAroundClosure(chain.Path[i:]) || fd.follows(l, fd.takesLock) {
			return true
		}
	}
	return false
}

// locksAroundClosure reports whether the first call of path takes a lock for the closure that comes
// next, as WithLock does. A lock within the closure does not count: it may come too late.
func (fd *lockFinder) locksAroundClosure(path []paths.Frame) bool {
	return len(path) > 1 && path[1].Func.Parent == path[0].Func.Symbol && fd.takesLockBeside(path[0].Func, path[0].Node, path[1].Func)
}

// follows reports whether a call that satisfies match may precede the call at.
func (fd *lockFinder) follows(at paths.Frame, match func(*ir.Func, *ir.Node) bool) bool {
	return at.Func.Any(func(n *ir.Node) bool {
		return n != at.Node && n.Kind == ir.NodeCall && fd.graph(at.Func).Before(n, at.Node) && match(at.Func, n)
	})
}

// MayRunInTransaction reports whether the callers of f are unknown, or one of them
// begins or ends a transaction.
func (fd *lockFinder) MayRunInTransaction(f *ir.Func) bool {
	transacts := func(n *ir.Node) bool {
		return n != nil && n.HasEffect(func(e *ir.Effect) bool {
			return e.Kind == catalog.Begin || e.Kind == catalog.Commit || e.Kind == catalog.RunInTx
		})
	}
	for call := range fd.transitiveCallers(f, fd.allCallers) {
		for n := range call.Func.All() {
			if transacts(n) || n.Kind == ir.NodeDefer && summary.CallReaches(fd.prog.Summary, n, ir.Transacts) {
				return true
			}
		}
	}
	return !fd.prog.Handlers.Reaches(f.Symbol)
}

// mayRollBack reports whether e, at the end of the chain, may run in a transaction.
func (fd *lockFinder) mayRollBack(chain *paths.Chain, e *ir.Effect) bool {
	return !isPooled(e) && !fd.hasNoTransaction(chain)
}
