package paths

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/model"
	"github.com/deliverylint/deliverylint/internal/program/summary"
)

// target is one callee with the values it captured.
type target struct {
	f    *ir.Func
	free []value
	// cells pairs captured variables with variables of the caller, where the
	// closure is called by the function that made it.
	cells []*ir.Value
	// effect stands for a library method behind an interface of the module.
	effect *ir.Effect
	// variant is nil if it has not been determined, and then the whole function runs.
	variant *variant
}

// targets returns the callees of n. The list must not be modified, and is valid until the next call for act.
func (w *Walker) targets(act *activation, s *State, n *ir.Node) []target {
	if c := n.Callback(); c.Library != "" && !c.Stored { // a fact may hold its code, which the description replaces
		return nil
	}
	if n.Dynamic != nil {
		buffer := act.indirect[:0]
		if n.Dynamic.Kind == ir.ValueClosure {
			a := w.eval(act, s, n.Dynamic)
			if f := w.Prog.IR.Funcs[a.name()]; f != nil {
				return append(buffer, target{f: f, free: a.elems(), cells: n.Dynamic.Of})
			}
		}
		fn := w.eval(act, s, n.Dynamic)
		if t := w.appendFuncTargets(buffer, fn); len(t) > 0 {
			return s.agedLike(fn, t)
		}
		possible := append(buffer, w.declaredAt(act, n)...)
		return s.agedLike(fn, slices.DeleteFunc(possible, func(t target) bool { return w.missesUnit(s, t.f) }))
	}
	out := w.declaredAt(act, n)
	if n.Iface != "" && len(out) > 1 && len(n.Args) > 0 {
		recv := w.eval(act, s, n.Args[0])
		out = filterByHandle(filterByType(out, recv), recv)
		if !recv.known() && len(s.Txs) == 0 {
			out = dropTxBound(out)
		}
	}
	return out
}

// isDispatch reports whether a call of f passes a delivery to a handler, which is walked on its own.
func (w *Walker) isDispatch(f *ir.Func) bool {
	return slices.ContainsFunc(w.Prog.Handlers.UnwrapMethodValue(f.Symbol), func(symbol string) bool {
		_, ok := w.Prog.Handlers.HandlerFor(symbol)
		return ok
	})
}

type callInTree struct {
	ir.Call
	tree string
}

// declaredAt is like declaredTargets, but remembers its results.
func (w *Walker) declaredAt(act *activation, n *ir.Node) []target {
	if act.resolved != n {
		act.resolved, act.callees = n, memo.Get(&w.cache.callees, callInTree{ir.Call{Func: act.f, Node: n}, act.tree}, w.declaredTargets)
	}
	return act.callees
}

// declaredTargets returns the callees that a call has on any path.
func (w *Walker) declaredTargets(call callInTree) []target {
	if fn := call.Node.Dynamic; fn != nil {
		if f := w.Prog.Calls.SoleFunc(fn); f != nil && !w.isDispatch(f) {
			return []target{{f: f}}
		}
		return inTree(w.symbolTargets(w.Prog.Calls.DirectFuncs(fn, call.Func.Symbol)), call.tree)
	}
	r := w.Prog.Calls.Resolve(call.Node)
	out := w.symbolTargets(r.Symbols)
	for i := range out {
		out[i].variant = newVariant(out[i].f, call.Node.Arguments(nil))
	}
	if call.Node.Iface == "" {
		return out
	}
	if r.Entry != nil {
		if e := summary.EffectAs(call.Node, r.Entry, call.Func); e != nil {
			out = append(out, target{effect: e})
		}
	}
	return w.preferOutbox(inTree(out, call.tree))
}

// filterByType keeps the methods of the receiver's concrete type, if it is known
// and declares the method.
func filterByType(ts []target, recv value) []target {
	if recv.kind != record || recv.name() == "" {
		return ts
	}
	var own []target
	for _, t := range ts {
		if t.f != nil && (strings.HasPrefix(t.f.Symbol, "(*"+recv.name()+").") || strings.HasPrefix(t.f.Symbol, "("+recv.name()+").")) {
			own = append(own, t)
		}
	}
	if len(own) == 0 { // the method is promoted from an embedded field
		return ts
	}
	return own
}

// filterByHandle keeps only library methods and methods of transaction types if
// recv is a transaction. Other types with a Commit method cannot be the receiver.
func filterByHandle(ts []target, recv value) []target {
	if recv.kind != txHandle || !slices.ContainsFunc(ts, func(t target) bool { return t.effect != nil }) {
		return ts
	}
	return slices.DeleteFunc(slices.Clone(ts), func(t target) bool {
		return t.f != nil && (len(t.f.Params) == 0 || t.f.Params[0].Class != catalog.Tx)
	})
}

