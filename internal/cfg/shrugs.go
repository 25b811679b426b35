package cfg

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// Shrugs reports whether a function calls others after a call in it has failed, and
// the same ones after it has succeeded. Another round of a loop is no going on.
func Shrugs(f *ir.Func, n *ir.Node) bool {
	key := ir.Key{Kind: 'c', A: n.ID}
	at := f.BlockOf(n)
	if at < 0 {
		return false
	}
	for _, b := range f.Blocks {
		c := b.Cond
		if c == nil || c.Key != key || len(b.Succs) != 2 || c.OnTrue == ir.Unknown || c.OnFalse == ir.Unknown {
			continue
		}
		failed, went := b.Succs[0], b.Succs[1]
		if c.OnTrue == ir.No {
			failed, went = went, failed
		}
		stop := f.Blocks[at].Loops
		after, well := Ahead(f, failed, stop), Ahead(f, went, stop)
		return both(f, after, well)
	}
	return false
}

// both: some call is ahead on both branches.
func both(f *ir.Func, one, other map[int]bool) bool {
	for i := range f.Blocks {
		if one[i] && other[i] && slices.ContainsFunc(f.Blocks[i].Nodes, func(id int) bool { return f.Nodes[id].Kind == ir.NodeCall }) {
			return true
		}
	}
	return false
}

// Ahead are the blocks that can be reached from one, it included, but for some.
func Ahead(f *ir.Func, from int, but []int) map[int]bool {
	out, work := map[int]bool{}, []int{from}
	for len(work) > 0 {
		i := work[0]
		work = work[1:]
		if !out[i] && !slices.Contains(but, i) {
			out[i] = true
			work = append(work, f.Blocks[i].Succs...)
		}
	}
	return out
}
