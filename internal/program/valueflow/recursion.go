package valueflow

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
)

// descends reports whether call passes a child of the current node for the parameter in, in
// the walk of a tree. Each such call puts another name before the path of a field, so a walker
// of a syntax tree with 100 of them would have a million paths of three names.
func (g *Graph) descends(call ir.Call, in input) bool {
	if in.ref.Index >= len(call.Node.ArgLineage) || !memo.Get(&g.treeWalks, in.f, g.treeWalkOf)[call.Node] {
		return false
	}
	arg := call.Node.ArgLineage[in.ref.Index]
	isDerived := func(r ir.LineageRef) bool { return r.Kind != ir.RefParam || r.Field != "" }
	return arg != nil && slices.ContainsFunc(arg.Refs, isDerived)
}

// treeWalkOf returns the calls of f that f itself leads to, or nil if there are few. It follows
// only static calls, since those through interfaces seem to make much of a program recursive.
func (g *Graph) treeWalkOf(f *ir.Func) map[*ir.Node]bool {
	if len(g.sites()[f.Symbol]) <= limit.RecursiveCalls.Max() {
		return nil
	}
	recursive := map[*ir.Node]bool{}
	for caller := range cfg.Reachable(g.staticCallees, f) {
		for n := range caller.Calls() {
			if n.Static == f.Symbol {
				recursive[n] = true
			}
		}
	}
	if len(recursive) <= limit.RecursiveCalls.Max() {
		return nil
	}
	return recursive
}

// staticCallees returns the functions that f calls by name, and its closures.
func (g *Graph) staticCallees(f *ir.Func) (out []*ir.Func) {
	for n := range f.Calls() {
		out = append(out, g.prog.Funcs[n.Static])
	}
	for _, closure := range f.Closures {
		out = append(out, g.prog.Funcs[closure.Symbol])
	}
	return slices.DeleteFunc(out, func(callee *ir.Func) bool { return callee == nil })
}
