package guard

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// InstanceLock returns a reason if a lock, a lease or leader election may keep other
// processes from running the last call of path at the same time. The callers are those
// of the path's first function. A mutex within the process does not count.
func (fd *lockFinder) InstanceLock(path, callers []ir.Call) verdict.Reason {
	var possible verdict.Reason
	returnsConnection := func(e *ir.Effect) bool { return e.Class == catalog.Pool && e.Statement != nil }
	for i, c := range slices.Concat(path, callers) {
		onPath := i < len(path)
		if _, scheduled := fd.prog.Handlers.HandlerFor(c.Func.Symbol); scheduled {
			possible = cmp.Or(possible, verdict.PossibleLock.With(c.Func.Name+" runs as a job"))
		}
		for n := range c.Func.Calls() {
			// Source order is used because a lock need not lie on a path to the call: one
			// case of a select may take it, and another may run the relay while it is held.
			if n.Pos.Line > c.Node.Pos.Line || (n == c.Node && onPath) {
				continue
			}
			locks := n != c.Node && n.Kind == ir.NodeCall && (fd.takesLock(c.Func, n) || fd.renewsLease(c.Func, n))
			if n == c.Node && slices.ContainsFunc(n.Args, func(v *ir.Value) bool { return v != nil && v.Kind == ir.ValueClosure }) {
				locks = slices.ContainsFunc(fd.prog.Calls.Resolve(n).Symbols, func(s string) bool { return fd.takesLockIn(fd.prog.IR.Funcs[s]) })
			}
			switch {
			case locks && i == 0 && (n.BoolResult || n.Entry != nil) && !n.HasEffect(returnsConnection):
				return atCall(verdict.RelayLocked, n)
			case locks && c.Func.Symbol != c.Func.Package+".main", heuristic.LeaderName.Matches(fd.unreadName(c.Func, n)),
				heuristic.LockFunc.Matches(fd.unreadName(c.Func, n)) && !catalog.ProcessLocks.Has(n.Static):
				possible = cmp.Or(possible, atCall(verdict.PossibleLock, n))
			case n != c.Node && fd.upsertsLease(c.Func, n):
				possible = cmp.Or(possible, atCall(verdict.PossibleLock, n))
			}
		}
	}
	return possible
}

// renewsLease reports whether n or its callee moves an expiry forward if it has passed,
// and f branches on the result.
func (fd *lockFinder) renewsLease(f *ir.Func, n *ir.Node) bool {
	if !slices.ContainsFunc(f.Blocks, func(b ir.Block) bool { return TestsResult(&b, n) }) {
		return false
	}
	return fd.usesResultOf(f, n, func(s *sqltext.Statement) bool { return movesExpiry(s.Compared, s.Set) })
}

// upsertsLease reports whether n or its callee takes an expired lease with an upsert that returns the
// row, and f branches on the outcome. While the lease is held there is no row, which Scan reports as an error.
func (fd *lockFinder) upsertsLease(f *ir.Func, n *ir.Node) bool {
	testsCall := func(b ir.Block) bool {
		return slices.ContainsFunc(b.CallTests(), func(t ir.CallTest) bool { return t.Node == n.ID })
	}
	return slices.ContainsFunc(f.Blocks, testsCall) && fd.usesResultOf(f, n, func(s *sqltext.Statement) bool {
		return s.Returning && movesExpiry(s.ConflictCompared, s.ConflictSet)
	})
}

// usesResultOf reports whether n or its callee runs a matching statement and uses its result.
func (fd *lockFinder) usesResultOf(f *ir.Func, n *ir.Node, matches func(*sqltext.Statement) bool) bool {
	nodes := []*ir.Node{n}
	for _, g := range fd.Callees(f, n) {
		nodes = append(nodes, g.Nodes...)
	}
	return slices.ContainsFunc(nodes, func(n *ir.Node) bool {
		return n != nil && !n.ResultsIgnored && n.HasEffect(func(e *ir.Effect) bool { return e.Statement != nil && matches(e.Statement) })
	})
}

// movesExpiry reports whether a column that must be below some bound gets a new value other than NULL.
func movesExpiry(compared, assigned []sqltext.Column) bool {
	return slices.ContainsFunc(compared, func(c sqltext.Column) bool {
		return strings.HasPrefix(c.Op, "<") && c.Op != "<>" &&
			slices.ContainsFunc(assigned, func(set sqltext.Column) bool { return set.Name == c.Name && set.From != sqltext.FromNull })
	})
}

// ElectionLibrary returns a reason if the program calls a library that appears to elect a
// leader. Such a library runs its callbacks out of sight.
func (fd *lockFinder) ElectionLibrary() verdict.Reason {
	for _, n := range fd.prog.IR.Nodes() {
		if n.Pos.Line > 0 && n.Entry == nil && fd.prog.IR.Funcs[n.Static] == nil && heuristic.LeaderName.Matches(n.Static) {
			return atCall(verdict.PossibleLock, n)
		}
	}
	return verdict.Reason{}
}
