package guard

import (
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/cfg"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/model"
	"github.com/deliverylint/deliverylint/internal/paths"
	"github.com/deliverylint/deliverylint/internal/sqltext"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// Locks reports whether a read of a function, of its literals or of what they call locks
// its rows (FOR UPDATE). It is a may: which row is not looked at, nor on which path.
func Locks(p *model.Program, fn *types.Func) bool {
	top := ssax.MethodSymbol(fn)
	seen := map[string]bool{}
	for _, s := range p.IR.Order {
		if f := p.IR.Funcs[s]; f.Symbol == top || within(p, f, top) {
			if locks(p, f, 5, seen) {
				return true
			}
		}
	}
	return false
}

// within: a function is a literal of another.
func within(p *model.Program, f *ir.Func, top string) bool {
	for f != nil && f.Parent != "" {
		if f.Parent == top {
			return true
		}
		f = p.IR.Funcs[f.Parent]
	}
	return false
}

func locks(p *model.Program, f *ir.Func, depth int, seen map[string]bool) bool {
	if f == nil || depth == 0 || seen[f.Symbol] {
		return false
	}
	seen[f.Symbol] = true
	return slices.ContainsFunc(f.Nodes, func(n *ir.Node) bool {
		if n == nil || n.Kind > ir.NodeDefer {
			return false
		}
		return slices.ContainsFunc(n.Effects, func(e ir.Effect) bool { return e.Kind == catalog.Read && locked(&e) }) ||
			slices.ContainsFunc(p.Calls.RunsAny(f, n), func(s string) bool { return locks(p, p.IR.Funcs[s], depth-1, seen) })
	})
}

// locked: the read's statement or builder says so.
func locked(e *ir.Effect) bool {
	return e.Lock || slices.ContainsFunc(e.Data.Clauses, func(c ir.Clause) bool { return c.Kind == "lock" })
}

// LookedUp is the call on a way that looks for the row which an insert at its end makes, and
// the one in the same function that leads to the insert, where nothing else would tell two
// deliveries apart that look at the same time: no lock, no claim, no row beside it that is
// one of a kind. false for none.
func (w *Finder) LookedUp(way *paths.Way, e *ir.Effect) (look, insert paths.Level, ok bool) {
	for _, l := range way.Path {
		if heuristic.NamesDedupe(l.Func.Name) {
			return paths.Level{}, paths.Level{}, false
		}
		g := cfg.NewReaching(l.Func)
		for _, n := range l.Func.Nodes {
			if n == nil || n == l.Node || n.Kind > ir.NodeDefer || !g.Together(n, l.Node) {
				continue
			}
			if heuristic.NamesLock(n.Text) || w.locks(l.Func, n, 4) || w.dedupes(l.Func, n, plainTable(e.Table), 5) != "" {
				return paths.Level{}, paths.Level{}, false
			}
			if g.Before(n, l.Node) && w.looksUp(l.Func, n, e) && turns(g, n, l.Node) {
				look, insert = paths.Level{Func: l.Func, Node: n}, l
			}
		}
	}
	return look, insert, look.Node != nil
}

// looksUp: a call reads the table of an insert by what the message tells, and changes nothing.
func (w *Finder) looksUp(f *ir.Func, n *ir.Node, e *ir.Effect) bool {
	reads := false
	for _, t := range w.stores.Touches(f, n) {
		if t.Op != ir.Recalls {
			return false
		}
		reads = reads || t.Effect != nil && (plainTable(t.Effect.Table) == plainTable(e.Table) || slices.Contains(t.Names, strings.ToLower(e.Table)))
	}
	return reads && w.stores.KeyedBy(f, n)
}

// turns: where a call finds something, another is not come to.
func turns(r *cfg.Reaching, on, to *ir.Node) bool {
	at := r.BlockOf(to)
	for i := range r.F.Blocks {
		b := &r.F.Blocks[i]
		if len(b.Succs) != 2 || r.IsHead(i, at) || r.LeadsTo(i, 0, at) == r.LeadsTo(i, 1, at) {
			continue
		}
		onTrue := r.LeadsTo(i, 0, at)
		if slices.ContainsFunc(b.Asks, func(a ir.Ask) bool {
			switch a.Form {
			case ir.AsksError, ir.AsksThere, ir.AsksTruth:
				return a.Node == on.ID && a.Yes != onTrue
			case ir.AsksKind: // errors.Is(err, ErrNotFound)
				return a.Node == on.ID && a.Yes == onTrue
			}
			return false
		}) {
			return true
		}
	}
	return false
}

// locks: a call, or what it runs, keeps others out, in all processes.
func (w *Finder) locks(f *ir.Func, n *ir.Node, depth int) bool {
	if n.Keyed != nil && n.Keyed.Op == ir.Claims && !n.Keyed.Memory {
		return true
	}
	if slices.ContainsFunc(n.Effects, func(e ir.Effect) bool {
		return e.Lock || e.Kind == catalog.Dedupe || e.Statement != nil && e.Statement.Lock != sqltext.LockNone
	}) {
		return true
	}
	if slices.ContainsFunc(n.Args, func(v *ir.Value) bool {
		return v != nil && v.Kind == ir.ValueConst && strings.EqualFold(v.Name, "serializable")
	}) {
		return true
	}
	if depth == 0 || n.Entry != nil {
		return false
	}
	return slices.ContainsFunc(w.Below(f, n), func(g *ir.Func) bool { return w.locksIn(g, depth-1) })
}

func (w *Finder) locksIn(g *ir.Func, depth int) bool {
	if got, ok := w.locking[g.Symbol]; ok {
		return got
	}
	w.locking[g.Symbol] = false
	w.locking[g.Symbol] = slices.ContainsFunc(g.Nodes, func(n *ir.Node) bool { return n != nil && n.Kind <= ir.NodeDefer && w.locks(g, n, depth) })
	return w.locking[g.Symbol]
}
