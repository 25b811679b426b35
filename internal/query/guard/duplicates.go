package guard

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// DuplicateGuard describes the guard that makes a redelivery along the chain safe,
// or returns no reason if none is found. A guard is a branch on stored state that skips
// the effect, a claim of the delivery, or a call that rejects it. Callers of the
// handler are searched too. One guarding implementation of an interface suffices.
func (fd *Finder) DuplicateGuard(chain *paths.Chain) verdict.Reason {
	if chain.Handler.Guarded {
		return verdict.DeclaredGuard.Reason()
	}
	if why := AtomicClaim(chain.Path); why.IsValid() && !fd.bypassesUnit(chain.Path) {
		return why
	}
	q := duplicateQuery{changes: fd.footprintOf(chain.Path[0].Func)}
	for _, e := range chain.Path[len(chain.Path)-1].Node.Effects {
		if paths.IsWrite(&e) {
			q.table, q.autocommit = normalizeTable(e.Table), !fd.mayRollBack(chain, &e)
			q.condition, _ = store.Conditions(&e)
			break
		}
	}
	if fd.safeOnly {
		q.atomic = !q.autocommit && fd.inTransaction(chain)
		q.locked = q.atomic && fd.holdsLock(chain)
	}
	for _, c := range q.condition {
		// Another statement of the handler may leave the state that the write requires.
		if !fd.safeOnly && (c.From == sqltext.FromLiteral || c.From == sqltext.FromNull) && q.changes.mayChange(valueflow.Read{Table: q.table, Field: c.Name}) && !q.changes.accumulates(c.Name) {
			return verdict.PossibleGuard.With("the condition on " + c.Name)
		}
	}
	if n := chain.Path[len(chain.Path)-1].Node; !fd.safeOnly && len(n.Effects) > 1 && n.HasEffect(returnsClaim) {
		return verdict.PossibleGuard.With("a claim in the same statement")
	}
	for i := range chain.Path {
		if why := fd.duplicateGuardAt(chain, i, q); why.IsValid() {
			return why
		}
	}
	return fd.middlewareGuard(chain, q)
}

// returnsClaim reports whether e returns a row only for the first delivery. The other parts
// of a WITH query can depend on that row.
func returnsClaim(e *ir.Effect) bool {
	return e.Statement != nil && e.Statement.Returning && (IsClaimingInsert(e) || e.Op == catalog.Delete || store.IsSelfGuarding(e))
}

// ConfirmDuplicateGuard returns a guard on the chain that is evident from the behavior
// of the code and atomic with the write, or else the given reason.
func (fd *Finder) ConfirmDuplicateGuard(chain paths.Chain, suspected verdict.Reason) verdict.Reason {
	if suspected.IsSafe() {
		return suspected
	}
	return cmp.Or(fd.confirmer().DuplicateGuard(&chain), suspected)
}

// AtomicDuplicateGuard is like DuplicateGuard, but its result is safe only if the guard
// also holds after a crash and between concurrent deliveries.
func (fd *Finder) AtomicDuplicateGuard(chain *paths.Chain) verdict.Reason {
	why := fd.DuplicateGuard(chain)
	if !why.IsValid() {
		return fd.indirectGuard(chain)
	}
	if why.IsSafe() {
		why.Code = verdict.UnlockedGuard
	}
	return fd.ConfirmDuplicateGuard(*chain, why)
}

// confirmer returns the Finder for searches that cannot lead to a finding. It is
// separate because memoized answers depend on the mode.
func (fd *Finder) confirmer() *Finder {
	if fd.confirming == nil {
		fd.confirming = NewFinder(fd.prog)
		fd.confirming.safeOnly = true
	}
	return fd.confirming
}

// accepts reports whether the search for a duplicate guard ends at r.
func (fd *Finder) accepts(r verdict.Reason) bool { return r.IsSafe() || r.IsValid() && !fd.safeOnly }

// duplicateQuery holds the parameters of a search for a duplicate guard.
type duplicateQuery struct {
	// table is the table of the effect, "" if it is not known.
	table string
	// changes is the handler's footprint. A lookup can only detect a redelivery if the
	// handler changes what it reads. Nil means that anything may change.
	changes *footprint
	// autocommit reports whether the write is known to run outside a transaction.
	autocommit bool
	// condition holds the comparisons of the write itself.
	condition []sqltext.Column
	// atomic reports whether the write runs in a transaction, and locked whether that also
	// holds a lock. They are set only in a search for a safe guard.
	atomic, locked bool
}

