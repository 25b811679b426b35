package guard

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/cfg"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/paths"
	"github.com/deliverylint/deliverylint/internal/sqltext"
	"github.com/deliverylint/deliverylint/internal/store"
	"github.com/deliverylint/deliverylint/internal/valueflow"
	"github.com/deliverylint/deliverylint/internal/verdict"
)

// DuplicateGuard describes the guard that makes a redelivery along the chain safe,
// or returns no reason if none is found. A guard is a branch on stored state that skips
// the effect, a claim of the delivery, or a call that rejects it. Callers of the
// handler are searched too. One guarding implementation of an interface suffices.
func (w *Finder) DuplicateGuard(way *paths.Chain) verdict.Reason {
	if way.Handler.Guarded {
		return verdict.DeclaredGuard.Reason()
	}
	q := duplicateQuery{normalizeTable(effectTable(way)), w.footprintOf(way.Path[0].Func)}
	for i := range way.Path {
		if why := w.duplicateGuardAt(way, i, q); why.IsValid() {
			return why
		}
	}
	return w.middlewareGuard(way, q)
}

// ConfirmDuplicateGuard returns a guard on the chain that is evident from the
// behavior of the code, or else suspected, which is the result of DuplicateGuard.
func (w *Finder) ConfirmDuplicateGuard(chain paths.Chain, suspected verdict.Reason) verdict.Reason {
	if suspected.IsSafe() {
		return suspected
	}
	// Memoized answers depend on the mode, so the search has its own Finder.
	if w.confirming == nil {
		w.confirming = NewFinder(w.prog)
		w.confirming.safeOnly = true
	}
	chain.Tracer = w.confirming.from
	return cmp.Or(w.confirming.DuplicateGuard(&chain), suspected)
}

// accepts reports whether the search for a duplicate guard ends at r.
func (w *Finder) accepts(r verdict.Reason) bool { return r.IsSafe() || r.IsValid() && !w.safeOnly }

// atCall returns a reason whose evidence is the call n.
func atCall(code verdict.Code, n *ir.Node) verdict.Reason { return code.With(n.Text).At(n.Pos.Start()) }

// duplicateQuery holds the parameters of a search for a duplicate guard.
type duplicateQuery struct {
	// table is the table of the effect, "" if it is not known.
	table string
	// changes is the handler's footprint. A lookup can only detect a redelivery if the
	// handler changes what it reads. Nil means that anything may change.
	changes *footprint
}

func effectTable(way *paths.Chain) string {
	for _, e := range way.Path[len(way.Path)-1].Node.Effects {
		if paths.IsWrite(&e) {
			return e.Table
		}
	}
	return ""
}

// normalizeTable lowercases a table name and removes underscores and a plural s.
func normalizeTable(s string) string {
	return strings.TrimSuffix(strings.ToLower(strings.ReplaceAll(s, "_", "")), "s")
}

// duplicateGuardAt searches frame i of the chain.
func (w *Finder) duplicateGuardAt(way *paths.Chain, i int, q duplicateQuery) verdict.Reason {
	l := way.Path[i]
	if why := heuristic.DedupeName.Find(l.Func.Name).Reason(verdict.DedupeName); w.accepts(why) {
		return why.At(l.Func.Pos.Start())
	}
	g := w.graph(l.Func)
	at := g.BlockOf(l.Node)
	upper := paths.Chain{Handler: way.Handler, Path: way.Path[:i+1], Tracer: way.Tracer}
	if fork := w.storedStateBranch(&upper, g, at, q.changes); fork != nil {
		code := verdict.StoredStateCheck
		if !upper.Sources(fork.From).Has(ir.FromStored) {
			code = verdict.PossibleGuard
		}
		if why := code.With("in " + l.Func.Name); w.accepts(why) {
			return why.At(fork.Pos.Start())
		}
	}
	if gate := w.checkBefore(l, g, q.changes); gate != nil {
		return atCall(verdict.StoredStateCheck, gate.Node)
	}
	if n := guardingDelete(g, at); n != nil {
		return atCall(verdict.Claimed, n)
	}
	for _, n := range l.Func.Nodes {
		if n == nil || n == l.Node || n.Kind > ir.NodeDefer || !g.OnSamePath(n, l.Node) {
			continue
		}
		if why := w.findClaim(l.Func, n, q.table, 5); why.IsValid() {
			return why
		}
		if !w.safeOnly && (q.changes == nil || q.changes.readsOwnWrites) && g.Before(n, l.Node) && w.mayReject(l.Func, n, q.changes, 4) {
			return atCall(verdict.PossibleGuard, n)
		}
	}
	return verdict.Reason{}
}

