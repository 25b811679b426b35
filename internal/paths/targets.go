package paths

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/cfg"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/model"
	"github.com/deliverylint/deliverylint/internal/summary"
)

// target is one callee with the values it captured.
type target struct {
	f    *ir.Func
	free []av
	// cells pairs captured variables with variables of the caller, where the
	// closure is called by the function that made it.
	cells []*ir.Value
	// effect stands for a library method behind an interface of the module.
	effect *ir.Effect
}

func (w *Walker) targets(fr *frame, s *State, n *ir.Node) []target {
	if n.Dynamic != nil {
		if n.Dynamic.Kind == ir.ValueClosure {
			a := w.eval(fr, s, n.Dynamic, evalDepth)
			if f := w.Prog.IR.Funcs[a.name]; f != nil {
				return []target{{f: f, free: a.of, cells: n.Dynamic.Of}}
			}
		}
		if t := w.funcTargets(w.eval(fr, s, n.Dynamic, evalDepth)); len(t) > 0 {
			return t
		}
		return inTree(w.symbolTargets(w.Prog.Calls.FuncsFrom(n.Dynamic, fr.f.Symbol)), fr.tree)
	}
	r := w.Prog.Calls.Resolve(n)
	out := w.symbolTargets(r.Symbols)
	if r.Entry != nil && n.Iface != "" {
		if e := summary.As(n, r.Entry, fr.f); e != nil {
			out = append(out, target{effect: e})
		}
	}
	if n.Iface != "" {
		out = w.safest(inTree(out, fr.tree))
		if len(out) > 1 && len(n.Args) > 0 {
			recv := w.eval(fr, s, n.Args[0], evalDepth)
			out = ofHandle(ofType(out, recv), recv)
			if !recv.known() && len(s.Txs) == 0 {
				out = unbound(out)
			}
		}
	}
	return out
}

// ofType: a receiver that was seen to be made (a transaction of one store, and not
// of the other) has the methods of its own type.
func ofType(ts []target, recv av) []target {
	if recv.kind != record || recv.name == "" {
		return ts
	}
	var own []target
	for _, t := range ts {
		if t.f != nil && (strings.HasPrefix(t.f.Symbol, "(*"+recv.name+").") || strings.HasPrefix(t.f.Symbol, "("+recv.name+").")) {
			own = append(own, t)
		}
	}
	if len(own) == 0 { // it embeds what has the method
		return ts
	}
	return own
}

// ofHandle: a transaction that is at hand is the library's, or a type that stands
// for one; other things that are committed (a savepoint, a room's updater) are
// not it.
func ofHandle(ts []target, recv av) []target {
	if recv.kind != txHandle || !slices.ContainsFunc(ts, func(t target) bool { return t.effect != nil }) {
		return ts
	}
	return slices.DeleteFunc(slices.Clone(ts), func(t target) bool {
		return t.f != nil && (len(t.f.Params) == 0 || t.f.Params[0].Class != catalog.Tx)
	})
}

// unbound leaves out implementations that hold a transaction, where no transaction
// is open and others go through the pool.
func unbound(ts []target) []target {
	pool := func(t target) bool { return t.f != nil && pooled(t.f) }
	if !slices.ContainsFunc(ts, pool) {
		return ts
	}
	return slices.DeleteFunc(slices.Clone(ts), func(t target) bool { return t.f != nil && !pool(t) && keepsHandle(t.f, catalog.Tx) })
}

// pooled reports whether a function has an effect through a pool.
func pooled(f *ir.Func) bool { return keepsHandle(f, catalog.Pool) }

// keepsHandle reports whether a function has an effect through a handle of a class that
// it keeps in a field.
func keepsHandle(f *ir.Func, c catalog.Class) bool {
	return slices.ContainsFunc(f.Nodes, func(n *ir.Node) bool {
		return n != nil && slices.ContainsFunc(n.Effects, func(e ir.Effect) bool {
			return e.Class == c && e.Handle != nil && e.Handle.Kind == ir.ValueField
		})
	})
}

// internalTree is the part of an import path before its last internal folder:
// only packages below it can name what is inside.
func internalTree(pkg string) string {
	if i := strings.LastIndex(pkg, "/internal/"); i >= 0 {
		return pkg[:i]
	}
	return ""
}

// narrow is the internal tree of a path that enters a package: once it is in a
// service of the repository it stays there, through shared packages too.
func narrow(tree, pkg string) string {
	if t := internalTree(pkg); strings.HasPrefix(t+"/", tree+"/") || tree == "" {
		return t
	}
	return tree
}

