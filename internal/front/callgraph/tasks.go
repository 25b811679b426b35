package callgraph

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
)

// This file finds the tasks of a call: the functions that it hands to a library or a goroutine to run.
// A task belongs to the call that supplies it, and not to a helper that only passes it on. Otherwise
// each caller of the helper would seem to run the tasks of all the others.
//
//	g.Go(task(e))         // the task is the function that task(e) returns
//	all(reserve, charge)  // both are tasks of this call, if all passes its arguments to g.Go

// TasksOf returns the functions that the call n of f supplies, and that a library or a goroutine then runs.
func (g *Graph) TasksOf(f *ir.Func, n *ir.Node) (tasks []string) {
	for _, v := range n.Tasks() {
		tasks = append(tasks, g.SuppliedFuncs(v, f)...)
	}
	helper := g.prog.Funcs[n.Static]
	if helper == nil {
		return tasks
	}
	for i, v := range n.Args {
		if !maySupplyFunc(v) { // this cheap test rejects most arguments
			continue
		}
		receivesFuncs := len(g.indirectFuncs[ir.ParamKey(helper.Symbol, i)]) > 0
		if receivesFuncs && g.runsAsTask(parameter{f: helper, index: i}) {
			tasks = append(tasks, g.SuppliedFuncs(v, f)...)
		}
	}
	return tasks
}

// maySupplyFunc reports whether v, which may be nil, is of a kind that can supply a function.
// A parameter is not, because the caller supplies its value.
func maySupplyFunc(v *ir.Value) bool {
	return v != nil && v.Kind != ir.ValueUnknown && v.Kind != ir.ValueConst && v.Kind != ir.ValueParam
}

// SuppliedFuncs returns the functions that v, a value in f, may be or list, apart from those
// that the callers of f supply.
func (g *Graph) SuppliedFuncs(v *ir.Value, f *ir.Func) (funcs []string) {
	switch v = v.Unwrap(); {
	case !maySupplyFunc(v):
		return nil
	case v.Kind == ir.ValueFree: // a captured variable: continue with its value in the enclosing function
		parent := g.prog.Funcs[f.Parent]
		if closure := closureIn(parent, f.Symbol); closure != nil {
			return g.SuppliedFuncs(closure.Of[v.Index], parent)
		}
	case v.Kind == ir.ValueChoice:
		for _, alternative := range v.Of {
			funcs = append(funcs, g.SuppliedFuncs(alternative, f)...)
		}
		return funcs
	}
	return g.PossibleFuncs(v, f.Symbol)
}

// closureIn returns the value in f that creates the closure with the given symbol. It returns nil
// if f is nil, or neither calls, passes nor returns that closure.
func closureIn(f *ir.Func, symbol string) (closure *ir.Value) {
	matches := func(v *ir.Value) bool {
		if v.Kind == ir.ValueClosure && v.Name == symbol {
			closure = v
		}
		return closure != nil
	}
	holds := func(v *ir.Value) bool { return v.Contains(matches) }
	usesClosure := func(n *ir.Node) bool {
		return holds(n.Dynamic) || slices.ContainsFunc(n.Args, holds) || slices.ContainsFunc(n.Results, holds)
	}
	if f == nil || !f.Any(usesClosure) {
		return nil
	}
	return closure
}

// A parameter identifies a parameter of f by its index.
type parameter struct {
	f     *ir.Func
	index int
	// inGoroutine reports whether the argument has passed through a go statement on its way to f.
	inGoroutine bool
}

// isIn reports whether v is made from p, as an element of it is, or a closure that captures it.
func (p parameter) isIn(v *ir.Value) bool {
	return v.Contains(func(x *ir.Value) bool { return x.Kind == ir.ValueParam && x.Index == p.index })
}

// runsAsTask reports whether the function of p gives it to a library that runs it, or to a
// goroutine, directly or through other functions.
func (g *Graph) runsAsTask(p parameter) bool {
	isRun := func(p parameter) bool {
		return p.f.Any(func(n *ir.Node) bool {
			if slices.ContainsFunc(n.Tasks(), p.isIn) { // g.Go(p)
				return true
			}
			if callee := n.Dynamic.Unwrap(); p.inGoroutine && p.isIn(callee) && callee.Kind != ir.ValueField {
				return true // go run(p), where run calls p. A field of p may hold any other function.
			}
			return n.Kind == ir.NodeGo && p.isIn(n.Dynamic) // go p()
		})
	}
	passedTo := func(p parameter) (next []parameter) {
		for n := range p.f.Calls() {
			for i, arg := range n.Args {
				if callee := g.prog.Funcs[n.Static]; callee != nil && p.isIn(arg) {
					next = append(next, parameter{f: callee, index: i, inGoroutine: p.inGoroutine || n.Kind == ir.NodeGo})
				}
			}
		}
		return next
	}
	return cfg.Reaches(isRun, passedTo, p)
}