// storedStateBranch returns a branch on stored state that skips block at when a
// record is found, or nil.
func (w *Finder) storedStateBranch(way *paths.Chain, g *cfg.Graph, at int, changes *footprint) *ir.Branch {
	return g.SkippingBranch(at, func(f *ir.Branch) bool {
		s := way.Sources(f.From)
		return w.consultsStore(g.Func, f, s) && (changes == nil || !s.Has(ir.FromStored) || changes.readsOwnWrites && !changes.leavesUnchanged(way.Reads(f.From)))
	})
}

// checkBefore returns a duplicate check that skips the call l and looks up or
// claims a row that the handler writes, or nil.
func (w *Finder) checkBefore(l paths.Frame, g *cfg.Graph, changes *footprint) *Check {
	at := g.BlockOf(l.Node)
	for _, gate := range w.stores.In(l.Func) {
		if gate.Form == ir.TestsState || gate.Form == ir.TestsBool || gate.Node == l.Node || g.RequiredSide(gate.Block, at) != 1-gate.Skip {
			continue
		}
		if slices.ContainsFunc(slices.Concat(gate.Lookups, gate.Claims), changes.writes) {
			return &gate
		}
	}
	return nil
}

// guardingDelete returns a delete that must have affected a row for block at to
// run, or nil.
func guardingDelete(r *cfg.Graph, at int) *ir.Node {
	deletes := func(e *ir.Effect) bool { return e.Op == catalog.Delete }
	for i := range r.Func.Blocks {
		for _, test := range r.Func.Blocks[i].CallTests {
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
func (w *Finder) consultsStore(f *ir.Func, a *ir.Branch, s ir.Sources) bool {
	return s.Has(ir.FromStored) || a.Opaque && s.Has(ir.FromMessage|ir.FromUnknown) && !w.isPureCall(f, a.Call-1)
}

// isPureCall reports whether the call at node is resolved and neither reads nor
// changes a store.
func (w *Finder) isPureCall(f *ir.Func, node int) bool {
	if node < 0 || f.Nodes[node] == nil {
		return false
	}
	runs := w.from.Callees(f, f.Nodes[node])
	return len(runs) > 0 && !slices.ContainsFunc(runs, func(s string) bool { return !w.stores.IsEffectFreeFunc(s) || w.prog.Summary.Reach(s).Has(ir.Reads) })
}

// mayReject reports whether a callee of n creates an error depending on stored
// state that the handler changes.
func (w *Finder) mayReject(f *ir.Func, n *ir.Node, changes *footprint, depth int) bool {
	if depth == 0 || n.Entry != nil {
		return false
	}
	return slices.ContainsFunc(w.Callees(f, n), func(g *ir.Func) bool { return w.mayRejectIn(g, changes, depth) })
}

func (w *Finder) mayRejectIn(g *ir.Func, changes *footprint, depth int) bool {
	memo := w.refusing
	if changes != nil {
		memo = changes.rejecting
	}
	if got, ok := memo[g.Symbol]; ok {
		return got
	}
	memo[g.Symbol] = false
	if w.stores.IsEffectFreeFunc(g.Symbol) {
		return false // it decodes, or looks whether what it is given is well-formed
	}
	memo[g.Symbol] = slices.ContainsFunc(w.rejectionReads(g), func(reads []valueflow.Read) bool { return !changes.leavesUnchanged(reads) }) ||
		slices.ContainsFunc(g.Nodes, func(n *ir.Node) bool {
			return n != nil && n.Kind == ir.NodeCall && n.ErrResult && w.mayReject(g, n, changes, depth-1)
		})
	return memo[g.Symbol]
}

// rejectionReads returns the store reads behind each branch on which g creates an
// error.
func (w *Finder) rejectionReads(g *ir.Func) [][]valueflow.Read {
	got, ok := w.asking[g.Symbol]
	if !ok {
		failsOnBranch(g, func(f *ir.Branch) bool {
			if s := w.from.Of(g, f.From); w.consultsStore(g, f, s) && !isExpiryCheck(f, s) {
				got = append(got, w.from.ReadsOf(g, f.From))
			}
			return false
		})
		w.asking[g.Symbol] = got
	}
	return got
}

// isExpiryCheck reports whether a compares a value with the clock, which does not
// distinguish a redelivery.
func isExpiryCheck(a *ir.Branch, s ir.Sources) bool {
	return a.ComparesTimes && s.Has(ir.FromNondeterministic)
}

// failsOnBranch reports whether g creates an error on the found side of a branch
// that satisfies asks.
func failsOnBranch(g *ir.Func, asks func(*ir.Branch) bool) bool {
	onlyFails := len(g.Results) == 1 && g.ErrResult == 0 && !slices.ContainsFunc(g.Nodes, func(n *ir.Node) bool { return n != nil && len(n.Effects) > 0 })
	for i := range g.Blocks {
		b := &g.Blocks[i]
		if b.Branch == nil || len(b.Succs) != 2 {
			continue
		}
		for side, to := range b.Succs {
			if cfg.MayBeFoundSide(b.Branch, side) && (cfg.ReturnsNewError(g, to) || onlyFails && cfg.MayReturnNewError(g, to) && !cfg.MayReturnNewError(g, b.Succs[1-side])) && asks(b.Branch) {
				return true
			}
		}
	}
	return false
}

// findClaim describes how n or its callees record or claim the delivery, or returns
// no reason.
func (w *Finder) findClaim(f *ir.Func, n *ir.Node, table string, depth int) verdict.Reason {
	if why := heuristic.DedupeName.Find(n.Text, n.Static).Reason(verdict.DedupeName); w.accepts(why) {
		return why.At(n.Pos.Start())
	}
	for i := range n.Effects {
		if why := w.claim(f, &n.Effects[i], table); w.accepts(why) {
			return why.At(n.Pos.Start())
		}
	}
	if depth == 0 || n.Entry != nil && len(n.Effects) == 0 {
		return verdict.Reason{}
	}
	for _, g := range w.Callees(f, n) {
		if why := w.findClaimIn(g, table, depth-1); why.IsValid() {
			return why
		}
	}
	return verdict.Reason{}
}

func (w *Finder) findClaimIn(g *ir.Func, table string, depth int) verdict.Reason {
	key := g.Symbol + "#" + table
	if got, ok := w.claims[key]; ok {
		return got
	}
	w.claims[key] = verdict.Reason{}
	for _, n := range g.Nodes {
		if n == nil || n.Kind > ir.NodeDefer {
			continue
		}
		if why := w.findClaim(g, n, table, depth); why.IsValid() {
			w.claims[key] = why
			break
		}
	}
	return w.claims[key]
}

// claim returns a reason if e fails or has no effect on a redelivery, or deletes
// the rows of table that the handler inserts again.
func (w *Finder) claim(f *ir.Func, e *ir.Effect, table string) verdict.Reason {
	if e.Kind == catalog.Dedupe {
		return verdict.Claimed.Reason()
	}
	if e.Kind != catalog.Write {
		return verdict.Reason{}
	}
	if why := heuristic.DedupeName.Find(e.Table).Reason(verdict.DedupeName); w.accepts(why) && e.Op != catalog.Delete {
		return why
	}
	switch same := normalizeTable(e.Table) == table && table != ""; {
	case e.Op == catalog.Delete && same,
		e.Op == catalog.Conditional && !same && (e.Statement == nil || store.IsSelfGuarding(e)),
		e.Op == catalog.Upsert && !same && e.Statement != nil && e.Statement.Conflict == sqltext.ConflictNothing:
		return verdict.Claimed.With(e.Table)
	case e.Op == catalog.Insert:
		return w.prog.Store.UniqueViolation(e, anyCaller{w.from, f})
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
func (w *Finder) middlewareGuard(way *paths.Chain, q duplicateQuery) verdict.Reason {
	return w.searchCallers(way, func(upper *paths.Chain) verdict.Reason { return w.duplicateGuardAt(upper, 0, q) })
}

// GuardedByCallers reports whether any function between a handler and f may contain
// a duplicate guard, for any table.
func (w *Finder) GuardedByCallers(f *ir.Func) bool {
	q := duplicateQuery{}
	top := &paths.Chain{Path: []paths.Frame{{Func: f}}, Tracer: w.from}
	return w.searchCallers(top, func(upper *paths.Chain) verdict.Reason {
		if heuristic.DedupeName.Matches(upper.Path[0].Node.Text) {
			return verdict.Reason{}
		}
		return w.duplicateGuardAt(upper, 0, q)
	}).IsValid()
}

// searchCallers applies ask to the transitive callers of the chain's first
// function, nearest first, and returns the first non-empty result.
func (w *Finder) searchCallers(way *paths.Chain, ask func(upper *paths.Chain) verdict.Reason) verdict.Reason {
	seen := map[string]bool{}
	work := []*ir.Func{way.Path[0].Func}
	for len(work) > 0 && len(seen) < 40 {
		f := work[0]
		work = work[1:]
		if seen[f.Symbol] {
			continue
		}
		seen[f.Symbol] = true
		for _, c := range w.HandlerCallers(f) {
			if why := ask(&paths.Chain{Handler: way.Handler, Path: []paths.Frame{c}, Tracer: way.Tracer}); why.IsValid() {
				return why
			}
			work = append(work, c.Func)
		}
	}
	return verdict.Reason{}
}
