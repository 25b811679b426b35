package paths

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/program/summary"
)

// goCall walks a goroutine. If its function waits for it, and the rule does not follow handoffs, it is
// walked in place, which is one of its schedules. Otherwise its effects do not change the spawning path.
func (w *Walker) goCall(act *activation, s *State, n *ir.Node) []*State {
	worker := w.callsWorker(n) || slices.ContainsFunc(w.tasksOf(act, s, n), func(t target) bool { return w.isWorker(t.f) })
	if !worker && !w.opts.Handoffs && isAwaited(act.f, n) {
		if after := w.call(act, w.pool.clone(s), n); len(after) > 0 { // unless it never ends
			return after
		}
	}
	if !worker {
		w.emitSpawn(act, s, n)
	}
	was := act.async
	act.async = true
	inner := w.pool.clone(s)
	if worker {
		inner.resetAll()
	}
	w.call(act, inner, n)
	act.async = was
	return w.lists.of(s)
}

// isAwaited reports whether f goes on from n, which starts a goroutine, to wait for a group.
func isAwaited(f *ir.Func, n *ir.Node) bool {
	return f.Any(func(wait *ir.Node) bool {
		return wait.Callback().Waits && (wait.Kind == ir.NodeDefer || cfg.GraphOf(f).Precedes(n, wait))
	})
}

// callsWaitingHelper reports whether n calls a function that waits for a group, and that the walk does
// not enter because it has no effects:
//
//	defer func() { err = group.Wait() }()
func (w *Walker) callsWaitingHelper(n *ir.Node) bool {
	f := w.Prog.IR.Funcs[n.Static]
	if f == nil || w.Prog.Summary.IsRelevant(f.Symbol) {
		return false
	}
	return f.Any(func(wait *ir.Node) bool { return wait.Kind != ir.NodeGo && wait.Callback().Waits })
}

// selectsOwnSignal reports whether n is a select that sends nothing, and waits for a channel that is
// neither given to its function nor returned by a call:
//
//	go func() { group.Wait(); close(done) }()
//	select { case <-done: case <-ctx.Done(): return ctx.Err() }
func selectsOwnSignal(n *ir.Node) bool {
	isOwn := func(channel *ir.Value) bool { return channel.Unwrap().Kind == ir.ValueUnknown }
	return len(n.Sent()) == 0 && slices.ContainsFunc(n.Received(), isOwn)
}

// startsTask reports whether n is a library call that the walk treats as a go statement.
func (w *Walker) startsTask(act *activation, s *State, n *ir.Node) bool {
	return n.StartsGoroutine() && (!n.Callback().ByName || n.Entry == nil && len(w.targets(act, s, n)) == 0)
}

// spawnWorker walks a worker loop that is passed to a function such as
// sync.WaitGroup.Go, starting with no bits set.
func (w *Walker) spawnWorker(act *activation, s *State, n *ir.Node, t target) {
	was := act.async
	act.async = true
	s = w.pool.clone(s)
	s.resetAll()
	w.invoke(act, s, n, t, make([]value, len(t.f.Params)))
	act.async = was
}

// resetAll clears the bits and witnesses of the path and of all its transactions.
func (s *State) resetAll() {
	s.resetPath()
	for i := range s.Txs {
		s.Txs[i].Local, s.Txs[i].Inherited = 0, 0
	}
	s.witness.drop(func(scopedBit) bool { return true })
	for i := range s.ownLoops() {
		for k := range s.loops[i].txs {
			s.loops[i].txs[k].before, s.loops[i].txs[k].earlier = 0, 0
		}
	}
}

// callsWorker reports whether n calls a worker loop, whose effects are unrelated to
// what preceded its start.
func (w *Walker) callsWorker(n *ir.Node) bool {
	return slices.ContainsFunc(w.resolve(n), w.isWorker)
}

// isWorker reports whether the goroutine function f runs a worker loop. Below the callees
// of f, a call that passes data handles one item, so its loops do not count.
func (w *Walker) isWorker(f *ir.Func) bool {
	callees := func(g *ir.Func) (out []*ir.Func) {
		for n := range g.Calls() {
			if n.Kind != ir.NodeDefer && (g == f || g.Synthetic || !passesData(n)) {
				out = append(out, w.resolve(n)...)
			}
		}
		return out
	}
	return w.cache.workers.Get(f, func(f *ir.Func) bool { return cfg.Reaches(hasWorkerLoop, callees, f) })
}

