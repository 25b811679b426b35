package guard

import (
	"fmt"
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
)

// Guarded says what on a way makes a second delivery harmless, "" for nothing that
// is seen: a branch on stored state that leaves before the effect, a claim or
// record of the delivery beside it, a function that refuses. It also looks at what
// calls the handler. Where one of several implementations guards, the way counts as
// guarded.
func (w *Finder) Guarded(way *paths.Way) string {
	if way.Handler.Guarded {
		return guardedAbove
	}
	q := question{plainTable(effectTable(way)), w.changes(way.Path[0].Func)}
	for i := range way.Path {
		if why := w.guardedAt(way, i, q); why != "" {
			return why
		}
	}
	return w.wrapped(way, q)
}

const guardedAbove = "a comment says that what calls it guards"

// question is what is asked of each function on a way.
type question struct {
	// table is the table of the effect, "" if it is not known.
	table string
	// changes is what the handler writes: what it asks of the store has another answer the
	// second time only if that is in it. nil for anything.
	changes *tables
}

func effectTable(way *paths.Way) string {
	for _, e := range way.Path[len(way.Path)-1].Node.Effects {
		if paths.IsWrite(&e) {
			return e.Table
		}
	}
	return ""
}

func plainTable(s string) string {
	return strings.TrimSuffix(strings.ToLower(strings.ReplaceAll(s, "_", "")), "s")
}

// guardedAt looks at one function of the way.
func (w *Finder) guardedAt(way *paths.Way, i int, q question) string {
	l := way.Path[i]
	if heuristic.NamesDedupe(l.Func.Name) {
		return "by its name " + l.Func.Name + " dedupes"
	}
	g := cfg.NewReaching(l.Func)
	at := g.BlockOf(l.Node)
	upper := paths.Way{Handler: way.Handler, Path: way.Path[:i+1], From: way.From}
	if fork := w.asked(&upper, g, at, q.changes); fork != nil {
		return fmt.Sprintf("the branch at line %d of %s asks what is stored and leaves before it", fork.Pos.Line, l.Func.Name)
	}
	if gate := w.gated(l, g, q.changes); gate != nil {
		return gate.Node.Text + " finds what the first delivery has stored"
	}
	if n := deletes(g, at); n != nil {
		return n.Text + " finds nothing to delete the second time"
	}
	for _, n := range l.Func.Nodes {
		if n == nil || n == l.Node || n.Kind > ir.NodeDefer || !g.Together(n, l.Node) {
			continue
		}
		if why := w.dedupes(l.Func, n, q.table, 5); why != "" {
			return why
		}
		if (q.changes == nil || q.changes.both) && g.Before(n, l.Node) && w.refuses(l.Func, n, q.changes, 4) {
			return n.Text + " may refuse it"
		}
	}
	return ""
}

// asked: a branch on stored state, or on what some call says of it, leaves before
// the block, on the side on which what was asked for is there.
func (w *Finder) asked(way *paths.Way, g *cfg.Reaching, at int, changes *tables) *ir.Fork {
	return g.Leaves(at, func(f *ir.Fork) bool {
		s := way.Sources(f.From)
		return w.knows(g.F, f, s) && (changes == nil || !s.Has(ir.FromStored) || changes.both && !changes.steady(way.Reads(f.From)))
	})
}

// gated: a call before the node looks for a row that the handler writes, or is the first to
// change one, and the function leaves where it was there or is changed already.
func (w *Finder) gated(l paths.Level, g *cfg.Reaching, changes *tables) *Gate {
	at := g.BlockOf(l.Node)
	for _, gate := range w.stores.Gates(l.Func) {
		if gate.Form == ir.AsksState || gate.Form == ir.AsksTruth || gate.Node == l.Node || g.IsHead(gate.Block, at) || g.LeadsTo(gate.Block, gate.Skip, at) || !g.LeadsTo(gate.Block, 1-gate.Skip, at) {
			continue
		}
		if slices.ContainsFunc(slices.Concat(gate.Lookups, gate.Claims), changes.writes) {
			return &gate
		}
	}
	return nil
}

