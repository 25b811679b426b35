package guard

import (
	"go/types"
	"slices"
	"strings"

	"honnef.co/go/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/model"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// LocksRows reports whether fn, its closures or their callees contain a locking
// read such as SELECT FOR UPDATE. It does not check which row is locked or on which
// path.
func LocksRows(p *model.Program, fn *types.Func) bool {
	top := typeutil.FuncName(fn)
	seen := map[string]bool{}
	for _, s := range p.IR.Order {
		if f := p.IR.Funcs[s]; f.Symbol == top || isNestedIn(p, f, top) {
			if reachesLockingRead(p, f, seen) {
				return true
			}
		}
	}
	return false
}

// isNestedIn reports whether f is a closure nested in the function top.
func isNestedIn(p *model.Program, f *ir.Func, top string) bool {
	for f != nil && f.Parent != "" {
		if f.Parent == top {
			return true
		}
		f = p.IR.Funcs[f.Parent]
	}
	return false
}

func reachesLockingRead(p *model.Program, f *ir.Func, seen map[string]bool) bool {
	if f == nil || seen[f.Symbol] {
		return false
	}
	seen[f.Symbol] = true
	return f.Any(func(n *ir.Node) bool {
		if !n.IsCall() {
			return false
		}
		return slices.ContainsFunc(n.Effects, func(e ir.Effect) bool { return e.Kind == catalog.Read && isLockingRead(&e) }) ||
			slices.ContainsFunc(p.Calls.PossibleCallees(f, n), func(s string) bool { return reachesLockingRead(p, p.IR.Funcs[s], seen) })
	})
}

// isLockingRead reports whether the statement or query builder of e requests a row
// lock.
func isLockingRead(e *ir.Effect) bool {
	return e.Lock || slices.ContainsFunc(e.Data.Clauses, func(c ir.Clause) bool { return c.Kind == "lock" })
}

// UnlockedLookup finds a lookup of the row that e inserts and the call in the same
// function that leads to the insert. It fails if a lock, claim or unique insert on
// the chain would separate concurrent deliveries.
func (fd *Finder) UnlockedLookup(chain *paths.Chain, e *ir.Effect) (look, insert paths.Frame, ok bool) {
	for _, l := range chain.Path {
		if heuristic.DedupeName.Matches(l.Func.Name) {
			return paths.Frame{}, paths.Frame{}, false
		}
		g := fd.graph(l.Func)
		for n := range l.Func.Calls() {
			if n == l.Node || !g.OnSamePath(n, l.Node) {
				continue
			}
			if fd.mayLock(l.Func, n) || fd.findClaim(claimQuery{l.Func, normalizeTable(e.Table), Suspected}, n).IsValid() {
				return paths.Frame{}, paths.Frame{}, false
			}
			if g.Before(n, l.Node) && fd.looksUpRow(l.Func, n, e) && skipsIfFound(g, n, l.Node) {
				look, insert = paths.Frame{Func: l.Func, Node: n}, l
			}
		}
	}
	return look, insert, look.Node != nil
}

// LockedLookup returns a lookup of the row that e inserts, if the insert is skipped when it finds
// one and a lock is taken before the insert. Otherwise it returns nil.
func (fd *Finder) LockedLookup(chain *paths.Chain, e *ir.Effect) (look *ir.Node) {
	locked := false
	for _, l := range chain.Path {
		g := fd.graph(l.Func)
		for n := range l.Func.Calls() {
			if n == l.Node || !g.Before(n, l.Node) {
				continue
			}
			locked = locked || fd.mayLock(l.Func, n)
			if locked && fd.looksUpRow(l.Func, n, e) && skipsIfFound(g, n, l.Node) {
				look = n
			}
		}
	}
	return look
}

// mayLock reports whether n takes a lock or is named as if it did.
func (fd *Finder) mayLock(f *ir.Func, n *ir.Node) bool {
	return heuristic.LockFunc.Matches(n.Text) || fd.takesLock(f, n)
}

// looksUpRow reports whether n reads the table of e by a key from the message and
// changes nothing.
func (fd *Finder) looksUpRow(f *ir.Func, n *ir.Node, e *ir.Effect) bool {
	reads := false
	for _, t := range fd.checks.Accesses(f, n) {
		if t.Op != ir.KeyGet {
			return false
		}
		reads = reads || t.Effect != nil && (t.Effect.Table == "" && t.SameStore(&Access{Names: e.TableNames()}) ||
			normalizeTable(t.Effect.Table) == normalizeTable(e.Table) || slices.Contains(t.Names, strings.ToLower(e.Table)))
	}
	return reads && fd.checks.CallUsesMessage(f, n)
}

// skipsIfFound reports whether the call to is skipped when the lookup on finds a
// record.
func skipsIfFound(r *cfg.Graph, on, to *ir.Node) bool {
	at := r.BlockOf(to)
	for i := range r.Func.Blocks {
		b := &r.Func.Blocks[i]
		side := r.RequiredSide(i, at)
		if side < 0 {
			continue
		}
		onTrue := side == 0
		if slices.ContainsFunc(b.CallTests(), func(a ir.CallTest) bool {
			switch a.Kind {
			case ir.TestsSuccess, ir.TestsPresence, ir.TestsBool:
				return a.Node == on.ID && a.OnTrue != onTrue
			case ir.TestsErrorKind: // errors.Is(err, ErrNotFound)
				return a.Node == on.ID && a.OnTrue == onTrue
			}
			return false
		}) {
			return true
		}
	}
	return false
}

// takesLock reports whether n or its callees take a lock that excludes other
// processes.
func (fd *Finder) takesLock(f *ir.Func, n *ir.Node) bool {
	if n.KeyAccess != nil && n.KeyAccess.Op == ir.KeySetIfAbsent && !n.KeyAccess.Memory {
		return true
	}
	if slices.ContainsFunc(n.Effects, func(e ir.Effect) bool {
		return isLockingRead(&e) || e.Kind == catalog.Dedupe || (e.Statement != nil && e.Statement.Lock != sqltext.LockNone)
	}) {
		return true
	}
	if slices.ContainsFunc(n.Args, func(v *ir.Value) bool {
		return v != nil && (v.Kind == ir.ValueConst || v.Kind == ir.ValueSQL) && sqltext.MentionsSerializable(v.Name)
	}) {
		return true
	}
	if n.Entry != nil {
		return false
	}
	return slices.ContainsFunc(fd.Callees(f, n), func(g *ir.Func) bool { return fd.takesLockIn(g) })
}

func (fd *Finder) takesLockIn(g *ir.Func) bool {
	return fd.locking.Visit(g, func() bool {
		return g.Any(func(n *ir.Node) bool { return n.IsCall() && fd.takesLock(g, n) })
	})
}

// Serialization returns the first reason that the cases give why two deliveries may be
// unable to run a call at the same time. It tries each chain from a handler to the call.
// The cases are [Finder.PartitionOrder] and [Finder.EnclosingLock].
func (fd *Finder) Serialization(at paths.Frame, cases ...verdict.Case[*paths.Chain]) verdict.Reason {
	chains := fd.To(at.Func, at.Node)
	if len(chains) == 0 {
		chains = append(chains, *fd.FromFrames([]paths.Frame{at}))
	}
	for i := range chains {
		if why := verdict.FirstCase(&chains[i], cases...); why.IsValid() {
			return why
		}
	}
	return verdict.Reason{}
}

// PartitionOrder recognizes a consumer of a log such as Kafka, which is likely to handle
// two messages about one entity in turn. It does not separate two copies of one message,
// which a rebalance gives to different consumers.
func (fd *Finder) PartitionOrder(chain *paths.Chain) verdict.Reason {
	if !fd.usesPartitionedLog(chain) {
		return verdict.Reason{}
	}
	return verdict.PossibleGuard.With("the order of a partition")
}

// EnclosingLock recognizes a lock, a claim or an isolated transaction before the end of
// the chain, such as SELECT pg_advisory_xact_lock($1). It is only likely, because neither
// the key of the lock nor its release is examined.
func (fd *Finder) EnclosingLock(chain *paths.Chain) verdict.Reason {
	for i, at := range chain.Path {
		// A call on the chain counts if it wraps a closure, as WithLock does.
		wraps := i+1 < len(chain.Path) && chain.Path[i+1].Func.Parent == at.Func.Symbol
		for n := range at.Func.Calls() {
			encloses := fd.graph(at.Func).Before(n, at.Node) || (n == at.Node && wraps)
			switch {
			case !encloses:
			case heuristic.LockFunc.Matches(n.Text), fd.takesLock(at.Func, n):
				return atCall(verdict.PossibleGuard, n)
			case n != at.Node && fd.findClaim(claimQuery{at.Func, "", Suspected}, n).IsSafe():
				return atCall(verdict.PossibleGuard, n)
			}
		}
	}
	return verdict.Reason{}
}

// OptimisticLock recognizes a write that requires the version which was read:
//
//	UPDATE accounts SET balance = $2, version = version + 1 WHERE id = $1 AND version = $3
//
// Only one of two concurrent deliveries changes the row, and the other is likely to stop.
// That also protects the other writes of the handler.
func (fd *Finder) OptimisticLock(chain *paths.Chain) verdict.Reason {
	requiresVersion := func(e *ir.Effect) bool {
		return paths.IsWrite(e) && e.Op != catalog.Insert && e.Op != catalog.Delete && slices.ContainsFunc(ConditionColumns(e), heuristic.VersionColumn.Matches)
	}
	for _, at := range fd.footprintOf(chain.Path[0].Func).statements {
		if at.Node.HasEffect(requiresVersion) {
			return atCall(verdict.PossibleGuard, at.Node)
		}
	}
	return verdict.Reason{}
}

// CheckedWrite recognizes another write whose outcome is used and differs for the second
// of two concurrent deliveries, such as an update that requires the previous state. The
// handler is likely to stop if it changes no row.
func (fd *Finder) CheckedWrite(chain *paths.Chain) verdict.Reason {
	rollsBack := chain.Path[len(chain.Path)-1].Node.HasEffect(func(e *ir.Effect) bool { return fd.mayRollBack(chain, e) })
	return fd.precondition(chain, rollsBack, func(x Access) bool { return x.Op != ir.KeyGet && hasOtherOutcome(x) })
}

// MayRunInTransaction reports whether the callers of f are unknown, or one of them
// begins or ends a transaction.
func (fd *Finder) MayRunInTransaction(f *ir.Func) bool {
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

// isReleasedLock reports whether n only claims a key that f always deletes on return.
// That excludes a concurrent delivery, but not a later one.
func (fd *Finder) isReleasedLock(f *ir.Func, n *ir.Node) bool {
	if n == nil {
		return false
	}
	// A closure, or a helper that gets the error, may release only on failure.
	mayKeepKey := func(g *ir.Func) bool {
		return g.Parent != "" || slices.ContainsFunc(g.Params, func(q ir.Param) bool { return q.Type == "error" })
	}
	for release := range f.Calls() {
		if release.Kind != ir.NodeDefer || !release.SharesOrigin(n) || slices.ContainsFunc(fd.Callees(f, release), mayKeepKey) {
			continue
		}
		claims, deletes := fd.checks.Accesses(f, n), fd.checks.Accesses(f, release)
		if len(claims) != 1 || len(deletes) != 1 || !claims[0].SameStore(&deletes[0]) {
			continue
		}
		acquires := claims[0].External && claims[0].Op == ir.KeySetIfAbsent
		if acquires && (deletes[0].Op == ir.KeyDelete || deletes[0].Op == ir.KeyScript) {
			return true
		}
	}
	return false
}

// testsReleasedLock reports whether branch tests a call that satisfies isReleasedLock.
func (fd *Finder) testsReleasedLock(f *ir.Func, branch *ir.Predicate) bool {
	return slices.ContainsFunc(f.Blocks, func(b ir.Block) bool {
		return b.DataTest() == branch && slices.ContainsFunc(b.CallTests(), func(t ir.CallTest) bool { return fd.isReleasedLock(f, f.Nodes[t.Node]) })
	})
}