// dropTxBound drops implementations that hold a transaction if others use a pool.
// It applies when no transaction is open.
func dropTxBound(ts []target) []target {
	pool := func(t target) bool { return t.f != nil && usesPool(t.f) }
	if !slices.ContainsFunc(ts, pool) {
		return ts
	}
	return slices.DeleteFunc(slices.Clone(ts), func(t target) bool { return t.f != nil && !pool(t) && usesFieldHandle(t.f, catalog.Tx) })
}

// usesPool reports whether a function has an effect through a pool.
func usesPool(f *ir.Func) bool { return usesFieldHandle(f, catalog.Pool) }

// usesFieldHandle reports whether f has an effect on a handle of class c that is
// stored in a field.
func usesFieldHandle(f *ir.Func, c catalog.Class) bool {
	return f.Any(func(n *ir.Node) bool {
		return slices.ContainsFunc(n.Effects, func(e ir.Effect) bool {
			return e.Class == c && e.Handle != nil && e.Handle.Kind == ir.ValueField
		})
	})
}

// internalTree returns the part of an import path before its last internal
// directory, or "". It approximates the service that a package belongs to.
func internalTree(pkg string) string {
	const dir = "/internal/"
	if !strings.Contains(pkg, dir) { // much faster than LastIndex
		return ""
	}
	return pkg[:strings.LastIndex(pkg, dir)]
}

// narrowTree returns the internal tree of a path after it enters a package of the tree next.
// A path stays in its service while it passes through shared packages.
func narrowTree(tree, next string) string {
	if isWithin(next, tree) || tree == "" {
		return next
	}
	return tree
}

// inTree drops implementations from internal trees unrelated to tree, since one
// service cannot import the types of another.
func inTree(ts []target, tree string) []target {
	if tree == "" {
		return ts
	}
	var kept []target
	for _, t := range ts {
		if t.f == nil || !disjointTrees(tree, internalTree(t.f.Package)) {
			kept = append(kept, t)
		}
	}
	return kept
}

// disjointTrees reports whether both internal trees are known and neither contains
// the other.
func disjointTrees(a, b string) bool {
	return a != "" && b != "" && !isWithin(a, b) && !isWithin(b, a)
}

// isWithin reports whether the import path is tree or lies below it.
func isWithin(path, tree string) bool {
	rest, ok := strings.CutPrefix(path, tree)
	return ok && (rest == "" || rest[0] == '/')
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

// preferOutbox drops the implementations that publish directly if another one
// writes to an outbox. The direct publishers are assumed to serve the relay.
func (w *Walker) preferOutbox(ts []target) []target {
	outbox := false
	for _, t := range ts {
		if t.f != nil && w.Prog.Summary.WritesOutbox(t.f.Symbol) {
			outbox = true
		}
	}
	if !outbox {
		return w.dropMessageSinks(ts)
	}
	var kept []target
	for _, t := range ts {
		if t.f != nil && (w.Prog.Summary.WritesOutbox(t.f.Symbol) || !w.Prog.Summary.Reach(t.f.Symbol).Has(ir.Publishes)) {
			kept = append(kept, t)
		}
	}
	return kept
}

// dropMessageSinks drops the implementations that only write if others only
// publish. Such writes are alternative message destinations and do not change
// application state.
func (w *Walker) dropMessageSinks(ts []target) []target {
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

func (w *Walker) funcTargets(a value) []target { return w.appendFuncTargets(nil, a) }

func (w *Walker) appendFuncTargets(out []target, a value) []target {
	switch a.kind {
	case closure:
		if f := w.Prog.IR.Funcs[a.name()]; f != nil {
			out = append(out, target{f: f, free: a.elems()})
		}
	case oneOf:
		for _, x := range a.elems() {
			out = w.appendFuncTargets(out, x)
		}
	}
	return out
}

// SameService reports whether packages a and b may belong to one service, judging
// by their internal directories.
func SameService(a, b string) bool { return !disjointTrees(internalTree(a), internalTree(b)) }

// IsHandlerCallback reports whether n calls a function value or handler interface
// that returns only an error or bool, if anything, and is unresolved or may have a
// durable effect.
func IsHandlerCallback(p *model.Program, f *ir.Func, n *ir.Node) bool {
	isHandlerMethod := func() bool { return p.IR.Whole && n.Iface != "" && heuristic.HandlerMethod.Matches(n.Method) }
	switch {
	case n.Kind != ir.NodeCall, n.DataResult: // a handler is awaited, and returns no data
		return false
	case n.Static != "", n.Entry != nil, n.IsBuiltin(): // the callee is known
		return false
	case n.Dynamic == nil && !isHandlerMethod():
		return false
	}
	runs := p.Calls.PossibleCallees(f, n)
	return len(runs) == 0 || p.Summary.AnyReaches(runs, ir.Writes|ir.Publishes|ir.WritesOutbox|ir.Transacts|ir.CallsExternal|ir.CallsParam)
}