// deletes is a call that deletes rows, where a function leaves before a block if there were none.
func deletes(r *cfg.Reaching, at int) *ir.Node {
	for c := range r.F.Blocks {
		b := &r.F.Blocks[c]
		if len(b.Succs) != 2 || r.IsHead(c, at) {
			continue
		}
		for _, a := range b.Asks {
			n, some := r.F.Nodes[a.Node], 1
			if a.Yes {
				some = 0
			}
			if n != nil && a.Form == ir.AsksThere && n.Does(func(e *ir.Effect) bool { return e.Op == catalog.Delete }) && r.LeadsTo(c, some, at) && !r.LeadsTo(c, 1-some, at) {
				return n
			}
		}
	}
	return nil
}

// knows: the answer comes from a store, or from a call or map that the message was
// looked up in.
func (w *Finder) knows(f *ir.Func, a *ir.Fork, s ir.Sources) bool {
	return s.Has(ir.FromStored) || a.Looked && s.Has(ir.FromMessage|ir.FromElsewhere) && !w.computes(f, a.Call-1)
}

// computes: all that a call runs is known, and makes its answer from what it is given.
func (w *Finder) computes(f *ir.Func, node int) bool {
	if node < 0 || f.Nodes[node] == nil {
		return false
	}
	runs := w.from.Runs(f, f.Nodes[node])
	return len(runs) > 0 && !slices.ContainsFunc(runs, func(s string) bool { return !w.stores.IdleFunc(s) || w.prog.Summary.Reach(s).Has(ir.Reads) })
}

// refuses: a function returns an error of its own on a branch on stored state that a handler
// changes.
func (w *Finder) refuses(f *ir.Func, n *ir.Node, changes *tables, depth int) bool {
	if depth == 0 || n.Entry != nil {
		return false
	}
	return slices.ContainsFunc(w.Below(f, n), func(g *ir.Func) bool { return w.refusesIn(g, changes, depth) })
}

func (w *Finder) refusesIn(g *ir.Func, changes *tables, depth int) bool {
	memo := w.refusing
	if changes != nil {
		memo = changes.refusing
	}
	if got, ok := memo[g.Symbol]; ok {
		return got
	}
	memo[g.Symbol] = false
	if w.stores.IdleFunc(g.Symbol) {
		return false // it decodes, or looks whether what it is given is well-formed
	}
	memo[g.Symbol] = slices.ContainsFunc(w.refusals(g), func(reads []valueflow.Read) bool { return !changes.steady(reads) }) ||
		slices.ContainsFunc(g.Nodes, func(n *ir.Node) bool {
			return n != nil && n.Kind == ir.NodeCall && n.ErrResult && w.refuses(g, n, changes, depth-1)
		})
	return memo[g.Symbol]
}

// refusals are what the branches ask on which a function fails by itself.
func (w *Finder) refusals(g *ir.Func) [][]valueflow.Read {
	got, ok := w.asking[g.Symbol]
	if !ok {
		failsWhere(g, func(f *ir.Fork) bool {
			if s := w.from.Of(g, f.From); w.knows(g, f, s) && !expires(f, s) {
				got = append(got, w.from.ReadsOf(g, f.From))
			}
			return false
		})
		w.asking[g.Symbol] = got
	}
	return got
}

// expires: what is asked is whether something stored is too old by the clock,
// which is the same for the first delivery and the second.
func expires(a *ir.Fork, s ir.Sources) bool { return a.Ordered && s.Has(ir.FromFresh) }

// failsWhere reports whether a function fails by itself on a branch that is asked for, on the
// side on which something was found.
func failsWhere(g *ir.Func, asks func(*ir.Fork) bool) bool {
	onlyFails := len(g.Results) == 1 && g.ErrResult == 0 && !slices.ContainsFunc(g.Nodes, func(n *ir.Node) bool { return n != nil && len(n.Effects) > 0 })
	for i := range g.Blocks {
		b := &g.Blocks[i]
		if b.Fork == nil || len(b.Succs) != 2 {
			continue
		}
		for side, to := range b.Succs {
			if (b.Fork.Found == ir.SideEither || int(b.Fork.Found)-1 == side) && (failsAt(g, to) || onlyFails && mayFail(g, to) && !mayFail(g, b.Succs[1-side])) && asks(b.Fork) {
				return true
			}
		}
	}
	return false
}

// mayFail: a path from the block returns an error that is made in the function.
func mayFail(f *ir.Func, from int) bool {
	for i := range cfg.Ahead(f, from, nil) {
		for _, id := range f.Blocks[i].Nodes {
			if n := f.Nodes[id]; n != nil && n.Kind == ir.NodeReturn && n.Err.Const == ir.Yes {
				return true
			}
		}
	}
	return false
}

