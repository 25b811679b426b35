package valueflow

import (
	"iter"
	"maps"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
)

// This file bounds the paths of fields in recursive code.
//
// A step into another function may put a name before the path that is being traced: for the call
// walk(node.Left), the field Name of the parameter is the field Left.Name of node. Types do not limit
// the paths on a cycle of calls, so 100 names combine to a million paths, each with a flow for every
// call of the cycle. Which calls shorten a path depends only on the call graph, and not on earlier queries.

// descends reports whether call passes a child of the current node for the parameter in, in
// the walk of a tree. The path then stands for the whole child.
func (g *Graph) descends(call ir.Call, in input) bool {
	if in.ref.Index >= len(call.Node.ArgLineage) || call.Node.Static != in.f.Symbol || !g.treeWalks()[call.Node] {
		return false
	}
	arg := call.Node.ArgLineage[in.ref.Index]
	isDerived := func(r ir.LineageRef) bool { return r.Kind != ir.RefParam || r.Field != "" }
	return arg != nil && slices.ContainsFunc(arg.Refs, isDerived)
}

// findTreeWalks returns the recursive calls of the functions that have many. It follows only
// static calls, since those through interfaces seem to make much of a program recursive.
func (g *Graph) findTreeWalks() map[*ir.Node]bool {
	component := cfg.Components(g.prog.All(), g.staticCallees)
	recursive := map[*ir.Func][]*ir.Node{}
	for f, n := range g.prog.Calls() {
		if callee := g.prog.Funcs[n.Static]; callee != nil && component[callee] == component[f] {
			recursive[callee] = append(recursive[callee], n)
		}
	}
	return inLargeGroups(limit.RecursiveCalls, maps.Values(recursive))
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

// shorten returns the path by which a field is traced through the call n. On a long cycle, such as the
// functions of a generated codec, that is its first name, and the value gains the source lost.
func (g *Graph) shorten(n *ir.Node, path string) (_ string, lost ir.Sources) {
	if first, _, isNested := strings.Cut(path, "."); isNested && g.longCycles()[n] {
		return first, ir.FromUnknown
	}
	return path, 0
}

// findLongCycles returns the calls in the components of the call graph that have many, and the
// calls that are such a cycle by themselves.
func (g *Graph) findLongCycles() map[*ir.Node]bool {
	calleesOf := func(f *ir.Func, n *ir.Node) []*ir.Func { return g.prog.Lookup(g.calls.PossibleCallees(f, n)...) }
	component := cfg.Components(g.prog.All(), func(f *ir.Func) (callees []*ir.Func) {
		for n := range f.Calls() {
			callees = append(callees, calleesOf(f, n)...)
		}
		return callees
	})
	within := map[int][]*ir.Node{}
	for f, n := range g.prog.Calls() {
		if slices.ContainsFunc(calleesOf(f, n), func(callee *ir.Func) bool { return component[callee] == component[f] }) {
			within[component[f]] = append(within[component[f]], n)
		}
	}
	long := inLargeGroups(limit.CycleCalls, maps.Values(within))
	for f, n := range g.prog.Calls() {
		if n.Static == "" && changesOwnArgument(n) && len(g.calls.PossibleCallees(f, n)) > limit.RecursiveCalls.Max() {
			long[n] = true
		}
	}
	return long
}

// changesOwnArgument reports whether an argument of n depends on what n stores in it. Each callee
// can then follow each other one, as if they called each other:
//
//	for rows.Next() { scan(rows) }
func changesOwnArgument(n *ir.Node) bool {
	isOwnOutput := func(r ir.LineageRef) bool { return r.Kind == ir.RefMutation && r.Index == n.ID }
	return slices.ContainsFunc(n.ArgLineage, func(arg *ir.Lineage) bool {
		return arg != nil && slices.ContainsFunc(arg.Flatten().Refs, isOwnOutput)
	})
}

// inLargeGroups returns the calls of the groups that exceed bound.
func inLargeGroups(bound limit.Limit, groups iter.Seq[[]*ir.Node]) map[*ir.Node]bool {
	calls := map[*ir.Node]bool{}
	for group := range groups {
		if len(group) > bound.Max() {
			for _, n := range group {
				calls[n] = true
			}
		}
	}
	return calls
}
