package valueflow

import (
	"hash/maphash"
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// This file gives equal frames and lineages one address, by which their answers are cached.
// Its functions require Graph.mu.

// A frameKey identifies a canonical frame. Its caller is canonical too.
type frameKey struct {
	f      *ir.Func
	node   *ir.Node
	caller *frame
}

func (g *Graph) internFrame(key frameKey) *frame {
	c := g.frames[key]
	if c == nil {
		c = &frame{f: key.f, node: key.node, caller: key.caller}
		c.canonical, g.frames[key] = c, c
	}
	return c
}

// intern returns the canonical frame with the call chain of c.
func (g *Graph) intern(c *frame) *frame {
	if c == nil {
		return nil
	}
	if c.canonical == nil {
		c.canonical = g.internFrame(frameKey{c.f, c.node, g.intern(c.caller)})
	}
	return c.canonical
}

// internPath returns the canonical frame for the last function of path.
func (g *Graph) internPath(path []ir.Call) (c *frame) {
	if len(path) == 0 {
		return g.internFrame(frameKey{})
	}
	var call *ir.Node
	for _, at := range path {
		c, call = g.internFrame(frameKey{at.Func, call, c}), at.Node
	}
	return c
}

var lineageSeed = maphash.MakeSeed()

// internLineage returns the first lineage that has the same flow as o. Callers select the column
// or field of an operand anew for each query, so its address would never be seen again.
func (g *Graph) internLineage(o *ir.Lineage) *ir.Lineage {
	if o == nil {
		return nil
	}
	key := uint64(o.Sources)
	for _, r := range o.Refs {
		key = 31*key + maphash.String(lineageSeed, r.Field) + uint64(r.Index)<<16 + uint64(r.Result)<<8 + uint64(r.Kind)
	}
	for _, f := range o.Fields {
		key = 31*key + maphash.Comparable(lineageSeed, f.Of)
	}
	for _, c := range o.Consts {
		key = 31*key + maphash.String(lineageSeed, c)
	}
	for ; ; key++ {
		switch known := g.lineages[key]; {
		case known == nil:
			g.lineages[key] = o
			return o
		case known == o, haveSameFlow(known, o):
			return known
		}
	}
}

// haveSameFlow reports whether x and y agree in all that a [Tracer] reads.
func haveSameFlow(x, y *ir.Lineage) bool {
	return x.Sources == y.Sources && x.Scaling == y.Scaling && x.Locality == y.Locality &&
		slices.Equal(x.Refs, y.Refs) && slices.Equal(x.Fields, y.Fields) && slices.Equal(x.Consts, y.Consts)
}