// failsAt: the block returns an error that is made there, or a no.
func failsAt(f *ir.Func, block int) bool {
	for range 4 {
		b := &f.Blocks[block]
		for _, id := range b.Nodes {
			if n := f.Nodes[id]; n != nil && n.Kind == ir.NodeReturn {
				return n.Err.Const == ir.Yes
			}
		}
		if len(b.Succs) != 1 {
			return false
		}
		block = b.Succs[0]
	}
	return false
}

// dedupes says what in a call and below it records or claims the delivery.
func (w *Finder) dedupes(f *ir.Func, n *ir.Node, table string, depth int) string {
	if heuristic.NamesDedupe(n.Text) || heuristic.NamesDedupe(n.Static) {
		return "by its name " + n.Text + " dedupes"
	}
	for i := range n.Effects {
		if w.claims(f, &n.Effects[i], table) {
			return n.Text + " records or claims the delivery"
		}
	}
	if depth == 0 || n.Entry != nil && len(n.Effects) == 0 {
		return ""
	}
	for _, g := range w.Below(f, n) {
		if w.dedupesIn(g, table, depth-1) {
			return n.Text + " dedupes"
		}
	}
	return ""
}

func (w *Finder) dedupesIn(g *ir.Func, table string, depth int) bool {
	key := g.Symbol + "#" + table
	if got, ok := w.deduping[key]; ok {
		return got
	}
	w.deduping[key] = false
	out := slices.ContainsFunc(g.Nodes, func(n *ir.Node) bool {
		return n != nil && n.Kind <= ir.NodeDefer && w.dedupes(g, n, table, depth) != ""
	})
	w.deduping[key] = out
	return out
}

// claims: a statement that a second delivery fails at or that tells it, and a
// delete of the rows that the effect inserts anew.
func (w *Finder) claims(f *ir.Func, e *ir.Effect, table string) bool {
	same := plainTable(e.Table) == table && table != ""
	switch {
	case e.Kind == catalog.Dedupe:
		return true
	case e.Kind != catalog.Write:
		return false
	case heuristic.NamesDedupe(e.Table) && e.Op != catalog.Delete:
		return true
	case e.Op == catalog.Delete:
		return same
	case e.Op == catalog.Conditional:
		return !same && (e.Statement == nil || store.Guarded(e))
	case e.Op == catalog.Upsert && e.Statement != nil:
		return !same && e.Statement.Conflict == sqltext.ConflictNothing
	case e.Op == catalog.Insert:
		return w.unique(f, e)
	}
	return false
}

// unique: an insert that fails the second time.
func (w *Finder) unique(f *ir.Func, e *ir.Effect) bool {
	return w.prog.Store.Unique(e, asker{w.from, f})
}

// asker answers for all callers of a function.
type asker struct {
	from *valueflow.Provenance
	f    *ir.Func
}

func (a asker) Sources(o *ir.Lineage) ir.Sources { return a.from.Of(a.f, o) }

func (a asker) Sums(*ir.Lineage) []ir.Sum { return nil }

// wrapped looks at what calls the handler, and what that calls beside it.
func (w *Finder) wrapped(way *paths.Way, q question) string {
	return w.above(way, func(upper *paths.Way) string { return w.guardedAt(upper, 0, q) })
}

// GuardedAbove reports whether anything on the ways from handlers to a function asks
// what is stored, or dedupes. It is a may, and looks at no table.
func (w *Finder) GuardedAbove(f *ir.Func) bool {
	q := question{}
	top := &paths.Way{Path: []paths.Level{{Func: f}}, From: w.from}
	return w.above(top, func(upper *paths.Way) string {
		if heuristic.NamesDedupe(upper.Path[0].Node.Text) {
			return ""
		}
		return w.guardedAt(upper, 0, q)
	}) != ""
}

// above asks of each call on the ways up from the handler of a way, until there is an
// answer.
func (w *Finder) above(way *paths.Way, ask func(upper *paths.Way) string) string {
	seen := map[string]bool{}
	work := []*ir.Func{way.Path[0].Func}
	for len(work) > 0 && len(seen) < 40 {
		f := work[0]
		work = work[1:]
		if seen[f.Symbol] {
			continue
		}
		seen[f.Symbol] = true
		for _, c := range w.Callers(f) {
			if why := ask(&paths.Way{Handler: way.Handler, Path: []paths.Level{c}, From: way.From}); why != "" {
				return why
			}
			work = append(work, c.Func)
		}
	}
	return ""
}