// inTree leaves out implementations from another internal tree than the one the
// path starts in, where there are others: one service of a repository is not
// given another's types.
func inTree(ts []target, tree string) []target {
	if tree == "" {
		return ts
	}
	var kept []target
	for _, t := range ts {
		if t.f == nil || !apart(tree, internalTree(t.f.Package)) {
			kept = append(kept, t)
		}
	}
	return kept
}

// apart: neither of two internal trees, where both are known, lies in the other.
func apart(a, b string) bool {
	return a != "" && b != "" && !strings.HasPrefix(a+"/", b+"/") && !strings.HasPrefix(b+"/", a+"/")
}

func (w *Walker) symbolTargets(symbols []string) []target {
	var out []target
	for _, s := range symbols {
		if f := w.Prog.IR.Funcs[s]; f != nil {
			out = append(out, target{f: f})
		}
	}
	return out
}

// safest: where one implementation of an interface stores an outbox row, those
// that publish are what its relay uses; the set is read as the outbox.
func (w *Walker) safest(ts []target) []target {
	outbox := false
	for _, t := range ts {
		if t.f != nil && w.Prog.Summary.StoresEvents(t.f.Symbol) {
			outbox = true
		}
	}
	if !outbox {
		return w.sinks(ts)
	}
	var kept []target
	for _, t := range ts {
		if t.f != nil && (w.Prog.Summary.StoresEvents(t.f.Symbol) || !w.Prog.Summary.Reach(t.f.Symbol).Has(ir.Publishes)) {
			kept = append(kept, t)
		}
	}
	return kept
}

// sinks: where some implementations of a method only publish and others only
// write, they are places that messages go to; none of the writes is the state
// that the messages tell of.
func (w *Walker) sinks(ts []target) []target {
	publishes := func(t target) bool { return w.reaches(t, ir.Publishes) && !w.reaches(t, ir.Writes) }
	writes := func(t target) bool { return w.reaches(t, ir.Writes) && !w.reaches(t, ir.Publishes) }
	if !slices.ContainsFunc(ts, publishes) || !slices.ContainsFunc(ts, writes) {
		return ts
	}
	return slices.DeleteFunc(slices.Clone(ts), writes)
}

func (w *Walker) reaches(t target, k ir.Kinds) bool {
	if t.f != nil {
		return w.Prog.Summary.Reach(t.f.Symbol).Has(k)
	}
	return ir.KindOf(t.effect).Has(k)
}

func (w *Walker) funcTargets(a av) []target {
	switch a.kind {
	case closure:
		if f := w.Prog.IR.Funcs[a.name]; f != nil {
			return []target{{f: f, free: a.of}}
		}
	case oneOf:
		var out []target
		for _, x := range a.of {
			out = append(out, w.funcTargets(x)...)
		}
		return out
	}
	return nil
}

// OneService reports whether two packages may be of one service: neither lies in an
// internal tree that the other can't see.
func OneService(a, b string) bool { return !apart(internalTree(a), internalTree(b)) }

// Entrusts reports whether a call leaves the work to a function that somebody gives: one
// that was not found, or that can have an effect that lasts. What it returns is no more
// than whether it has failed.
func Entrusts(p *model.Program, f *ir.Func, n *ir.Node) bool {
	given := n.Dynamic != nil || p.IR.Whole && n.Iface != "" && heuristic.Handles(n.Method)
	if n.Kind != ir.NodeCall || n.Static != "" || n.Yields || n.Entry != nil || n.IsBuiltin() || !given {
		return false
	}
	runs := p.Calls.RunsAny(f, n)
	return len(runs) == 0 || p.Summary.AnyReaches(runs, ir.Writes|ir.Publishes|ir.Outboxes|ir.Transacts|ir.Outside|ir.CallsParam)
}

// takes reports whether a function that a call gives values of known types comes to a node
// of its own: it may not where the node stands in the case of another type.
func takes(call *ir.Node, callee Level) bool {
	if len(call.Types) == 0 {
		return true
	}
	g := cfg.NewReaching(callee.Func)
	at := g.BlockOf(callee.Node)
	for i := range callee.Func.Blocks {
		b := &callee.Func.Blocks[i]
		t := b.Type
		if t == nil || len(b.Succs) != 2 || t.Param >= len(call.Types) || call.Types[t.Param] == "" {
			continue
		}
		side := 1
		if call.Types[t.Param] == t.Type {
			side = 0
		}
		if g.LeadsTo(i, 1-side, at) && !g.LeadsTo(i, side, at) {
			return false
		}
	}
	return true
}
