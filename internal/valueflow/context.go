package valueflow

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/limit"
)

// At returns the sources of o, a lineage in the last function of path. Parameters
// are resolved along path, and over all callers above its first function.
func (a *Tracer) At(path []ir.Call, o *ir.Lineage) ir.Sources {
	return a.query(framesOf(path), o)
}

// DeltasAt returns the deltas of stored fields that o depends on at the end of
// path.
func (a *Tracer) DeltasAt(path []ir.Call, o *ir.Lineage) []ir.Delta {
	var out []ir.Delta
	for _, d := range a.leavesOf(framesOf(path), o).deltas {
		if a.query(d.c, d.Base).Has(ir.FromStored) {
			out = append(out, *d.Delta)
		}
		for _, read := range a.leavesOf(d.c, d.Others).reads {
			if read.Field != "" {
				out = append(out, ir.Delta{Field: read.Field, Indirect: true, Table: read.Table, Pos: d.Pos})
			}
		}
	}
	return out
}

// leavesOf returns the constants, reads and nondeterministic sources that o depends
// on.
func (a *Tracer) leavesOf(c *frame, o *ir.Lineage) *leafSet {
	out := &leafSet{}
	a.leaves = out
	a.query(c, o)
	a.leaves = nil
	return out
}

// Inputs describes a value in terms of the parameters of the first function of a
// call chain, constants and other sources.
type Inputs struct {
	Params []ir.LineageRef
	Consts []string
	Rest   ir.Sources
}

// InputsAt resolves o along path without considering the callers of its first
// function.
func (a *Tracer) InputsAt(path []ir.Call, o *ir.Lineage) Inputs {
	c := framesOf(path)
	top := c
	for top.caller != nil && top.caller.f != nil {
		top = top.caller
	}
	top.isolated = true
	a.begin()
	out := &leafSet{wantParams: true}
	a.leaves = out
	rest := a.eval(c, o)
	a.leaves = nil
	slices.Sort(out.consts)
	return Inputs{out.params, slices.Compact(out.consts), rest}
}

func framesOf(path []ir.Call) *frame {
	c := &frame{}
	for i, l := range path {
		next := &frame{f: l.Func}
		if i > 0 {
			next.caller, next.node = c, path[i-1].Node
		}
		c = next
	}
	return c
}

// delta returns the sources of a delta, and collects it as a leaf.
func (a *Tracer) delta(c *frame, r ir.LineageRef) ir.Sources {
	if r.Index >= len(c.f.Deltas) {
		return ir.FromUnknown
	}
	if a.leaves != nil {
		a.leaves.deltas = append(a.leaves.deltas, framedDelta{c, &c.f.Deltas[r.Index]})
	}
	return a.eval(c, c.f.Deltas[r.Index].All)
}

type framedDelta struct {
	c *frame
	*ir.Delta
}

// CalleesAt returns the callees of the last call of path, given the functions
// that the earlier calls pass down.
func (a *Tracer) CalleesAt(path []ir.Call) []string {
	return a.calleesIn(framesOf(path), path[len(path)-1].Node)
}

// calleesIn returns the callees of n in frame c. A function parameter resolves to
// the argument of that frame's call.
func (a *Tracer) calleesIn(c *frame, n *ir.Node) []string {
	if n.Dynamic == nil || n.Static != "" {
		return a.Callees(c.f, n)
	}
	v, at := n.Dynamic, c
	for range 2 * limit.ValueNesting.Max() {
		if v, _ = v.Unwrap(limit.ValueNesting.Max()); v == nil || at == nil {
			break
		}
		switch v.Kind {
		case ir.ValueFunc, ir.ValueClosure:
			return []string{v.Name}
		case ir.ValueParam, ir.ValueFree:
			v, at = at.binding(v)
			continue
		}
		break
	}
	return a.Callees(c.f, n)
}

// binding returns the value bound to a parameter or captured variable and its
// frame, or nil if unknown.
func (c *frame) binding(v *ir.Value) (*ir.Value, *frame) {
	if v.Kind == ir.ValueParam {
		if c.caller == nil || c.node == nil || v.Index >= len(c.node.Args) || c.node.Entry != nil {
			return nil, nil
		}
		return c.node.Args[v.Index], c.caller
	}
	up := c.caller
	for up != nil && up.f.Symbol != c.f.Parent {
		up = up.caller
	}
	if up == nil {
		return nil, nil
	}
	for _, n := range up.f.Nodes {
		if n == nil {
			continue
		}
		for _, x := range append(slices.Clone(n.Args), n.Dynamic) {
			if x != nil && x.Kind == ir.ValueClosure && x.Name == c.f.Symbol && v.Index < len(x.Of) {
				return x.Of[v.Index], up
			}
		}
	}
	return nil, nil
}

// framedLineage is a lineage together with the frame that it belongs to.
type framedLineage struct {
	c *frame
	o *ir.Lineage
}

