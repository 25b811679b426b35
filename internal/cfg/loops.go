package cfg

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// RetryBlocks returns the blocks in which a loop continues after n fails, for the
// branches that leave the loop when n succeeds.
func RetryBlocks(f *ir.Func, n *ir.Node) []int {
	if !n.InLoop || !n.ErrResult {
		return nil
	}
	at := f.BlockOf(n)
	if at < 0 || len(f.Blocks[at].Loops) == 0 {
		return nil
	}
	var out []int
	head := InnermostLoop(f, at)
	for i := range f.Blocks {
		b := &f.Blocks[i]
		c := b.Cond
		if c == nil || c.Kind || len(b.Succs) != 2 || c.Key != (ir.Key{Kind: 'c', Index: n.ID}) {
			continue
		}
		good, bad := b.Succs[0], b.Succs[1]
		switch ir.No {
		case c.OnTrue:
		case c.OnFalse:
			good, bad = bad, good
		default:
			continue // it is told what failure it is
		}
		if !slices.Contains(f.Blocks[good].Loops, head) && slices.Contains(f.Blocks[bad].Loops, head) {
			out = append(out, bad)
		}
	}
	return out
}

// InnermostLoop is the head of the innermost loop that a block is in, -1 without one.
func InnermostLoop(f *ir.Func, block int) int {
	loops := f.Blocks[block].Loops
	if len(loops) == 0 {
		return -1
	}
	return loops[len(loops)-1]
}
