package paths

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file walks tasks. A task is a function that the program passes to a library, which runs it as its
// [ir.Callback] describes:
//
//	err := retry.Do(func() error { return publish(event) })
//
// The walk treats the library call as one call of the task, however often the task runs, because it does
// not pair the effects of different iterations of a loop either. A function that a library keeps for
// later, such as an HTTP route, is no task, and gets a walk of its own.

// tasksOf returns the functions with effects that the library call n runs or starts on this path.
// Only the first argument that has such functions counts, so the effects of later ones are missed.
func (w *Walker) tasksOf(act *activation, s *State, n *ir.Node) []target {
	isSkipped := func(t target) bool { return !w.relevant(t.f) || !RunsAsTask(n, t.f) }
	for _, arg := range n.Tasks() {
		tasks := w.funcTargets(w.eval(act, s, arg))
		switch {
		case len(tasks) == 0: // the walk has not tracked the value, as for a field, so ask the call graph
			tasks = inTree(w.symbolTargets(w.Prog.Calls.SuppliedFuncs(arg, act.f)), act.tree)
		case arg.Kind == ir.ValueClosure: // the closure shares its captured variables with this function
			tasks[0].cells = arg.Of
		}
		if tasks = slices.DeleteFunc(tasks, isSkipped); len(tasks) > 0 {
			return tasks
		}
	}
	return nil
}

// RunsAsTask reports whether the walk assumes that the call n runs f, which is passed to it.
// If only the name of the callee suggests so, f and the results of n must fit that guess.
func RunsAsTask(n *ir.Node, f *ir.Func) bool {
	switch {
	case !n.Callback().ByName:
		return true
	case classify.CanRespond(f): // f is an endpoint, which n registers
		return false
	}
	// If n returns data although f has none to return, n probably only schedules f:
	//
	//	job, err := scheduler.Do(f)
	taskReturnsData := len(f.Results) != ir.Btoi(f.ErrResult >= 0)
	returnsJob := n.DataResult && n.ErrResult && !taskReturnsData
	return !returnsJob || n.StartsGoroutine()
}

// runTasks interprets the library call n as a call of its tasks.
func (w *Walker) runTasks(act *activation, s *State, n *ir.Node) []*State {
	var out []*State
	for _, t := range w.tasksOf(act, s, n) {
		if w.isWorker(t.f) && !t.f.LoopBody {
			w.spawnWorker(act, s, n, t)
		} else {
			out = append(out, w.runTask(act, s, n, t)...)
		}
	}
	if len(out) == 0 {
		return w.lists.of(s)
	}
	return w.mergeStates(out)
}

// runTask returns the states after the library call n has run t.
func (w *Walker) runTask(act *activation, s *State, n *ir.Node, t target) (out []*State) {
	defer func(was bool) { w.seesAllTxs = was }(w.seesAllTxs)
	if mayPassUnseenTx(n, t.f) {
		w.seesAllTxs = false
	}
	if runs := n.Callback().Runs; runs == catalog.ForEach || runs == catalog.UntilSuccess {
		s = w.inAnyRound(s, t)
	}
	for _, after := range w.invoke(act, s, n, t, w.taskArgs(act, s, n, t.f)) {
		if !returnsTaskOutcome(n) {
			if hasFailed := t.f.ErrResult >= 0 && after.outcomeOf(n.ErrKey()) == ir.Yes; hasFailed {
				continue // the walk cannot follow this error, so the rules ask package outcome about it
			}
			// invoke has taken the results of the task for those of n.
			after.setOutcome(n.ErrKey(), ir.Unknown)
			after.setOutcome(n.BoolKey(), ir.Unknown)
		}
		out = append(out, after)
	}
	return out
}

// mayPassUnseenTx reports whether the library call n may give task a transaction that the walk has not
// seen. A library outside the catalog may pass anything, and the item of a collection may hold anything.
func mayPassUnseenTx(n *ir.Node, task *ir.Func) bool {
	if len(task.Params) == 0 {
		return false
	}
	callback := n.Callback()
	return callback.Library == "" || callback.Runs == catalog.ForEach
}

// returnsTaskOutcome reports whether the library call n returns the error or bool of its task.
// A call that is recognized only by its name is assumed to do so if it returns an error.
func returnsTaskOutcome(n *ir.Node) bool {
	callback := n.Callback()
	isAssumed := callback.ByName && n.ErrResult
	return callback.Result == catalog.ToCaller || isAssumed
}

// inAnyRound returns s without the captured variables by which one round of t steers the next.
// The single walk of t then stands for all of its rounds:
//
//	isHeader := true
//	lo.ForEach(rows, func(r Row, _ int) { if isHeader { isHeader = false; return }; save(r) })
func (w *Walker) inAnyRound(s *State, t target) *State {
	for _, b := range t.f.Blocks {
		if b.If == nil || b.If.Key.Kind != ir.KeyFree || b.If.Key.Index >= len(t.cells) {
			continue
		}
		tested := b.If.Key
		if t.f.Any(func(n *ir.Node) bool { return n.Kind == ir.NodeStore && n.Key == tested }) {
			s = w.pool.clone(s)
			s.setOutcome(t.cells[tested.Index].VariableKey(tested.Bool), ir.Unknown)
		}
	}
	return s
}

// taskArgs returns the arguments with which n calls task. They are unknown, except that a library
// of the catalog passes on the context that it is given.
func (w *Walker) taskArgs(act *activation, s *State, n *ir.Node, task *ir.Func) []value {
	args := make([]value, len(task.Params))
	takesContext := len(task.Params) > 0 && task.Params[0].Type == "Context"
	if !takesContext || n.Callback().Library == "" {
		return args
	}
	if i := slices.IndexFunc(n.Args, func(v *ir.Value) bool { return v != nil && v.Type == "Context" }); i >= 0 {
		args[0] = w.eval(act, s, n.Args[i])
	}
	return args
}
