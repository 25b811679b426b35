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