// duplicateGuardAt searches frame i of the chain.
func (fd *Finder) duplicateGuardAt(chain *paths.Chain, i int, q duplicateQuery) verdict.Reason {
	l := chain.Path[i]
	if IsDeclaredDedupe(l.Node) {
		return atCall(verdict.DeclaredGuard, l.Node)
	}
	if why := heuristic.DedupeName.Find(l.Func.Name).Reason(verdict.DedupeName); fd.accepts(why) {
		return why.At(l.Func.Pos.Start())
	}
	g := fd.graph(l.Func)
	at := g.BlockOf(l.Node)
	upper := paths.Chain{Handler: chain.Handler, Path: chain.Path[:i+1], Tracer: fd.conditions}
	if branch := fd.storedStateBranch(&upper, g, at, q.changes); branch != nil && (q.locked || !fd.safeOnly) {
		code := verdict.StoredStateCheck
		reads := upper.Reads(branch.From)
		if !upper.Sources(branch.From).Has(ir.FromStored) || q.changes != nil && len(reads) > 0 && !slices.ContainsFunc(reads, q.changes.assigns) {
			code = verdict.PossibleGuard
		}
		if why := code.With("in " + l.Func.Name); fd.accepts(why) {
			return why.At(branch.Pos.Start())
		}
	}
	bypasses := func(guard *ir.Node) bool { return g.Before(guard, l.Node) && !g.Dominates(g.BlockOf(guard), at) }
	hasStableKey := func(x Access) bool { return x.Effect == nil || !fd.hasNoStableOperand(x.Func, x.Effect) }
	findsOwnRow := func(c *Check) bool {
		return c.Form != ir.TestsState && c.Form != ir.TestsBool && slices.ContainsFunc(slices.Concat(c.Lookups, c.Claims), q.changes.writes)
	}
	if check := fd.CheckBefore(l, findsOwnRow); check != nil && (!fd.safeOnly || !bypasses(check.Node) &&
		(q.locked || q.atomic && slices.ContainsFunc(check.Claims, hasStableKey) && fd.beginsBefore(&upper, check.Node))) {
		return atCall(verdict.StoredStateCheck, check.Node)
	}
	setsKey := func(c *Check) bool { return c.Keyed && len(c.Claims) > 0 && c.Claims[0].Op == ir.KeySet }
	if check := fd.CheckBefore(l, setsKey); check != nil && !fd.safeOnly { // checkthenact assesses it
		return atCall(verdict.PossibleGuard, check.Node)
	}
	if n := guardingDelete(g, at); n != nil && (q.atomic || !fd.safeOnly) {
		return atCall(verdict.Claimed, n)
	}
	for _, n := range l.Func.Nodes {
		if n == nil || n == l.Node || n.Kind > ir.NodeDefer || !g.OnSamePath(n, l.Node) {
			continue
		}
		if fd.createsMissingRow(g, n, l.Node) || fd.isReleasedLock(l.Func, n) {
			continue
		}
		// A later claim only helps by rolling the write back.
		tooLate := q.autocommit && !g.Before(n, l.Node)
		switch why := fd.findClaim(l.Func, n, q.table); {
		case !why.IsValid(), tooLate && why.Code != verdict.DedupeName:
		case q.autocommit && why.Code == verdict.UniqueKey && n.ErrIgnored && (n.ResultsIgnored || !n.BoolResult && !n.DataResult):
		case !fd.safeOnly, why.Code == verdict.DeclaredGuard, q.atomic && !bypasses(n) && fd.beginsBefore(&upper, n):
			return why
		}
		if !fd.safeOnly && (q.changes == nil || q.changes.readsOwnWrites) && g.Before(n, l.Node) && fd.mayReject(l.Func, n, q.changes) {
			return atCall(verdict.PossibleGuard, n)
		}
	}
	return verdict.Reason{}
}

// createsMissingRow reports whether n inserts a row only if a lookup finds none, while
// the call next, which may be nil, runs either way. A redelivery skips such an insert
// instead of failing on it.
func (fd *Finder) createsMissingRow(g *cfg.Graph, n, next *ir.Node) bool {
	if !summary.CallReaches(fd.prog.Summary, n, ir.Writes) {
		return false
	}
	return slices.ContainsFunc(g.Func.Nodes, func(lookup *ir.Node) bool {
		return lookup != nil && lookup != n && lookup.Kind == ir.NodeCall && summary.CallReaches(fd.prog.Summary, lookup, ir.Reads) &&
			skipsIfFound(g, lookup, n) && (next == nil || !skipsIfFound(g, lookup, next)) &&
			!slices.ContainsFunc(fd.checks.Accesses(g.Func, n), func(a Access) bool { return !a.Inserts() || !fd.looksUpRow(g.Func, lookup, a.Effect) })
	})
}

