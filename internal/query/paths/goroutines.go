package paths

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
)

// This file walks goroutines. Interleavings are not explored. Instead, there are three cases:
//
//   - A worker loops over a channel or polls. What it does is unrelated to the code that started it,
//     so it is walked with no bits set.
//   - A goroutine that its starter waits for through a group is walked like a call, which is one of its schedules.
//     A rule with Options.Handoffs follows the wait itself, and gets the next case.
//   - Any other goroutine is walked on a copy of the state, and does not change the starter's path.

// startsTask reports whether n is a library call that the walk treats as a go statement.
func (w *Walker) startsTask(act *activation, s *State, n *ir.Node) bool {
	switch {
	case !n.StartsGoroutine():
		return false
	case n.Callback().ByName: // a name such as Go counts only if nothing else is known about the callee
		return n.Entry == nil && len(w.targets(act, s, n)) == 0
	}
	return true
}

// goCall walks the goroutine that n starts, and returns the states with which the starter goes on.
func (w *Walker) goCall(act *activation, s *State, n *ir.Node) []*State {
	if w.startsWorker(act, s, n) {
		act.asGoroutine(func() { w.call(act, w.workerState(s), n) })
		return w.lists.of(s)
	}
	if !w.opts.Handoffs && precedesGroupWait(act.f, n) {
		if after := w.call(act, w.pool.clone(s), n); len(after) > 0 { // unless it never ends
			return after
		}
	}
	w.emitSpawn(act, s, n)
	act.asGoroutine(func() { w.call(act, w.pool.clone(s), n) })
	return w.lists.of(s)
}

// asGoroutine calls walk, and marks the events that it emits as asynchronous.
func (act *activation) asGoroutine(walk func()) {
	was := act.async
	act.async = true
	walk()
	act.async = was
}

// precedesGroupWait reports whether f goes on from n, which starts a goroutine, to wait for a group.
// Groups are not told apart, and a wait on one path is enough, so it errs toward true.
func precedesGroupWait(f *ir.Func, n *ir.Node) bool {
	return f.Any(func(wait *ir.Node) bool {
		return wait.Callback().Waits && (wait.Kind == ir.NodeDefer || cfg.GraphOf(f).Precedes(n, wait))
	})
}

// helperWaitsForGroup reports whether n calls a function that waits for a group, and that the walk does
// not enter because it has no effects:
//
//	defer func() { err = group.Wait() }()
func (w *Walker) helperWaitsForGroup(n *ir.Node) bool {
	return memo.Get(&w.cache.groupWaits, n, func(n *ir.Node) bool {
		f := w.Prog.IR.Funcs[n.Static]
		if f == nil || w.Prog.Summary.IsRelevant(f.Symbol) {
			return false
		}
		return f.Any(func(wait *ir.Node) bool { return wait.Kind != ir.NodeGo && wait.Callback().Waits })
	})
}

// spawnWorker walks the worker t, which n passes to a library.
func (w *Walker) spawnWorker(act *activation, s *State, n *ir.Node, t target) {
	act.asGoroutine(func() { w.invoke(act, w.workerState(s), n, t, make([]value, len(t.f.Params))) })
}

// workerState returns the state in which a worker begins if it is started in s.
func (w *Walker) workerState(s *State) *State {
	initial := w.pool.clone(s)
	initial.resetAll()
	return initial
}

// startsWorker reports whether the callee of n, or a task that n passes to a library, is a worker.
func (w *Walker) startsWorker(act *activation, s *State, n *ir.Node) bool {
	if w.anyCallee(n, w.isWorker) {
		return true
	}
	return slices.ContainsFunc(w.tasksOf(act, s, n), func(t target) bool { return w.isWorker(t.f) })
}

// isWorker reports whether f, or a function that it leads to, has the loop of a worker.
func (w *Walker) isWorker(f *ir.Func) bool {
	callees := func(caller *ir.Func) (out []*ir.Func) {
		for n := range caller.Calls() {
			// f may pass settings to its loop. Further down, a call with data is taken to handle
			// one item, so a loop in that callee does not make f a worker.
			handlesItem := caller != f && !caller.Synthetic && passesData(n)
			if n.Kind != ir.NodeDefer && !handlesItem {
				out = append(out, w.resolve(n)...)
			}
		}
		return slices.DeleteFunc(out, func(callee *ir.Func) bool { return callee == nil })
	}
	return memo.Get(&w.cache.workers, f, func(f *ir.Func) bool { return cfg.Reaches(hasWorkerLoop, callees, f) })
}

// passesData reports whether n has an argument, other than its receiver, with data that is not constant.
func passesData(n *ir.Node) bool {
	if len(n.Origins) == 0 || len(n.ArgLineage) == 0 {
		return false
	}
	isData := func(arg *ir.Lineage) bool { return !arg.IsEmpty() && !arg.IsConstant() }
	return slices.ContainsFunc(n.ArgLineage[ir.Btoi(n.Recv):], isData)
}

// hasWorkerLoop reports whether f receives from a channel in a loop, or sleeps in an infinite loop.
// The backoff of a retry does not count, nor does a check for cancellation between the items of a list.
func hasWorkerLoop(f *ir.Func) bool {
	for block := range f.Blocks {
		for _, id := range f.Blocks[block].Nodes {
			switch n := f.Nodes[id]; {
			case n == nil:
				continue
			case n.InLoop && n.ReceivesFromChannel():
				isBackoff := n.WaitsOnTimer && inRetryLoop(f, block)
				onlyCancels := len(n.Received()) == 1 && f.Blocks[block].If.Is(ir.TestsContextDone)
				cancelsBatch := onlyCancels && inCountedLoops(f, block)
				if !isBackoff && !cancelsBatch {
					return true
				}
			case n.Static == "time.Sleep" && cfg.InInfiniteLoop(f, block):
				return true
			}
		}
	}
	return false
}

// inCountedLoops reports whether each loop around block ends by a counter, as a range over a slice does.
// The IR has no counters, so the sign is a condition that depends on no data, flag or call.
// Other finite loops, such as a range over a map, may be missed.
func inCountedLoops(f *ir.Func, block int) bool {
	for _, head := range f.Blocks[block].Loops {
		switch b := &f.Blocks[head]; {
		case b.If == nil, cfg.InLoop(f, b.Succs[1], head): // the loop has no condition
			return false
		case b.If.From != nil, b.If.Key.IsTracked(): // for w.running { ... }
			return false
		case cfg.HasNode(f, head, func(n *ir.Node) bool { return !n.IsBuiltin() }): // for poll() { ... }
			return false
		}
	}
	return true
}

// inRetryLoop reports whether the innermost loop around block repeats a call until it succeeds.
func inRetryLoop(f *ir.Func, block int) bool {
	head := cfg.InnermostLoop(f, block)
	return f.Any(func(n *ir.Node) bool {
		isRetried := n.Kind == ir.NodeCall && len(cfg.RetryBlocks(f, n)) > 0
		return isRetried && cfg.InnermostLoop(f, f.BlockOf(n)) == head
	})
}
