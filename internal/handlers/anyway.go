package handlers

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// acksAnyway reports whether a function that settles deliveries acks where handling one
// has failed, on all ways and in all cases that it tells apart, or when it is left.
func (p *Set) acksAnyway(f *ir.Func) bool {
	if p.refuses(f, 2) {
		return false
	}
	if gives(f, ir.NodeDefer, catalog.Ack) || p.acksLeaving(f) {
		return true
	}
	if !gives(f, ir.NodeCall, catalog.Ack) {
		return false
	}
	anyway := false
	for i := range f.Blocks {
		for _, id := range f.Blocks[i].Nodes {
			n := f.Nodes[id]
			if n == nil || n.Kind != ir.NodeCall || !n.ErrResult || !p.givesMessage(f, n) || !p.works(f, n) {
				continue
			}
			acks, known := acksAfter(f, n, i)
			if known && !acks {
				return false
			}
			anyway = anyway || known
		}
	}
	return anyway
}

// acksLeaving: a literal that is run when the function is left acks.
func (p *Set) acksLeaving(f *ir.Func) bool {
	return slices.ContainsFunc(f.Nodes, func(n *ir.Node) bool {
		if n == nil || n.Kind != ir.NodeDefer {
			return false
		}
		g := p.prog.Funcs[n.Static]
		return g != nil && g.Parent == f.Symbol && len(g.Blocks) == 1 && gives(g, ir.NodeCall, catalog.Ack)
	})
}

// refuses: a function, or what it calls, gives a delivery back.
func (p *Set) refuses(f *ir.Func, depth int) bool {
	return slices.ContainsFunc(f.Nodes, func(n *ir.Node) bool {
		if n == nil || n.Kind > ir.NodeDefer {
			return false
		}
		return settles(n, catalog.Nack) || settles(n, catalog.Requeue) ||
			depth > 0 && slices.ContainsFunc(p.calls.Resolve(n).Symbols, func(s string) bool { return p.summary.Reach(s).Has(ir.Receives) && p.refuses(p.prog.Funcs[s], depth-1) })
	})
}

// gives: the function itself, or with NodeDefer when it is left, settles a delivery so.
func gives(f *ir.Func, how ir.NodeKind, kind catalog.Kind) bool {
	return slices.ContainsFunc(f.Nodes, func(n *ir.Node) bool { return n != nil && n.Kind == how && settles(n, kind) })
}

func settles(n *ir.Node, kind catalog.Kind) bool {
	return slices.ContainsFunc(n.Effects, func(e ir.Effect) bool { return e.Kind == kind })
}

// acksAfter reports whether all ways from where a call has failed ack; known is false
// where no branch asks.
func acksAfter(f *ir.Func, n *ir.Node, at int) (acks, known bool) {
	acks = true
	for i := range f.Blocks {
		c := f.Blocks[i].Cond
		if c == nil || c.Key != (ir.Key{Kind: 'c', A: n.ID}) || len(f.Blocks[i].Succs) != 2 || c.OnTrue == c.OnFalse {
			continue
		}
		known = true
		succ := f.Blocks[i].Succs[0]
		if c.OnFalse == ir.Yes {
			succ = f.Blocks[i].Succs[1]
		}
		acks = acks && !leavesUnacked(f, succ, f.Blocks[at].Loops)
	}
	if !known && n.Dropped {
		return !leavesUnacked(f, at, f.Blocks[at].Loops), true
	}
	return acks, known
}

// leavesUnacked: some way from a block comes to the next round of a loop, or to the
// function's end, without an ack.
func leavesUnacked(f *ir.Func, from int, heads []int) bool {
	work, seen := []int{from}, map[int]bool{}
	for len(work) > 0 {
		at := work[len(work)-1]
		work = work[:len(work)-1]
		if slices.Contains(heads, at) && at != from {
			return true
		}
		if seen[at] {
			continue
		}
		seen[at] = true
		b := &f.Blocks[at]
		if slices.ContainsFunc(b.Nodes, func(id int) bool { return f.Nodes[id] != nil && settles(f.Nodes[id], catalog.Ack) }) {
			continue
		}
		if len(b.Succs) == 0 {
			return true
		}
		work = append(work, b.Succs...)
	}
	return false
}
