package cfg

import (
	"maps"
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// Outcomes holds the errors and bools whose state is known.
type Outcomes map[ir.Key]ir.Outcome

// Of returns the state of source.
func (o Outcomes) Of(source ir.OutcomeSource) ir.Outcome {
	switch known := o[source.Key]; {
	case source.Const != ir.Unknown:
		return source.Const
	case source.Negated && known == ir.Yes:
		return ir.No
	case source.Negated && known == ir.No:
		return ir.Yes
	default:
		return known
	}
}

func (o Outcomes) set(key ir.Key, state ir.Outcome) {
	if key.IsTracked() && state != ir.Unknown {
		o[key] = state
	} else {
		delete(o, key)
	}
}

// An Aftermath describes the paths from a call whose outcome is given to another node, the goal.
type Aftermath struct {
	// Known holds what all of the paths agree on at the goal. It is nil if there is no path.
	Known Outcomes
	// Open lists the branches on the way that can bypass the goal, and that the outcome does
	// not decide.
	Open []Decision
}

// ReachesGoal reports whether there is a path.
func (a Aftermath) ReachesGoal() bool { return a.Known != nil }

// After follows the paths from call to goal. A path ends if it repeats the call, or starts
// another iteration of a loop around both.
func (g *Graph) After(call *ir.Node, given Outcomes, goal *ir.Node) Aftermath {
	f, home, target := g.Func, g.BlockOf(call), g.BlockOf(goal)
	var result Aftermath
	in, open := map[int]Outcomes{home: {}}, map[int]Decision{}
	maps.Copy(in[home], given)
	for work := []int{home}; len(work) > 0; work = work[1:] {
		at := work[0]
		b, known := &f.Blocks[at], maps.Clone(in[at])
		for _, id := range b.Nodes[slices.Index(b.Nodes, call.ID)+1:] {
			switch n := f.Nodes[id]; {
			case n == goal:
				result.Known = maps.Clone(known)
			case n != nil && n.Kind == ir.NodeStore:
				known.set(n.Key, known.Of(n.Err))
			}
		}
		sides := known.possibleSides(b)
		if side := g.RequiredSide(at, target); side >= 0 && len(sides) == 2 {
			open[at] = Decision{b, at, side, g.Dominates(at, target)}
		}
		for _, side := range sides {
			to := b.Succs[side]
			if to == home || InLoop(f, home, to) && InLoop(f, target, to) {
				continue
			}
			next, old := known.acrossEdge(f, at, side), in[to]
			if old != nil {
				maps.DeleteFunc(next, func(k ir.Key, state ir.Outcome) bool { return old[k] != state })
			}
			if old == nil || len(next) < len(old) {
				in[to], work = next, append(work, to)
			}
		}
	}
	for _, at := range slices.Sorted(maps.Keys(open)) {
		result.Open = append(result.Open, open[at])
	}
	return result
}

func (o Outcomes) possibleSides(b *ir.Block) (sides []int) {
	for side := range b.Succs {
		if b.If == nil || !b.If.Contradicts(side, o[b.If.Key]) {
			sides = append(sides, side)
		}
	}
	return sides
}

// acrossEdge returns what is known on entering the given successor of a block.
func (o Outcomes) acrossEdge(f *ir.Func, block, side int) Outcomes {
	b, onEdge := &f.Blocks[block], maps.Clone(o)
	if state := b.If.Outcome(side); state != ir.Unknown {
		onEdge.set(b.If.Key, state)
	}
	to, out := &f.Blocks[b.Succs[side]], maps.Clone(onEdge)
	for _, phi := range to.Phis {
		delete(out, phi.Key)
		if i := slices.Index(to.Preds, block); i >= 0 && i < len(phi.From) {
			out.set(phi.Key, onEdge.Of(phi.From[i]))
		}
	}
	return out
}
