package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
)

// This file narrows the footprint of a handler to a part of one delivery. The whole
// footprint also holds the other cases of a switch on the event type, and the code that
// creates a default row before it is tested.

// footprintAlong returns the footprint of the first function of path. If that is truncated, as
// for a switch over hundreds of events, it omits the calls that cannot run together with path.
func (fd *footprintFinder) footprintAlong(path []ir.Call) *footprint {
	whole := fd.footprintOf(path[0].Func)
	end := slices.IndexFunc(path, func(at ir.Call) bool { return !fd.isLarge(at.Func) })
	if end == 0 {
		return fd.withCallbacks(whole, path)
	}
	if end < 0 || slices.ContainsFunc(path[:end], fd.hasLargeNeighbor) {
		return whole
	}
	return memo.Get(&fd.partialFootprints, [3]ir.Call{path[0], path[end-1], {Func: path[end].Func}}, func([3]ir.Call) *footprint {
		t := fd.newFootprint(path[0].Func)
		for _, at := range path[:end] {
			t.addLocals(at.Func)
		}
		for _, at := range path[:end] {
			for n := range at.Func.Calls() {
				if n != at.Node && cfg.GraphOf(at.Func).OnSamePath(n, at.Node) {
					t.addCall(at.Func, n)
				}
			}
		}
		return t.finish(path[end].Func)
	})
}

// withCallbacks returns whole, the footprint of the first function of path, together with the
// function on path that a helper calls through a parameter. A footprint omits those.
func (fd *footprintFinder) withCallbacks(whole *footprint, path []ir.Call) *footprint {
	for i := len(path) - 2; i > 0; i-- {
		if !callsParameter(path[i].Node) {
			continue
		}
		return memo.Get(&fd.partialFootprints, [3]ir.Call{{Func: path[0].Func}, path[i], {Func: path[i+1].Func}}, func([3]ir.Call) *footprint {
			return fd.newFootprint(path[0].Func).finish(path[0].Func, path[i+1].Func)
		})
	}
	return whole
}

// hasLargeNeighbor reports whether another call on the path of at has a truncated footprint.
func (fd *footprintFinder) hasLargeNeighbor(at ir.Call) bool {
	for n := range at.Func.Calls() {
		if n != at.Node && cfg.GraphOf(at.Func).OnSamePath(n, at.Node) && slices.ContainsFunc(fd.Callees(at.Func, n), fd.isLarge) {
			return true
		}
	}
	return false
}

// changesAfter reports whether a part of the delivery that follows a test satisfies changes.
// The test ends the given block of the last function of path. A call counts only if it may run
// together with the last call of path, and without a failure in between.
func (fd *footprintFinder) changesAfter(path []ir.Call, block int, changes func(*footprint) bool) bool {
	for i, at := range slices.Backward(path) {
		g := cfg.GraphOf(at.Func)
		from := block
		if i < len(path)-1 {
			from = g.BlockOf(at.Node)
		}
		here, failed := g.BlockOf(at.Node), g.OnErrorPath(at.Node)
		follows := func(to int) bool {
			return to != from && g.Follows(from, to) && (g.Follows(to, here) || g.Follows(here, to))
		}
		followsCall := func(n *ir.Node) bool {
			switch {
			case n.Kind == ir.NodeDefer:
				return true
			case g.BlockOf(n) == from:
				return i < len(path)-1 && n.ID > at.Node.ID
			}
			return follows(g.BlockOf(n)) && (failed || !g.OnErrorPath(n))
		}
		if fd.partChanges(at.Func, followsCall, follows, changes) {
			return true
		}
	}
	return false
}

// changesOnPath reports whether a call that may run in the same delivery as the last call of
// path satisfies changes.
func (fd *footprintFinder) changesOnPath(path []ir.Call, changes func(*footprint) bool) bool {
	return slices.ContainsFunc(path, func(at ir.Call) bool {
		g := cfg.GraphOf(at.Func)
		here := g.BlockOf(at.Node)
		onPath := func(block int) bool { return g.Follows(here, block) || g.Follows(block, here) }
		onPathCall := func(n *ir.Node) bool { return n != at.Node && onPath(g.BlockOf(n)) }
		return fd.partChanges(at.Func, onPathCall, onPath, changes)
	})
}

// partChanges reports whether one of the selected calls of f, or the assignments in its
// selected blocks, satisfy changes.
func (fd *footprintFinder) partChanges(f *ir.Func, hasCall func(*ir.Node) bool, hasBlock func(int) bool, changes func(*footprint) bool) bool {
	if changes(&footprint{finder: fd, root: f, hasBlock: hasBlock}) {
		return true
	}
	for n := range f.Calls() {
		if hasCall(n) && changes(fd.footprintOfCall(f, n)) {
			return true
		}
	}
	return false
}

// footprintOfCall returns what the call n of f reads and writes.
func (fd *footprintFinder) footprintOfCall(f *ir.Func, n *ir.Node) *footprint {
	return memo.Get(&fd.callFootprints, n, func(n *ir.Node) *footprint {
		t := fd.newFootprint(f)
		t.seen[f] = true
		t.addCall(f, n)
		return t.finish()
	})
}
