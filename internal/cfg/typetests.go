package cfg

import "github.com/deliverylint/deliverylint/internal/ir"

// MayRunWith reports whether f may reach n if its interface parameters hold the given
// concrete types. It does not if a type switch or assertion requires another type.
// An unknown type is "" or missing.
func MayRunWith(f *ir.Func, n *ir.Node, params []string) bool {
	if len(params) == 0 {
		return true
	}
	for i, actual := range params[:min(len(params), len(f.Params))] {
		if want := f.Params[i].Asserted; want != "" && actual != "" && actual != want {
			return false
		}
	}
	home := f.BlockOf(n)
	return home < 0 || Reaches(func(block int) bool { return block == home }, func(block int) []int {
		b := &f.Blocks[block]
		if t := b.If; t != nil && t.Type != "" && t.Param < len(params) && params[t.Param] != "" {
			side := t.CaseSide ^ ir.Btoi(params[t.Param] != t.Type)
			return b.Succs[side : side+1]
		}
		return b.Succs
	}, 0)
}