// storedStateBranch returns a branch on stored state that skips block at when a
// record is found, or nil.
func (fd *Finder) storedStateBranch(chain *paths.Chain, g *cfg.Graph, at int, changes *footprint) *ir.Predicate {
	return g.SkippingBranch(at, func(f *ir.Predicate) bool {
		s := chain.Sources(f.From)
		return fd.consultsStore(g.Func, f, s) && !fd.testsReleasedLock(g.Func, f) && !changes.stillPasses(g, at, f, chain.Reads(f.From)) &&
			(changes == nil || !s.Has(ir.FromStored) || changes.readsOwnWrites && !changes.cannotDetectRepeat(chain.Reads(f.From), isBound(f)))
	})
}

// isBound reports whether b may compare amounts, rather than test equality or existence.
func isBound(b *ir.Predicate) bool { return b.Found == ir.SideEither && b.Op != "==" && b.Op != "!=" }

// CheckBefore returns a duplicate check that satisfies match and skips the call l,
// or nil.
func (fd *Finder) CheckBefore(l paths.Frame, match func(*Check) bool) *Check {
	for _, check := range fd.checks.In(l.Func) {
		if check.Node != l.Node && fd.Guards(&check, l.Node) && match(&check) {
			return &check
		}
	}
	return nil
}

// StopsDuplicate reports whether the write e of call n fails for a duplicate, or
// reports that it changed nothing.
func (fd *Finder) StopsDuplicate(f *ir.Func, n *ir.Node, e *ir.Effect) bool {
	return fd.claim(f, n, e, "").IsSafe() || IsStateTransition(e) && !n.ResultsIgnored
}

// guardingDelete returns a delete that must have affected a row for block at to
// run, or nil.
func guardingDelete(r *cfg.Graph, at int) *ir.Node {
	deletes := func(e *ir.Effect) bool { return e.Op == catalog.Delete }
	for i := range r.Func.Blocks {
		for _, test := range r.Func.Blocks[i].CallTests() {
			n := r.Func.Nodes[test.Node]
			if n != nil && test.Kind == ir.TestsPresence && n.HasEffect(deletes) && r.RequiredSide(i, at) == ir.Btoi(!test.OnTrue) {
				return n
			}
		}
	}
	return nil
}

// consultsStore reports whether condition a depends on stored state or on a lookup
// of the message in a map or call.
func (fd *Finder) consultsStore(f *ir.Func, a *ir.Predicate, s ir.Sources) bool {
	return s.Has(ir.FromStored) || a.Opaque && s.Has(ir.FromMessage|ir.FromUnknown) && !fd.isPureCall(f, a.Call-1) && !fd.computesOnMessage(f, a)
}

// computesOnMessage reports whether a tests the result of a library function that has no
// store to consult: a signature check, or a function of a value from the message.
// A duplicate gets the same result.
func (fd *Finder) computesOnMessage(f *ir.Func, a *ir.Predicate) bool {
	return slices.ContainsFunc(f.Blocks, func(b ir.Block) bool {
		if b.DataTest() != a || len(b.Nodes) == 0 || slices.ContainsFunc(b.CallTests(), func(t ir.CallTest) bool { return len(fd.checks.Accesses(f, f.Nodes[t.Node])) > 0 }) {
			return false
		}
		n := f.Nodes[b.Nodes[len(b.Nodes)-1]]
		if n == nil || n.Static == "" || n.Entry != nil || fd.prog.IR.Funcs[n.Static] != nil {
			return false
		}
		return strings.HasPrefix(n.Static, "crypto/") || len(n.ArgLineage) > 0 && fd.tracer.Of(f, n.ArgLineage[0]).Has(ir.FromMessage) && n.Args[0] != nil && n.Args[0].Type != "Context"
	})
}

// isPureCall reports whether the call at node is resolved and neither reads nor
// changes a store.
func (fd *Finder) isPureCall(f *ir.Func, node int) bool {
	if node < 0 || f.Nodes[node] == nil {
		return false
	}
	callees := fd.tracer.Callees(f, f.Nodes[node])
	return len(callees) > 0 && !slices.ContainsFunc(callees, func(s string) bool { return !fd.checks.IsEffectFreeFunc(s) || fd.prog.Summary.Reach(s).Has(ir.Reads) })
}

// mayReject reports whether a callee of n creates an error depending on stored
// state that the handler changes.
func (fd *Finder) mayReject(f *ir.Func, n *ir.Node, changes *footprint) bool {
	if n.Entry != nil {
		return false
	}
	return slices.ContainsFunc(fd.Callees(f, n), func(g *ir.Func) bool { return fd.mayRejectIn(g, changes) })
}

