package valueflow

import "github.com/deliverylint/deliverylint/internal/base/limit"

// This file traverses solved flows to find their leaves.

// visitNearest calls do for roots and, transitively, for the parts that satisfy want. If
// there are too many, it takes those nearest to the roots. In a very large program most
// values depend on most reads, and each query would cover the whole graph.
//
// A part without a read, delta or generator must not satisfy want: whether it is listed at all depends
// on the order of earlier queries.
func (g *Graph) visitNearest(bound limit.Limit, want func(*flow) bool, do func(*flow), roots ...*flow) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if !g.collect(bound.Max(), want, roots, false) {
		// Reaching NearbyFlows loses nothing, because the caller then searches further.
		if bound != limit.NearbyFlows {
			g.prog.Limits.Record(bound, "")
		}
		g.collect(bound.Max(), want, roots, true)
	}
	for _, v := range g.collected {
		do(v)
	}
}

// collect sets g.collected to roots and their wanted parts, in depth-first or breadth-first
// order. It follows at most left dependences, and reports whether that was enough.
func (g *Graph) collect(left int, want func(*flow) bool, roots []*flow, breadthFirst bool) bool {
	g.mark++
	g.collected = g.collected[:0]
	var add func(*flow)
	addParts := func(v *flow) {
		for i := 0; i < len(v.parts) && left >= 0; i++ {
			if p := v.parts[i].flow; want(p) {
				left--
				add(p)
			}
		}
	}
	add = func(v *flow) {
		if v.mark == g.mark {
			return
		}
		v.mark, g.collected = g.mark, append(g.collected, v)
		if !breadthFirst {
			addParts(v)
		}
	}
	for _, v := range roots {
		add(v)
	}
	for i := 0; breadthFirst && i < len(g.collected); i++ {
		addParts(g.collected[i])
	}
	return left >= 0
}
