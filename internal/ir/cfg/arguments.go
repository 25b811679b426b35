package cfg

import "github.com/deliverylint/deliverylint/internal/ir"

// An Edge is one side of the branch that ends a block.
type Edge struct{ Block, Side int }

// ExcludedEdges returns the edges that f cannot take when it is called with the given arguments.
func ExcludedEdges(f *ir.Func, params []ir.Argument) (edges []Edge) {
	for i := range f.Blocks {
		if side := f.Blocks[i].If.SideFor(params); side >= 0 {
			edges = append(edges, Edge{i, 1 - side})
		}
	}
	return edges
}

// MayRunWith reports whether f may reach n when it is called with the given arguments.
// It does not if a branch or type assertion requires another constant or type.
func MayRunWith(f *ir.Func, n *ir.Node, params []ir.Argument) bool {
	for i, arg := range params[:min(len(params), len(f.Params))] {
		if want := f.Params[i].Asserted; want != "" && arg.Type != "" && arg.Type != want {
			return false
		}
	}
	if len(params) == 0 || ExcludedEdges(f, params) == nil {
		return true
	}
	home := f.BlockOf(n)
	return home < 0 || Reaches(func(block int) bool { return block == home }, func(block int) []int {
		b := &f.Blocks[block]
		if side := b.If.SideFor(params); side >= 0 {
			return b.Succs[side : side+1]
		}
		return b.Succs
	}, 0)
}