func (fd *Finder) mayRejectIn(g *ir.Func, changes *footprint) bool {
	search := &fd.rejecting
	if changes != nil {
		search = &changes.rejecting
	}
	return search.Visit(g, func() bool {
		if fd.checks.IsEffectFreeFunc(g.Symbol) { // it may only decode or validate its input
			return slices.ContainsFunc(slices.Concat(fd.rejectionReads(g)...), changes.setsConstant)
		}
		return slices.ContainsFunc(fd.rejectionReads(g), func(reads []valueflow.Read) bool { return !changes.cannotDetectRepeat(reads, true) }) ||
			slices.ContainsFunc(g.Nodes, func(n *ir.Node) bool {
				return n != nil && n.Kind == ir.NodeCall && n.ErrResult && fd.mayReject(g, n, changes)
			})
	})
}

// rejectionReads returns the store reads behind each branch on which g creates an
// error.
func (fd *Finder) rejectionReads(g *ir.Func) [][]valueflow.Read {
	got, ok := fd.rejections[g.Symbol]
	if !ok {
		failsOnBranch(g, func(f *ir.Predicate) bool {
			if s := fd.tracer.Of(g, f.From); fd.consultsStore(g, f, s) && !isExpiryCheck(f, s) {
				got = append(got, fd.tracer.ReadsOf(g, f.From))
			}
			return false
		})
		fd.rejections[g.Symbol] = got
	}
	return got
}

// isExpiryCheck reports whether a compares a value with the clock, which does not
// distinguish a redelivery.
func isExpiryCheck(a *ir.Predicate, s ir.Sources) bool {
	return a.ComparesTimes && s.Has(ir.FromNondeterministic)
}

// failsOnBranch reports whether g creates an error on the found side of a branch
// that satisfies match.
func failsOnBranch(g *ir.Func, match func(*ir.Predicate) bool) bool {
	onlyFails := len(g.Results) == 1 && g.ErrResult == 0 && !slices.ContainsFunc(g.Nodes, func(n *ir.Node) bool { return n != nil && len(n.Effects) > 0 })
	for i := range g.Blocks {
		b := &g.Blocks[i]
		if b.DataTest() == nil || len(b.Succs) != 2 {
			continue
		}
		for side, to := range b.Succs {
			if cfg.MayBeFoundSide(b.DataTest(), side) && (cfg.ReturnsNewError(g, to) || onlyFails && cfg.MayReturnNewError(g, to) && !cfg.MayReturnNewError(g, b.Succs[1-side])) && match(b.DataTest()) {
				return true
			}
		}
	}
	return false
}

// findClaim describes how n or its callees record or claim the delivery, or returns
// no reason.
func (fd *Finder) findClaim(f *ir.Func, n *ir.Node, table string) verdict.Reason {
	if AtomicClaim([]paths.Frame{{Func: f, Node: n}}).IsValid() {
		return verdict.Reason{} // it guards only its callback
	}
	if slices.ContainsFunc(f.RetryOptions, func(o ir.RetryOption) bool { return o.Pos == n.Pos && !o.ByName }) {
		return verdict.Reason{} // an idempotency key protects only its own request
	}
	if IsDeclaredDedupe(n) {
		return atCall(verdict.DeclaredGuard, n)
	}
	if why := heuristic.DedupeName.Find(n.Text, n.Static).Reason(verdict.DedupeName); fd.accepts(why) && !fd.onlyQueries(f, n) {
		return why.At(n.Pos.Start())
	}
	for _, e := range EffectsOf(n) {
		if why := fd.claim(f, n, &e, table); fd.accepts(why) {
			return why.At(n.Pos.Start())
		}
	}
	if n.Entry != nil && len(n.Effects) == 0 {
		return verdict.Reason{}
	}
	if !fd.safeOnly && fd.passesClaim(f, n, table) {
		return atCall(verdict.PossibleGuard, n)
	}
	for _, g := range fd.Callees(f, n) {
		if why := fd.findClaimIn(g, table); why.IsValid() {
			return why
		}
	}
	return verdict.Reason{}
}

// passesClaim reports whether n passes the text of a claiming statement to a helper. What
// the helper does with the row count is not known.
func (fd *Finder) passesClaim(f *ir.Func, n *ir.Node, table string) bool {
	return len(n.Effects) == 0 && slices.ContainsFunc(n.Args, func(v *ir.Value) bool {
		if v == nil || v.Kind != ir.ValueSQL {
			return false
		}
		effects := classify.EffectsOfSQL(n, &ir.Effect{Data: ir.Operands{Params: n.SQLArgs()}}, v.Name)
		return slices.ContainsFunc(effects, func(e ir.Effect) bool { return fd.claim(f, n, &e, table).IsSafe() })
	})
}

