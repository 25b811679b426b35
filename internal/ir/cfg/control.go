package cfg

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// A Decision is a conditional branch and the side of it that a node requires.
type Decision struct {
	*ir.Block
	// Index is the index of the block in its function.
	Index int
	Side  int
	// Dominates reports whether every path to the node passes the branch.
	Dominates bool
}

// Decisions returns the branches that decide whether n runs in the current iteration.
func (g *Graph) Decisions(n *ir.Node) []Decision { return g.DecisionsAt(g.BlockOf(n)) }

// DecisionsAt is like Decisions for a block.
func (g *Graph) DecisionsAt(block int) []Decision { return slices.Clone(g.sharedDecisions(block)) }

// sharedDecisions is like DecisionsAt, but the result must not be modified.
func (g *Graph) sharedDecisions(block int) []Decision {
	if len(g.blocks) == 0 { // the function has no body
		return nil
	}
	if known := g.blocks[block].decisions.Load(); known != nil {
		return *known
	}
	var out []Decision
	for i := range g.Func.Blocks {
		if side := g.RequiredSide(i, block); side >= 0 {
			out = append(out, Decision{&g.Func.Blocks[i], i, side, g.Dominates(i, block)})
		}
	}
	g.blocks[block].decisions.Store(&out)
	return out
}

// Dominates reports whether every path from the entry to block b passes block a.
func (g *Graph) Dominates(a, b int) bool {
	bypasses := g.blocks[a].bypasses.Load()
	if bypasses == nil {
		bypasses = new(newBitset(len(g.blocks)))
		bypasses.add(a)
		g.addReachable(*bypasses, 0)
		g.blocks[a].bypasses.Store(bypasses)
	}
	return a == b || !bypasses.has(b)
}

// addReachable adds to seen the blocks that from reaches without passing one that seen has.
func (g *Graph) addReachable(seen bitset, from int) {
	if seen.has(from) {
		return
	}
	seen.add(from)
	for _, next := range g.Func.Blocks[from].Succs {
		g.addReachable(seen, next)
	}
}

// Outcome returns the state of the tested error or bool on the required side.
func (d Decision) Outcome() ir.Outcome {
	if d.If == nil || d.If.Handle != nil {
		return ir.Unknown
	}
	return d.If.Outcome(d.Side)
}

// RequiresError reports whether the node runs only if the tested error is not nil.
func (d Decision) RequiresError() bool {
	return d.Dominates && d.Outcome() == ir.Yes && d.If.TestsError()
}

// OnErrorPath reports whether one of the calls runs only after an error in its function.
// An expected error, such as sql.ErrNoRows, does not count.
func OnErrorPath(calls []ir.Call) bool {
	return slices.ContainsFunc(calls, func(c ir.Call) bool { return GraphOf(c.Func).OnErrorPath(c.Node) })
}

// OnErrorPath is like the function [OnErrorPath], for one call.
func (g *Graph) OnErrorPath(n *ir.Node) bool {
	decisions := g.sharedDecisions(g.BlockOf(n))
	testsKind := func(d Decision) bool { return d.RequiresError() && d.If.SideWith(ir.No) < 0 }
	return slices.ContainsFunc(decisions, func(d Decision) bool {
		return d.RequiresError() && !slices.ContainsFunc(decisions, func(other Decision) bool { return testsKind(other) && other.If.Key == d.If.Key })
	})
}

// Sources returns the calls of f whose error or bool result the value k may be.
func Sources(f *ir.Func, k ir.Key) []*ir.Node {
	var out []*ir.Node
	for k := range Reachable(func(k ir.Key) (next []ir.Key) {
		for _, b := range f.Blocks {
			for _, phi := range b.Phis {
				for _, from := range phi.From {
					if phi.Key == k {
						next = append(next, from.Key)
					}
				}
			}
		}
		for n := range f.All() {
			if n.Kind == ir.NodeStore && n.Key == k && k.IsTracked() {
				next = append(next, n.Err.Key)
			}
		}
		return next
	}, k) {
		if n := f.CallOf(k); n != nil {
			out = append(out, n)
		}
	}
	return out
}