// resolveRef returns the lineages in other functions that r refers to. An empty
// result means unknown.
func (a *Tracer) resolveRef(c *frame, r ir.LineageRef) []framedLineage {
	switch r.Kind {
	case ir.RefParam:
		return a.resolveParam(c, r)
	case ir.RefFree:
		if x, ok := a.captured(c, r); ok {
			return []framedLineage{x}
		}
	case ir.RefCall, ir.RefMutation:
		return a.resolveCall(c, r)
	case ir.RefCapture:
		if x, ok := a.closureWrite(c, r); ok {
			return []framedLineage{x}
		}
	}
	return nil
}

func (a *Tracer) resolveParam(c *frame, r ir.LineageRef) []framedLineage {
	if x, ok := a.argument(c, r); ok {
		return []framedLineage{x}
	}
	if c.isolated || a.graph.handlers.IsMessageParam(c.f, r.Index) {
		return nil
	}
	var out []framedLineage
	for _, s := range a.callers(c.f) {
		out = append(out, framedLineage{&frame{f: s.f}, s.n.ArgumentLineage(r)})
	}
	return out
}

// argument returns the argument that the call of frame c passes for parameter r,
// and whether that call is known.
func (a *Tracer) argument(c *frame, r ir.LineageRef) (framedLineage, bool) {
	if c.node == nil || c.caller == nil || !slices.Contains(a.Callees(c.caller.f, c.node), c.f.Symbol) {
		return framedLineage{}, false
	}
	return framedLineage{c.caller, c.node.ArgumentLineage(r)}, true
}

// captured returns the value that the enclosing function binds to the captured
// variable r, and whether that function is known.
func (a *Tracer) captured(c *frame, r ir.LineageRef) (framedLineage, bool) {
	up := c.caller
	for up != nil && up.f.Symbol != c.f.Parent {
		up = up.caller
	}
	if up == nil && !c.isolated {
		up = &frame{f: a.graph.prog.Funcs[c.f.Parent]}
	}
	if up == nil || up.f == nil {
		return framedLineage{}, false
	}
	for _, b := range up.f.Closures {
		if b.Symbol == c.f.Symbol && r.Index < len(b.Captures) {
			return framedLineage{up, selectRef(b.Captures, ir.LineageRef{Result: r.Index, Field: r.Field})}, true
		}
	}
	return framedLineage{up, nil}, true
}

// closureWrite returns the data that a closure stores in a captured variable, and
// whether the closure is known.
func (a *Tracer) closureWrite(c *frame, r ir.LineageRef) (framedLineage, bool) {
	if r.Index >= len(c.f.Closures) {
		return framedLineage{}, false
	}
	g := a.graph.prog.Funcs[c.f.Closures[r.Index].Symbol]
	if g == nil {
		return framedLineage{}, false
	}
	return framedLineage{&frame{f: g, caller: c, isolated: c.isolated}, selectRef(g.FreeWrites, r)}, true
}

// resolveCall returns the lineage of a call's result or mutated argument in each
// callee. If a callee selects among constants, the arguments are included. The
// result is empty if no callee is known.
func (a *Tracer) resolveCall(c *frame, r ir.LineageRef) []framedLineage {
	if r.Index >= len(c.f.Nodes) || c.f.Nodes[r.Index] == nil {
		return nil
	}
	n := c.f.Nodes[r.Index]
	var out []framedLineage
	for _, t := range a.calleesIn(c, n) {
		g := a.graph.prog.Funcs[t]
		if g == nil {
			continue
		}
		list := g.ResultLineage
		if r.Kind == ir.RefMutation {
			list = g.ParamWrites
		}
		o := selectRef(list, r)
		out = append(out, framedLineage{&frame{f: g, node: n, caller: c, isolated: c.isolated}, o})
		if r.Kind == ir.RefCall && len(o.Constants()) > 1 && o.IsConstant() {
			for _, arg := range n.ArgLineage {
				out = append(out, framedLineage{c, arg})
			}
		}
		if a.controlDeps && r.Kind == ir.RefCall && r.Result == g.BoolResult {
			out = append(out, a.branchInputs(&frame{f: g, node: n, caller: c, isolated: c.isolated})...)
		}
	}
	return out
}

// branchInputs returns the data that a function without durable effects branches
// on, excluding existence tests.
func (a *Tracer) branchInputs(c *frame) []framedLineage {
	if a.graph.summary.Reach(c.f.Symbol)&(ir.Writes|ir.Publishes|ir.WritesOutbox|ir.Transacts|ir.CallsExternal) != 0 {
		return nil
	}
	var out []framedLineage
	for i := range c.f.Blocks {
		if fork := c.f.Blocks[i].Branch; fork != nil && fork.Found == ir.SideEither {
			out = append(out, framedLineage{c, fork.From})
		}
	}
	return out
}

// SourcesWithin returns the sources of o at the end of path, without following the
// parameters of the path's first function to their callers.
func (a *Tracer) SourcesWithin(path []ir.Call, o *ir.Lineage) ir.Sources {
	a.begin()
	c := framesOf(path)
	for up := c; up != nil; up = up.caller {
		up.isolated = true
	}
	return a.eval(c, o)
}
