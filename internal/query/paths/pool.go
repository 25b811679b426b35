package paths

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// A workspace holds the memory that the walk of a function needs until it is summarized.
type workspace struct {
	act        activation
	pool       statePool
	queues     []blockQueue
	exits      []exit
	exitStates stateSet
	// states and next are the buffers for the states before and after the current node.
	states, next []*State
}

// workspaceFor returns an empty workspace for f. It reuses the memory of the previous
// walk at the same depth, which has ended.
func (w *Walker) workspaceFor(f *ir.Func) *workspace {
	for len(w.workspaces) <= w.summaries.depth {
		w.workspaces = append(w.workspaces, new(workspace))
	}
	s := w.workspaces[w.summaries.depth]
	s.queues = slices.Grow(s.queues[:0], len(f.Blocks))[:len(f.Blocks)]
	for i := range s.queues {
		q := &s.queues[i]
		q.clear()
		q.visited, q.seen = false, nil
	}
	s.pool.free, s.pool.taken = s.pool.free[:0], 0
	s.exits = s.exits[:0]
	s.exitStates = stateSet{s.exitStates.states[:0], s.exitStates.keys[:0]}
	return s
}

// A statePool recycles states. A call turns each state into one for every exit of its
// callee, and most of these are merged away at once, so allocating them would be much of
// the cost of a walk.
type statePool struct {
	// The current walk has taken the states in all[:taken], and has released those in free.
	all, free []*State
	taken     int
	// sweep counts the calls of release. It marks the states that the latest one has seen.
	sweep uint32
}

// clone is like [State.clone], but the copy is valid only until its function is summarized.
func (p *statePool) clone(s *State) *State {
	if last := len(p.free) - 1; last >= 0 {
		c := p.free[last]
		p.free = p.free[:last]
		return c.assign(s)
	}
	if p.taken == len(p.all) {
		p.all = append(p.all, new(State))
	}
	p.taken++
	return p.all[p.taken-1].assign(s)
}

// discard recycles s. Nothing else may refer to it.
func (p *statePool) discard(s *State) { p.free = append(p.free, s) }

// release recycles the states in used that are not in kept. Nothing else may refer to them.
func (p *statePool) release(used, kept []*State) {
	p.sweep++
	for _, s := range kept {
		s.sweep = p.sweep
	}
	for _, s := range used {
		if s.sweep != p.sweep {
			s.sweep, p.free = p.sweep, append(p.free, s)
		}
	}
}