// passesData reports whether the arguments of n derive from more than its receiver.
func passesData(n *ir.Node) bool {
	return len(n.Origins) > 0 && len(n.ArgLineage) > 0 &&
		slices.ContainsFunc(n.ArgLineage[ir.Btoi(n.Recv):], func(o *ir.Lineage) bool { return !o.IsEmpty() && !o.IsConstant() })
}

// hasWorkerLoop reports whether f receives from a channel in a loop or sleeps in an
// infinite loop.
func hasWorkerLoop(f *ir.Func) bool {
	for b := range f.Blocks {
		for _, id := range f.Blocks[b].Nodes {
			m := f.Nodes[id]
			switch {
			case m == nil:
			case m.InLoop && m.ReceivesFromChannel():
				if !m.WaitsOnTimer || !isRetryDelay(f, b) {
					return true
				}
			case m.Static == "time.Sleep" && cfg.InInfiniteLoop(f, b):
				return true
			}
		}
	}
	return false
}

// isRetryDelay reports whether block belongs to a retry loop, in which a timer is
// only a backoff.
func isRetryDelay(f *ir.Func, block int) bool {
	return f.Any(func(n *ir.Node) bool {
		return n.Kind == ir.NodeCall && len(cfg.RetryBlocks(f, n)) > 0 && cfg.InnermostLoop(f, f.BlockOf(n)) == cfg.InnermostLoop(f, block)
	})
}

// delegate interprets sending a function to a worker goroutine and waiting for the
// reply, as single-writer stores do. The worker is walked as if it were called at
// n. The result is nil if n is not such a send.
func (w *Walker) delegate(act *activation, s *State, n *ir.Node) []*State {
	if act.root || !receivesAfter(act.f, n) {
		return nil
	}
	for i, v := range n.Sent() {
		key := w.channelKey(n.Args[i])
		takers := w.Prog.Summary.Receivers(key)
		if key == "" || len(takers) == 0 {
			continue
		}
		sent := w.eval(act, s, v)
		if !sent.holdsFunc() {
			continue
		}
		var out []*State
		for _, t := range w.symbolTargets(takers) {
			if w.Prog.Summary.IsRelevant(t.f.Symbol) && t.f != act.f {
				t.free = append(make([]value, len(t.f.Free)), newValue(record, key, nil, []value{sent}))
				out = append(out, w.invoke(act, s, n, t, make([]value, len(t.f.Params)))...)
			}
		}
		if out = changedStates(s, out); len(out) > 0 {
			return w.mergeStates(out)
		}
	}
	return nil
}

func (w *Walker) channelKey(channel *ir.Value) string {
	return w.cache.channelKeys.Get(channel, summary.ChannelKey)
}

// receivesAfter reports whether f receives from a channel after n.
func receivesAfter(f *ir.Func, n *ir.Node) bool {
	return f.Any(func(m *ir.Node) bool { return m.ID > n.ID && m.ReceivesFromChannel() })
}

// changedStates drops the states whose bits equal those of before, in which the
// worker loop did no work.
func changedStates(before *State, after []*State) []*State {
	return slices.DeleteFunc(after, func(s *State) bool {
		same := s.Local == before.Local && len(s.Txs) == len(before.Txs)
		for i := range s.Txs {
			same = same && s.Txs[i].Local == before.Txs[i].Local
		}
		return same
	})
}

// holdsFunc reports whether a is or contains a function.
func (a value) holdsFunc() bool {
	return a.kind == closure || a.kind == oneOf || a.kind == record && slices.ContainsFunc(a.elems(), value.holdsFunc)
}

// received returns the value that delegate sent on channel. It is stored after the
// captured variables.
func (w *Walker) received(act *activation, channel *ir.Value) value {
	if len(act.free) <= len(act.f.Free) {
		return value{}
	}
	if got := act.free[len(act.f.Free)]; got.name() == w.channelKey(channel) {
		return got.elems()[0]
	}
	return value{}
}
