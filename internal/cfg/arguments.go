package cfg

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// MayRunWith reports whether f may reach n when it is called with the given arguments.
// It does not if a branch or type assertion requires another constant or type.
func MayRunWith(f *ir.Func, n *ir.Node, params []ir.Argument) bool {
	for i, arg := range params[:min(len(params), len(f.Params))] {
		if want := f.Params[i].Asserted; want != "" && arg.Type != "" && arg.Type != want {
			return false
		}
	}
	if len(params) == 0 || !slices.ContainsFunc(f.Blocks, func(b ir.Block) bool { return b.If.SideFor(params) >= 0 }) {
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
