package paths

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/cfg"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/model"
)

// Ahead reports whether one of some effects may come after the call has failed, in its
// function, itself or deferred, in the same round of its loops.
func (l Level) Ahead(p *model.Program, which func(*ir.Effect) bool) bool {
	f := l.Func
	work := cfg.Failing(f, l.Node)
	seen := map[int]bool{-1: true}
	for len(work) > 0 {
		at := work[len(work)-1]
		work = work[:len(work)-1]
		if seen[at] {
			continue
		}
		seen[at] = true
		b := &f.Blocks[at]
		if slices.ContainsFunc(b.Nodes, func(id int) bool { return does(p, f, f.Nodes[id], which) }) {
			return true
		}
		for _, to := range b.Succs {
			work = append(work, onward(f, b, to)...)
		}
	}
	return false
}

// onward is the next block, or on the way back to the head of a loop, those behind
// the loop.
func onward(f *ir.Func, from *ir.Block, to int) []int {
	if !slices.Contains(from.Loops, to) {
		return []int{to}
	}
	return slices.DeleteFunc(slices.Clone(f.Blocks[to].Succs), func(out int) bool { return slices.Contains(f.Blocks[out].Loops, to) })
}

// does reports whether a node has one of some effects; where a function ends, its
// deferred calls do.
func does(p *model.Program, f *ir.Func, n *ir.Node, which func(*ir.Effect) bool) bool {
	if n.Kind != ir.NodeRunDefers {
		return n.Does(which)
	}
	return slices.ContainsFunc(f.Nodes, func(d *ir.Node) bool {
		if d == nil || d.Kind != ir.NodeDefer {
			return false
		}
		return slices.ContainsFunc(p.Calls.Resolve(d).Symbols, func(s string) bool {
			g := p.IR.Funcs[s]
			return g != nil && slices.ContainsFunc(g.Nodes, func(m *ir.Node) bool {
				return m != nil && m.Kind != ir.NodeRunDefers && does(p, g, m, which)
			})
		})
	})
}