// onlyQueries reports whether n reads tables and accesses no other store. Whatever its
// name, such a call guards only what a branch on its result skips.
func (fd *Finder) onlyQueries(f *ir.Func, n *ir.Node) bool {
	accesses := fd.checks.Accesses(f, n)
	return len(accesses) > 0 && !slices.ContainsFunc(accesses, func(x Access) bool { return x.External || x.Op != ir.KeyGet })
}

type claimQuery struct {
	f     *ir.Func
	table string
}

func (fd *Finder) findClaimIn(g *ir.Func, table string) verdict.Reason {
	return fd.claims.Visit(claimQuery{g, table}, func() (why verdict.Reason) {
		returnsRow := len(g.Results) > 1 && g.BoolResult < 0
		for _, n := range g.Nodes {
			if n != nil && n.Kind <= ir.NodeDefer && !why.IsValid() && !(returnsRow && fd.createsMissingRow(fd.graph(g), n, nil)) {
				why = fd.findClaim(g, n, table)
			}
		}
		return why
	})
}

// claim returns a reason if e fails or has no effect on a redelivery, or deletes
// the rows of table that the handler inserts again.
func (fd *Finder) claim(f *ir.Func, n *ir.Node, e *ir.Effect, table string) verdict.Reason {
	if e.Kind == catalog.Dedupe && n.Entry != nil && n.Entry.Library == "" {
		return verdict.DeclaredGuard.Reason()
	}
	if e.Kind == catalog.Dedupe && (n.KeyAccess == nil || !fd.safeOnly) { // no transaction covers a key-value store
		return verdict.Claimed.Reason()
	}
	if e.Kind == catalog.Ack && e.Class == catalog.Tx {
		// The job completes with the effect, but a rescued copy may still be running.
		return verdict.PossibleGuard.With(n.Text)
	}
	if e.Kind != catalog.Write {
		return verdict.Reason{}
	}
	if e.Op != catalog.Delete && slices.ContainsFunc(e.TableNames(), fd.prog.IR.Catalog.InboxTable) {
		return verdict.DeclaredGuard.With(e.Table)
	}
	if why := heuristic.DedupeName.Find(e.Table).Reason(verdict.DedupeName); fd.accepts(why) && e.Op != catalog.Delete {
		return why
	}
	switch same := normalizeTable(e.Table) == table && table != ""; {
	case IsClaimingInsert(e) && (same || n.ResultsIgnored):
		if !same && InsertsOnlyKeys(e) { // checkthenact reports the ignored result
			return verdict.PossibleGuard.With(e.Table)
		}
	case fd.safeOnly && IsClaimingInsert(e) && (fd.onlyLogsResult(f, n) || fd.hasNoStableOperand(f, e)):
	case e.Op == catalog.Delete && same,
		e.Op == catalog.Conditional && !same && (e.Statement == nil || store.IsSelfGuarding(e)),
		IsClaimingInsert(e):
		return verdict.Claimed.With(e.Table)
	case e.Op == catalog.Insert:
		return fd.prog.Store.UniqueViolation(e, anyCaller{fd.tracer, f})
	}
	return verdict.Reason{}
}

// anyCaller traces values of a function across all of its callers.
type anyCaller struct {
	from *valueflow.Tracer
	f    *ir.Func
}

func (a anyCaller) Sources(o *ir.Lineage) ir.Sources { return a.from.Of(a.f, o) }

func (a anyCaller) Sums(*ir.Lineage) []ir.Delta { return nil }

// middlewareGuard searches the callers of the chain's handler.
func (fd *Finder) middlewareGuard(chain *paths.Chain, q duplicateQuery) verdict.Reason {
	return fd.searchCallers(chain, func(upper *paths.Chain) verdict.Reason { return fd.duplicateGuardAt(upper, 0, q) })
}

// GuardedByCallers reports whether any function between a handler and f may contain
// a duplicate guard, for any table.
func (fd *Finder) GuardedByCallers(f *ir.Func) bool {
	q := duplicateQuery{}
	top := &paths.Chain{Path: []paths.Frame{{Func: f}}, Tracer: fd.tracer}
	return fd.searchCallers(top, func(upper *paths.Chain) verdict.Reason {
		if heuristic.DedupeName.Matches(upper.Path[0].Node.Text) {
			return verdict.Reason{}
		}
		return fd.duplicateGuardAt(upper, 0, q)
	}).IsValid()
}
