package paths

import "github.com/deliverylint/deliverylint/internal/ir"

// A workspace holds the lists that the walk of a function needs until it is summarized.
type workspace struct {
	queues     []blockQueue
	exits      []exit
	exitStates stateSet
}

// workspaceFor returns an empty workspace for f. It reuses the memory of the previous
// walk at the same depth, which has ended.
func (w *Walker) workspaceFor(f *ir.Func) *workspace {
	for len(w.workspaces) <= w.summaries.depth {
		w.workspaces = append(w.workspaces, new(workspace))
	}
	s := w.workspaces[w.summaries.depth]
	s.queues = append(s.queues[:0], make([]blockQueue, len(f.Blocks))...)
	s.exits = s.exits[:0]
	s.exitStates = stateSet{s.exitStates.states[:0], s.exitStates.keys[:0]}
	return s
}

// A statePool recycles states. A call turns each state into one for every exit of its
// callee, and most of these are merged away at once, so allocating them would be much of
// the cost of a walk.
type statePool struct {
	free []*State
	// sweep counts the calls of release. It marks the states that the latest one has seen.
	sweep uint32
}

// clone is like [State.clone], but may reuse a released state.
func (p *statePool) clone(s *State) *State {
	if len(p.free) == 0 {
		return s.clone()
	}
	c := p.free[len(p.free)-1]
	p.free = p.free[:len(p.free)-1]
	txs := append(c.Txs[:0], s.Txs...)
	*c = *s
	c.Txs = txs
	return c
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
