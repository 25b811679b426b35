package paths

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/cfg"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/summary"
)

// goCall walks a goroutine from here; what it does is no part of the path that
// goes on, since nobody waits for it.
func (w *Walker) goCall(fr *frame, s *State, n *ir.Node) {
	serves := w.serves(n, 2)
	if !serves {
		w.spawned(fr, s, n)
	}
	was := fr.async
	fr.async = true
	s = s.clone()
	if serves {
		s.begin()
	}
	w.call(fr, s, n)
	fr.async = was
}

// spawn walks a function that waits for work and is given to one that runs it in
// a goroutine (sync.WaitGroup's Go), or till the end of the program.
func (w *Walker) spawn(fr *frame, s *State, n *ir.Node, t target) {
	was := fr.async
	fr.async = true
	s = s.clone()
	s.begin()
	w.invoke(fr, s, n, t, make([]av, len(t.f.Params)))
	fr.async = was
}

// begin forgets all that was done: it is no part of what comes.
func (s *State) begin() {
	s.forget()
	for i := range s.Txs {
		s.Txs[i].Local, s.Txs[i].Inherited = 0, 0
	}
	s.witness.drop(func(scoped) bool { return true })
	for i := range s.loops {
		for k := range s.loops[i].txs {
			s.loops[i].txs[k].before, s.loops[i].txs[k].aged = 0, 0
		}
	}
}

// serves reports whether a goroutine waits for work in a loop: what was done
// before it was started is no part of what it does.
func (w *Walker) serves(n *ir.Node, depth int) bool {
	return slices.ContainsFunc(w.Prog.Calls.Resolve(n).Symbols, func(c string) bool { return w.waits(w.Prog.IR.Funcs[c], depth) })
}

// givesWaiting reports whether a function that waits for work is among the arguments.
func (w *Walker) givesWaiting(fr *frame, s *State, n *ir.Node) bool {
	return slices.ContainsFunc(n.Args, func(a *ir.Value) bool {
		return slices.ContainsFunc(w.funcTargets(w.eval(fr, s, a, evalDepth)), func(t target) bool { return w.waits(t.f, 2) })
	})
}

// waits reports whether a function waits in a loop for work to come, or from time
// to time looks for some and never stops.
func (w *Walker) waits(f *ir.Func, depth int) bool {
	for b := range f.Blocks {
		for _, id := range f.Blocks[b].Nodes {
			m := f.Nodes[id]
			switch {
			case m == nil:
			case m.InLoop && (m.Kind == ir.NodeReceive || len(m.Received) > 0) && !(m.Ticks && pauses(f, b)):
				return true
			case m.Static == "time.Sleep" && endless(f, b):
				return true
			case depth > 0 && (m.Kind == ir.NodeCall || m.Kind == ir.NodeGo) && w.serves(m, depth-1):
				return true
			}
		}
	}
	return false
}

// pauses: the time that passes in a block is that between two tries of a call.
func pauses(f *ir.Func, block int) bool {
	return slices.ContainsFunc(f.Nodes, func(n *ir.Node) bool {
		return n != nil && n.Kind == ir.NodeCall && len(cfg.AgainBlocks(f, n)) > 0 && cfg.Innermost(f, f.BlockOf(n)) == cfg.Innermost(f, block)
	})
}

// endless reports whether a block is in a loop that nothing leaves.
func endless(f *ir.Func, block int) bool {
	return slices.ContainsFunc(f.Blocks[block].Loops, func(head int) bool {
		return !slices.ContainsFunc(f.Blocks, func(b ir.Block) bool {
			return slices.Contains(b.Loops, head) &&
				slices.ContainsFunc(b.Succs, func(s int) bool { return !slices.Contains(f.Blocks[s].Loops, head) })
		})
	})
}

// delegate: a function that sends another one on a channel and waits for an answer
// has it run: a writer that does all writes in one goroutine. What takes it from
// the channel is walked as if it were called here; nil where nothing is.
func (w *Walker) delegate(fr *frame, s *State, n *ir.Node) []*State {
	if fr.depth == 0 || !waits(fr.f, n) {
		return nil
	}
	for i, v := range n.Sent {
		key := summary.ChannelKey(n.Args[i])
		takers := w.Prog.Summary.Receivers(key)
		if key == "" || len(takers) == 0 {
			continue
		}
		sent := w.eval(fr, s, v, evalDepth)
		if !sent.runs() {
			continue
		}
		var out []*State
		for _, t := range w.symbolTargets(takers) {
			if w.Prog.Summary.IsRelevant(t.f.Symbol) && t.f != fr.f {
				t.free = append(make([]av, len(t.f.Free)), made(record, key, nil, []av{sent}))
				out = append(out, w.invoke(fr, s, n, t, make([]av, len(t.f.Params)))...)
			}
		}
		if out = worked(s, out); len(out) > 0 {
			return w.unique(out)
		}
	}
	return nil
}

// waits reports whether a function receives something after a send.
func waits(f *ir.Func, n *ir.Node) bool {
	return slices.ContainsFunc(f.Nodes, func(m *ir.Node) bool {
		return m != nil && m.ID > n.ID && (m.Kind == ir.NodeReceive || len(m.Received) > 0)
	})
}

// worked leaves out the paths on which the loop of what takes from the channel ran
// no round.
func worked(before *State, after []*State) []*State {
	return slices.DeleteFunc(after, func(s *State) bool {
		same := s.Local == before.Local && len(s.Txs) == len(before.Txs)
		for i := range s.Txs {
			same = same && s.Txs[i].Local == before.Txs[i].Local
		}
		return same
	})
}

// runs reports whether a value is a function, or holds one.
func (a av) runs() bool {
	return a.kind == closure || a.kind == oneOf || a.kind == record && slices.ContainsFunc(a.of, av.runs)
}

// received is what is known to come out of a channel: it stands behind the
// captured variables.
func (fr *frame) received(channel *ir.Value) av {
	if len(fr.free) <= len(fr.f.Free) {
		return av{}
	}
	if got := fr.free[len(fr.f.Free)]; got.name == summary.ChannelKey(channel) {
		return got.of[0]
	}
	return av{}
}
