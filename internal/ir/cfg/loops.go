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
		side := b.If.SideWith(ir.No)
		if !b.If.TestsErrorOf(n) || side < 0 { // a test for one specific error has no such side
			continue
		}
		good, bad := b.Succs[side], b.Succs[1-side]
		if !slices.Contains(f.Blocks[good].Loops, head) && slices.Contains(f.Blocks[bad].Loops, head) {
			out = append(out, bad)
		}
	}
	return out
}

// InnermostLoop returns the head of the innermost loop around block, or -1.
func InnermostLoop(f *ir.Func, block int) int {
	loops := f.Blocks[block].Loops
	if len(loops) == 0 {
		return -1
	}
	return loops[len(loops)-1]
}

// Selections returns the branches in the loop around the call each that decide whether an item is appended
// to a list, which the call all is given after that loop:
//
//	for _, x := range items { if each(x) { list = append(list, x) } }; all(list)
func Selections(f *ir.Func, each, all *ir.Node) (decisions []Decision) {
	head := InnermostLoop(f, f.BlockOf(each))
	if head < 0 || InLoop(f, f.BlockOf(all), head) {
		return nil
	}
	for n := range f.Calls() {
		if n.IsBuiltin() && n.Text == "append" && InLoop(f, f.BlockOf(n), head) && all.UsesResultOf(n) {
			decisions = append(decisions, GraphOf(f).Decisions(n)...)
		}
	}
	return decisions
}

// InLoop reports whether block belongs to the loop with the given head. An edge
// from block to head is then a back edge.
func InLoop(f *ir.Func, block, head int) bool { return slices.Contains(f.Blocks[block].Loops, head) }

// Repeats reports whether the loop with the given head can complete a round if it takes only the
// edges that satisfy takes. An edge is a block and an index into its successors.
func Repeats(f *ir.Func, head int, takes func(block, side int) bool) bool {
	next := func(block int) (succs []int) {
		for side, to := range f.Blocks[block].Succs {
			if InLoop(f, to, head) && takes(block, side) {
				succs = append(succs, to)
			}
		}
		return succs
	}
	return Reaches(func(block int) bool { return block == head }, next, next(head)...)
}

// EndsLoop reports whether the edge from block from to head sets the loop's
// condition variable to false.
func EndsLoop(f *ir.Func, head, from int) bool {
	b := &f.Blocks[head]
	if b.If == nil || b.If.Key.Kind != ir.KeyPhi || b.If.Outcome(0) != ir.Yes {
		return false
	}
	i := slices.Index(b.Preds, from)
	for _, phi := range b.Phis {
		if phi.Key == b.If.Key && i >= 0 && i < len(phi.From) {
			return !phi.From[i].Key.IsTracked() && phi.From[i].Const == ir.No
		}
	}
	return false
}

// InInfiniteLoop reports whether block belongs to a loop without an exit.
func InInfiniteLoop(f *ir.Func, block int) bool {
	return slices.ContainsFunc(f.Blocks[block].Loops, func(head int) bool {
		return !slices.ContainsFunc(f.Blocks, func(b ir.Block) bool {
			return slices.Contains(b.Loops, head) &&
				slices.ContainsFunc(b.Succs, func(s int) bool { return !slices.Contains(f.Blocks[s].Loops, head) })
		})
	})
}

// Order returns the reachable blocks of f in reverse postorder, with the body of each
// loop before its exits and the true side of a branch before the false side.
func Order(f *ir.Func) []int {
	var order []int
	seen := make([]bool, len(f.Blocks))
	var visit func(int)
	visit = func(b int) {
		if seen[b] {
			return
		}
		seen[b] = true
		for i := 0; InLoop(f, b, b) && i < len(f.Blocks); i++ {
			for _, succ := range f.Blocks[i].Succs {
				if InLoop(f, i, b) && !InLoop(f, succ, b) {
					visit(succ)
				}
			}
		}
		for _, succ := range slices.Backward(f.Blocks[b].Succs) {
			visit(succ)
		}
		order = append(order, b)
	}
	visit(0)
	slices.Reverse(order)
	return order
}
