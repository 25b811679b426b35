package paths

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
)

// A blockQueue holds the states that wait at a block.
type blockQueue struct {
	// bySide is indexed by the side of the branch that they come from. Of equal
	// states, one from the true side supplies the witnesses.
	bySide  [2][]*State
	visited bool
	seen    *stateSet // only where paths meet in a loop
}

func (q *blockQueue) isEmpty() bool { return len(q.bySide[0])+len(q.bySide[1]) == 0 }

func (q *blockQueue) clear() { q.bySide[0], q.bySide[1] = q.bySide[0][:0], q.bySide[1][:0] }

// blocks propagates s through the function's blocks until no new state appears. It
// sweeps them in order and repeats each loop before leaving it, so that a block
// usually sees all of its states at once.
func (w *Walker) blocks(space *workspace, s *State) *funcSummary {
	act := &space.act
	f, r := act.f, &funcSummary{input: s}
	if len(f.Blocks) == 0 {
		r.exits = []exit{{state: s.clone()}}
		return r
	}
	if act.record.code == nil {
		act.record.code = w.slice(f)
	}
	code := act.record.code
	act.excluded = append(slices.Clip(act.excluded), code.unwired...)
	queues := space.queues
	r.exits = space.exits
	queues[0].bySide[0] = append(queues[0].bySide[0], w.pool.clone(s))
	isWaiting := func(block int) bool { return !queues[block].isEmpty() }
	for i, steps := 0, 1; i >= 0 && !w.Limits.Exceeds(limit.FunctionSteps, steps, f.Symbol); steps++ {
		at := code.order[i]
		states := w.block(space, w.dequeue(space, at), code.blocks[at].Nodes, r)
		// Send each state along the edges that it may take, with what they imply.
		bySide := w.split(space, states, at)
		for side, to := range slices.Backward(f.Blocks[at].Succs) {
			next := &queues[to].bySide[side]
			for _, s := range bySide[side] {
				if w.follow(act, s, at, side) {
					s.dropDead(code.blocks[to].In)
					*next = append(*next, s)
				} else {
					w.pool.discard(s)
				}
			}
			if cfg.InnermostLoop(f, to) == at { // from the head of a loop into its body
				w.widen(act, *next)
			}
		}
		i = nextBlock(f, code.order, i, isWaiting)
	}
	space.exits = r.exits
	return r
}

// nextBlock returns the index in order of the block to visit after order[done], or -1 if no
// block is waiting.
func nextBlock(f *ir.Func, order []int, done int, isWaiting func(block int) bool) int {
	next := done + 1
	for next < len(order) && !isWaiting(order[next]) {
		next++
	}
	// A loop whose head is waiting runs again before the walk leaves it.
	for _, head := range slices.Backward(f.Blocks[order[done]].Loops) {
		if isWaiting(head) && (next == len(order) || !cfg.InLoop(f, order[next], head)) {
			next = slices.Index(order, head)
		}
	}
	if next == len(order) { // a goto may have led backwards
		return slices.IndexFunc(order, isWaiting)
	}
	return next
}

// dequeue removes the states that wait at a block and returns those that are new.
func (w *Walker) dequeue(space *workspace, block int) []*State {
	act, q := &space.act, &space.queues[block]
	b := &act.f.Blocks[block]
	space.states = append(append(space.states[:0], q.bySide[0]...), q.bySide[1]...)
	states := space.states
	q.clear()
	for _, s := range states {
		s.appends = w.opts.AllWitnesses != 0 && (s.appends || b.Appends)
	}
	if len(states) > 1 {
		w.used = append(w.used[:0], states...)
		states = w.mergeWith(states, 0)
		w.pool.release(w.used, states)
	}
	// A state can only come again at the head of a loop, or where paths meet for a second time.
	// Dropping those that were seen there is what ends the sweep.
	if cfg.InLoop(act.f, block, block) || q.visited && len(b.Preds) > 1 {
		if q.seen == nil {
			q.seen = new(stateSet)
		}
		fresh := states[:0]
		for _, s := range states {
			if _, grown := q.seen.add(s, 0, &w.opts); grown {
				fresh = append(fresh, w.pool.clone(s))
			} else {
				w.pool.discard(s)
			}
		}
		states = fresh
	}
	q.visited = true
	return w.truncate(act, states)
}

// truncate drops the states beyond the limit.
func (w *Walker) truncate(act *activation, states []*State) []*State {
	if w.Limits.Exceeds(limit.PathStates, len(states), act.f.Symbol) {
		return states[:limit.PathStates.Max()]
	}
	return states
}

// block runs states through the nodes of a block and returns the states at its end.
func (w *Walker) block(space *workspace, states []*State, nodes []cfg.LiveNode, r *funcSummary) []*State {
	act, height := &space.act, len(w.lists)
	for _, node := range nodes {
		n := node.Node
		act.live = node.Out
		if n.Kind == ir.NodeReturn {
			for _, s := range states {
				w.exit(act, s, n, r, &space.exitStates)
			}
			return nil
		}
		next := space.next[:0]
		for _, s := range states {
			for _, after := range w.node(act, s, n) {
				after.dropDead(act.live)
				next = append(next, after)
			}
			w.lists.cut(height)
		}
		// Swap the buffers, merge the new states, and recycle all that did not survive.
		space.states, space.next = next, space.states
		w.used = append(append(w.used[:0], states...), next...)
		states = w.truncate(act, w.spend(act, next))
		w.pool.release(w.used, states)
	}
	return states
}

// split returns the states that may take each side of a block. Most know the outcome that it
// tests, and only the others are copied.
func (w *Walker) split(space *workspace, states []*State, block int) (bySide [2][]*State) {
	act := &space.act
	b := &act.f.Blocks[block]
	var isOpen [2]bool
	for side := range b.Succs {
		isOpen[side] = !slices.Contains(act.excluded, cfg.Edge{Block: block, Side: side})
	}
	first, second := states[:0], space.next[:0]
	for _, s := range states {
		takesFirst, takesSecond := isOpen[0], isOpen[1]
		if c := b.If; c != nil {
			known := s.outcomeOf(c.Key)
			takesFirst, takesSecond = takesFirst && !c.Contradicts(0, known), takesSecond && !c.Contradicts(1, known)
		}
		switch {
		case takesFirst && takesSecond:
			first, second = append(first, s), append(second, w.pool.clone(s))
		case takesFirst:
			first = append(first, s)
		case takesSecond:
			second = append(second, s)
		default:
			w.pool.discard(s)
		}
	}
	space.next = second
	return [2][]*State{first, second}
}
