package valueflow

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// At is the same for the origin of a value at the last of the calls of a path,
// with the functions called as the path says. Of what lies above the path, all
// callers are meant.
func (a *Provenance) At(path []ir.Call, o *ir.Lineage) ir.Sources {
	a.steps = 0
	return a.eval(chain(path), o, 0)
}

// SumsAt are the sums that the value is or contains, of fields of what was stored.
func (a *Provenance) SumsAt(path []ir.Call, o *ir.Lineage) []ir.Sum {
	return a.asking(&met{wantsSums: true}, chain(path), o).sums
}

// meets is what a question for an origin comes by.
func (a *Provenance) meets(c *calling, o *ir.Lineage) *met { return a.asking(&met{}, c, o) }

func (a *Provenance) asking(out *met, c *calling, o *ir.Lineage) *met {
	a.steps, a.met = 0, out
	a.eval(c, o, 0)
	a.met = nil
	return out
}

// Made says what a value at the last of the calls of a path is made from: the parameters
// of the path's first function, constants, and what else there is.
type Made struct {
	Params []ir.LineageRef
	Consts []string
	Rest   ir.Sources
}

// MadeAt asks for one path, whoever calls its first function.
func (a *Provenance) MadeAt(path []ir.Call, o *ir.Lineage) Made {
	c := chain(path)
	top := c
	for top.up != nil && top.up.f != nil {
		top = top.up
	}
	top.alone = true
	a.steps = 0
	out := &met{wantsParams: true}
	a.met = out
	rest := a.eval(c, o, 0)
	a.met = nil
	slices.Sort(out.consts)
	return Made{out.params, slices.Compact(out.consts), rest}
}

func chain(path []ir.Call) *calling {
	c := &calling{}
	for i, l := range path {
		next := &calling{f: l.Func}
		if i > 0 {
			next.up, next.node = c, path[i-1].Node
		}
		c = next
	}
	return c
}

// sum is what a sum is made from, and where somebody asks for sums notes it.
func (a *Provenance) sum(c *calling, r ir.LineageRef, depth int) ir.Sources {
	if r.Index >= len(c.f.Sums) {
		return ir.FromElsewhere
	}
	s := c.f.Sums[r.Index]
	if met := a.met; met != nil && met.wantsSums {
		active := a.active
		a.met, a.active = nil, map[activeRef]bool{}
		if a.eval(c, s.Base, depth).Has(ir.FromStored) {
			met.sums = append(met.sums, s)
		}
		a.met, a.active = met, active
	}
	return a.eval(c, s.All, depth)
}

// targetsIn are the functions that a call runs in a function that was entered by a
// known call: a function that is handed in is the one that this call hands in.
func (a *Provenance) targetsIn(c *calling, n *ir.Node) []string {
	if n.Dynamic == nil || n.Static != "" {
		return a.Targets(c.f, n)
	}
	v, at := n.Dynamic, c
	for range 2 * ir.FuncDepth {
		if v, _ = v.Content(ir.FuncDepth); v == nil || at == nil {
			break
		}
		switch v.Kind {
		case ir.ValueFunc, ir.ValueClosure:
			return []string{v.Name}
		case ir.ValueParam, ir.ValueFree:
			v, at = at.given(v)
			continue
		}
		break
	}
	return a.Targets(c.f, n)
}

