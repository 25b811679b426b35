package cfg

import "github.com/deliverylint/deliverylint/internal/ir"

// Failing are the blocks that a function goes on in where a call has returned an error: its
// own where nobody asks.
func Failing(f *ir.Func, n *ir.Node) []int {
	var out []int
	for i := range f.Blocks {
		for _, a := range f.Blocks[i].Asks {
			if a.Node != n.ID && !f.Nodes[a.Node].CalledOn(n.ID) || len(f.Blocks[i].Succs) != 2 {
				continue
			}
			switch a.Form {
			case ir.AsksError:
				out = append(out, f.Blocks[i].Succs[ir.Btoi(a.Yes)])
			case ir.AsksKind:
				out = append(out, i)
			}
		}
	}
	if len(out) == 0 {
		out = append(out, f.BlockOf(n))
	}
	return out
}
