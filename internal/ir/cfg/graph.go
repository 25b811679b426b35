package cfg

import (
	"iter"
	"slices"
	"sync/atomic"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// Reachable yields each block that can be reached from start, including start, in
// depth-first order. next returns the blocks that follow a block; it is called
// once for each, after the block has been yielded.
func Reachable[Block comparable](next func(Block) []Block, start ...Block) iter.Seq[Block] {
	return func(yield func(Block) bool) {
		seen := map[Block]bool{}
		for stack := slices.Clone(start); len(stack) > 0; {
			b := stack[len(stack)-1]
			stack = stack[:len(stack)-1]
			if seen[b] {
				continue
			}
			seen[b] = true
			if !yield(b) {
				return
			}
			stack = append(stack, next(b)...)
		}
	}
}

// Reaches reports whether a block that [Reachable] yields satisfies goal.
func Reaches[Block comparable](goal func(Block) bool, next func(Block) []Block, start ...Block) bool {
	for b := range Reachable(next, start...) {
		if goal(b) {
			return true
		}
	}
	return false
}

// HasNode reports whether a node in the given block of f satisfies match.
func HasNode(f *ir.Func, block int, match func(*ir.Node) bool) bool {
	return slices.ContainsFunc(f.Blocks[block].Nodes, func(id int) bool { return f.Nodes[id] != nil && match(f.Nodes[id]) })
}

// A Graph answers reachability queries within one iteration of a function's loops. It is safe
// for concurrent use.
type Graph struct {
	Func    *ir.Func
	blockOf []int32 // by node ID
	blocks  []blockFacts
}

// blockFacts holds what is known about one block. Each field is computed on first use.
type blockFacts struct {
	ancestors atomic.Pointer[bitset]
	// bypasses holds the block itself and those that the entry reaches without it.
	bypasses  atomic.Pointer[bitset]
	decisions atomic.Pointer[[]Decision]
}

// GraphOf returns the graph of f, which all callers share. The blocks of f must not change afterwards.
func GraphOf(f *ir.Func) *Graph {
	if g, ok := f.Control.Load().(*Graph); ok {
		return g
	}
	g := &Graph{f, make([]int32, len(f.Nodes)), make([]blockFacts, len(f.Blocks))}
	for i := range f.Blocks {
		for _, id := range f.Blocks[i].Nodes {
			g.blockOf[id] = int32(i)
		}
	}
	f.Control.Store(g)
	return g
}

// BlockOf returns the block of n, or the entry block if n is not a node of the
// function.
func (g *Graph) BlockOf(n *ir.Node) int {
	if n == nil || n.ID >= len(g.blockOf) || g.Func.Nodes[n.ID] != n {
		return 0
	}
	return int(g.blockOf[n.ID])
}

// reaches reports whether a possibly empty path without back edges connects two blocks.
func (g *Graph) reaches(from, to int) bool {
	if from == to {
		return true
	}
	ancestors := g.blocks[to].ancestors.Load()
	if ancestors == nil {
		ancestors = new(newBitset(len(g.blocks)))
		g.addAncestors(*ancestors, to)
		g.blocks[to].ancestors.Store(ancestors)
	}
	return ancestors.has(from)
}

// addAncestors adds to set the blocks that lead to block without a back edge.
func (g *Graph) addAncestors(set bitset, block int) {
	for _, pred := range g.Func.Blocks[block].Preds {
		// Preds also lists the edges that a panic takes, which Succs omits.
		if !set.has(pred) && !InLoop(g.Func, pred, block) && slices.Contains(g.Func.Blocks[pred].Succs, block) {
			set.add(pred)
			g.addAncestors(set, pred)
		}
	}
}

func without(blocks []int, excluded ...int) []int {
	return slices.DeleteFunc(slices.Clone(blocks), func(b int) bool { return slices.Contains(excluded, b) })
}

// LeadsTo reports whether the given side of block branch reaches block to.
func (g *Graph) LeadsTo(branch, side, to int) bool {
	succ := g.Func.Blocks[branch].Succs[side]
	return !InLoop(g.Func, branch, succ) && g.reaches(succ, to)
}

// RequiredSide returns the side that block branch must take to reach block to. It
// returns -1 if both sides or neither reach it, or if branch is only the
// condition of a loop around it.
func (g *Graph) RequiredSide(branch, to int) int {
	if len(g.Func.Blocks[branch].Succs) != 2 || InLoop(g.Func, to, branch) {
		return -1
	}
	onTrue, onFalse := g.LeadsTo(branch, 0, to), g.LeadsTo(branch, 1, to)
	if onTrue == onFalse {
		return -1
	}
	return ir.Btoi(onFalse)
}

// SkipsIfEqual reports whether branch, an == or != test, bypasses block at when its operands are equal.
func (g *Graph) SkipsIfEqual(branch *ir.Predicate, at int) bool {
	return (g.RequiredSide(g.BlockOfBranch(branch), at) == 1) == (branch.Op == "==")
}

// BlockOfBranch returns the block that branch ends.
func (g *Graph) BlockOfBranch(branch *ir.Predicate) int {
	return slices.IndexFunc(g.Func.Blocks, func(b ir.Block) bool { return b.If == branch })
}

// SkippingBranch returns the first branch that satisfies match and bypasses block
// at when the record that it tests is found, or nil.
func (g *Graph) SkippingBranch(at int, match func(*ir.Predicate) bool) *ir.Predicate {
	for i := range g.Func.Blocks {
		b := g.Func.Blocks[i].DataTest()
		if b == nil {
			continue
		}
		if side := g.RequiredSide(i, at); side >= 0 && MayBeFoundSide(b, 1-side) && match(b) {
			return b
		}
	}
	return nil
}

// MayBeFoundSide reports whether b may take the given side because the record
// that it tests exists.
func MayBeFoundSide(b *ir.Predicate, side int) bool {
	switch b.Found {
	case ir.SideEither:
		return true
	case ir.SideTrue:
		return side == 0
	case ir.SideFalse:
		return side == 1
	}
	return false
}

// OnSamePath reports whether some path runs both a and b.
func (g *Graph) OnSamePath(a, b *ir.Node) bool {
	x, y := g.BlockOf(a), g.BlockOf(b)
	return g.reaches(x, y) || g.reaches(y, x)
}

// Before reports whether some path runs a before b.
func (g *Graph) Before(a, b *ir.Node) bool {
	x, y := g.BlockOf(a), g.BlockOf(b)
	if x == y {
		return a.ID < b.ID
	}
	return g.reaches(x, y)
}

// Precedes is like [Graph.Before], but a node in a loop also precedes the code after the
// loop. Before misses that code if the only path to it takes the back edge.
func (g *Graph) Precedes(a, b *ir.Node) bool {
	to := g.BlockOf(b)
	return g.Before(a, b) || g.followsLoop(g.BlockOf(a), to)
}

// AlwaysPrecedes reports whether every path to b runs a first.
func (g *Graph) AlwaysPrecedes(a, b *ir.Node) bool {
	return g.Before(a, b) && g.Dominates(g.BlockOf(a), g.BlockOf(b))
}

// Follows reports whether block to is block from, or may run after it in the same iteration
// or once a loop around from has ended.
func (g *Graph) Follows(from, to int) bool {
	return g.reaches(from, to) || g.followsLoop(from, to)
}

// followsLoop reports whether block to may run once a loop around block from has ended.
func (g *Graph) followsLoop(from, to int) bool {
	leadsOut := func(head int) bool { return !InLoop(g.Func, to, head) && g.reaches(head, to) }
	return slices.ContainsFunc(g.Func.Blocks[from].Loops, leadsOut)
}

// MayPanic reports whether a path through f ends without returning.
func MayPanic(f *ir.Func) bool {
	for i, b := range f.Blocks {
		if len(b.Succs) == 0 && !HasNode(f, i, func(n *ir.Node) bool { return n.Kind == ir.NodeReturn }) {
			return true
		}
	}
	return false
}