// given is what a parameter or captured variable was given, nil if that is not known.
func (c *calling) given(v *ir.Value) (*ir.Value, *calling) {
	if v.Kind == ir.ValueParam {
		if c.up == nil || c.node == nil || v.Index >= len(c.node.Args) || c.node.Entry != nil {
			return nil, nil
		}
		return c.node.Args[v.Index], c.up
	}
	up := c.up
	for up != nil && up.f.Symbol != c.f.Parent {
		up = up.up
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

// located is a lineage in the function that it belongs to.
type located struct {
	c *calling
	o *ir.Lineage
}

// leads are the lineages of other functions that a reference stands for; none where
// these are not known.
func (a *Provenance) leads(c *calling, r ir.LineageRef) []located {
	switch r.Kind {
	case ir.RefParam:
		return a.leadsUp(c, r)
	case ir.RefFree:
		if x, ok := a.captured(c, r); ok {
			return []located{x}
		}
	case ir.RefCall, ir.RefChange:
		return a.leadsInto(c, r)
	case ir.RefCapture:
		if x, ok := a.stored(c, r); ok {
			return []located{x}
		}
	}
	return nil
}

func (a *Provenance) leadsUp(c *calling, r ir.LineageRef) []located {
	if x, ok := a.argument(c, r); ok {
		return []located{x}
	}
	if c.alone || a.graph.handlers.IsMessageParam(c.f, r.Index) {
		return nil
	}
	var out []located
	for _, s := range a.callers(c.f) {
		out = append(out, located{&calling{f: s.f}, selected(s.n.From, ir.LineageRef{Result: r.Index, Field: r.Field})})
	}
	return out
}

// argument is what the call that the function was entered by gives for a parameter; false
// where that call is not known.
func (a *Provenance) argument(c *calling, r ir.LineageRef) (located, bool) {
	if c.node == nil || c.up == nil || !slices.Contains(a.Targets(c.up.f, c.node), c.f.Symbol) {
		return located{}, false
	}
	return located{c.up, selected(c.node.From, ir.LineageRef{Result: r.Index, Field: r.Field})}, true
}

// captured is what the function that a literal stands in gives it; false where that
// function is not known.
func (a *Provenance) captured(c *calling, r ir.LineageRef) (located, bool) {
	up := c.up
	for up != nil && up.f.Symbol != c.f.Parent {
		up = up.up
	}
	if up == nil && !c.alone {
		up = &calling{f: a.graph.prog.Funcs[c.f.Parent]}
	}
	if up == nil || up.f == nil {
		return located{}, false
	}
	for _, b := range up.f.Bound {
		if b.Closure == c.f.Symbol && r.Index < len(b.From) {
			return located{up, selected(b.From, ir.LineageRef{Result: r.Index, Field: r.Field})}, true
		}
	}
	return located{up, nil}, true
}

// stored is what a literal stores in a variable that it captures; false where the literal
// is not known.
func (a *Provenance) stored(c *calling, r ir.LineageRef) (located, bool) {
	if r.Index >= len(c.f.Bound) {
		return located{}, false
	}
	g := a.graph.prog.Funcs[c.f.Bound[r.Index].Closure]
	if g == nil {
		return located{}, false
	}
	return located{&calling{f: g, up: c, alone: c.alone}, selected(g.FreeOuts, r)}, true
}

// leadsInto are what a call may run, and where such a function only chooses by what it is
// given, that too; none where nobody has read any.
func (a *Provenance) leadsInto(c *calling, r ir.LineageRef) []located {
	if r.Index >= len(c.f.Nodes) || c.f.Nodes[r.Index] == nil {
		return nil
	}
	n := c.f.Nodes[r.Index]
	var out []located
	for _, t := range a.targetsIn(c, n) {
		g := a.graph.prog.Funcs[t]
		if g == nil {
			continue
		}
		list := g.ReturnFrom
		if r.Kind == ir.RefChange {
			list = g.Outs
		}
		o := selected(list, r)
		out = append(out, located{&calling{f: g, node: n, up: c, alone: c.alone}, o})
		if r.Kind == ir.RefCall && len(o.Constants()) > 1 && o.Chooses() {
			for _, arg := range n.From {
				out = append(out, located{c, arg})
			}
		}
		if a.decides && r.Kind == ir.RefCall && r.Result == g.BoolResult {
			out = append(out, a.decided(&calling{f: g, node: n, up: c, alone: c.alone})...)
		}
	}
	return out
}

// decided are what a function that only answers yes or no branches on, but for whether
// something is there.
func (a *Provenance) decided(c *calling) []located {
	if a.graph.summary.Reach(c.f.Symbol)&(ir.Writes|ir.Publishes|ir.Outboxes|ir.Transacts|ir.Outside) != 0 {
		return nil
	}
	var out []located
	for i := range c.f.Blocks {
		if fork := c.f.Blocks[i].Fork; fork != nil && fork.Found == ir.SideEither {
			out = append(out, located{c, fork.From})
		}
	}
	return out
}

// Within is what a value at the last of the calls of a path is made from by the
// functions that the first of them enters; what is handed to these is from
// elsewhere.
func (a *Provenance) Within(path []ir.Call, o *ir.Lineage) ir.Sources {
	a.steps = 0
	c := chain(path)
	for up := c; up != nil; up = up.up {
		up.alone = true
	}
	return a.eval(c, o, 0)
}
