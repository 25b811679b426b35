package recovery

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/directive"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/summary"
)

// This file decides whether a poller or relay runs again and again. One that runs at start-up, for a
// request, or for a job that nothing schedules may leave a row waiting forever.

// recurs reports whether something repeats the call c in the programs that contain writer.
func (ix *Index) recurs(c ir.Call, writer *ir.Func) bool {
	callers := func(c ir.Call) []ir.Call {
		if ix.awaitsTrigger(c) {
			return nil
		}
		return slices.DeleteFunc(slices.Clone(ix.Graph().Callers[c.Func]), func(caller ir.Call) bool {
			return !caller.Func.Synthetic && !ix.IsStarted(caller.Func) || ix.isIdleScheduler(caller.Node) || ix.startsInVain(caller)
		})
	}
	return cfg.Reaches(func(c ir.Call) bool { return ix.isRepeated(c, writer) && !ix.isCutShort(c) }, callers, c)
}

// awaitsTrigger reports whether c runs only when a request or message arrives.
func (ix *Index) awaitsTrigger(c ir.Call) bool {
	h, isHandler := ix.prog.Handlers.HandlerFor(c.Func.Symbol)
	takesMessages := isHandler && h.Queue == "" && ix.prog.Handlers.Handles(c.Func, c.Node)
	return (takesMessages || servesRequest([]ir.Call{c})) && !ix.InTimerLoop(c.Func, c.Node)
}

// isRepeated reports whether the function of c, or what it is registered with, repeats the call.
func (ix *Index) isRepeated(c ir.Call, writer *ir.Func) bool {
	f, callers := c.Func, ix.Graph().Callers[c.Func]
	switch {
	case summary.Annotation(f, directive.Periodic) != nil:
		return true
	case ix.awaitsTrigger(c):
		return ix.recurringJobs()[heuristic.Unqualified(f.JobKind)] || slices.ContainsFunc(ix.prog.Handlers.Topics(f.Symbol), func(topic ir.Text) bool {
			return ix.recurringJobs()[topic.String()]
		})
	case ix.inLastingLoop(c) && !ix.endsLoopQuietly(c) && !firesOnce(f):
		return true
	case isMain(f): // a separate command is taken to be a cron job
		return !ix.prog.Calls.BinariesOf(f.Package).Intersects(ix.prog.Calls.BinariesOf(writer.Package))
	}
	// A function that is used as a value is taken to be given to a scheduler.
	maySchedule := func(caller ir.Call) bool {
		n := caller.Node
		if c := n.Callback(); c.Library != "" && c.RunsTask() || f.LoopBody { // it runs no more often than the call
			return false
		}
		runsInTx := n.ErrResult && summary.CallReaches(ix.prog.Summary, n, ir.Transacts)
		return n.Static != f.Symbol && n.Iface == "" && !runsInTx && !ix.isIdleScheduler(n)
	}
	return len(callers) == 0 && !f.Synthetic && ix.mayBeScheduled(f) || len(ix.valueCallers()[f]) > 0 || slices.ContainsFunc(callers, maySchedule)
}

// endsLoopQuietly reports whether a failure of c ends the only loop around it, and tells no caller:
//
//	for range ticker.C { if err := sweep(); err != nil { log.Print(err); return } }
func (ix *Index) endsLoopQuietly(c ir.Call) bool {
	f := c.Func
	if !c.Node.ErrResult && len(c.Node.Effects) == 0 || len(f.Results) > 0 || isMain(f) || len(f.Blocks[f.BlockOf(c.Node)].Loops) != 1 {
		return false
	}
	after := ix.prog.Outcomes.After([]ir.Call{c}, outcome.Fails)
	return !after.MovesOn(c) && after.Succeeds() == outcome.Always
}

// isIdleScheduler reports whether n adds a job to a kind of scheduler that no program starts.
func (ix *Index) isIdleScheduler(n *ir.Node) bool {
	if n.Callback().Runs != catalog.OnSchedule {
		return false
	}
	return memo.Get(&ix.idleSchedulers, n.Callback().Library, func(library string) bool {
		for f, call := range ix.prog.IR.Calls() {
			if c := call.Callback(); c.Starts && c.Library == library && (f.Synthetic || ix.IsStarted(f)) {
				return false
			}
		}
		return ix.prog.IR.Whole
	})
}

// mayBeScheduled reports whether a library may have been given f, which no code of the module calls.
func (ix *Index) mayBeScheduled(f *ir.Func) bool {
	parent := ix.prog.IR.Funcs[f.Parent]
	if parent == nil { // as the Run method of a job, unless its scheduler may be one that is not started
		return len(ix.prog.IR.Select(ix.isIdleScheduler)) == 0
	}
	holdsIt := func(v *ir.Value) bool {
		return v.Contains(func(x *ir.Value) bool { return x.IsFunc() && x.Name == f.Symbol })
	}
	return parent.Any(func(n *ir.Node) bool {
		return !n.IsBuiltin() && !ix.isIdleScheduler(n) && slices.ContainsFunc(slices.Concat(n.Args, n.Results), holdsIt)
	})
}

// findRecurringJobs returns the topics and kinds of job that a running scheduler or a timer loop sends.
func (ix *Index) findRecurringJobs() map[string]bool {
	kinds := map[string]bool{}
	for f, n := range ix.prog.IR.Calls() {
		if sent := ix.sentRegularly(ir.Call{Func: f, Node: n}); len(sent) > 0 && ix.IsStarted(f) {
			for _, kind := range sent {
				kinds[kind] = kind != ""
			}
		}
	}
	return kinds
}

// sentRegularly returns the topics or kinds of job that c schedules, or sends on each tick.
func (ix *Index) sentRegularly(c ir.Call) (kinds []string) {
	switch f, n := c.Func, c.Node; {
	case catalog.TaskSchedulers.Has(n.Static) && !ix.isIdleScheduler(n):
		kinds = append(kinds, n.Job().Kind)
		for task := range f.Calls() { // the kinds may be in a list
			if catalog.JobConstructors.Has(task.Static) && n.UsesResultOf(task) && len(task.ArgLineage) > 0 {
				kinds = append(kinds, ix.tracer.ConstsAt([]ir.Call{c}, task.ArgLineage[0])...)
			}
		}
	case catalog.PeriodicJobs.Has(n.Static):
		for _, constructor := range ix.Graph().Callees[n] {
			if len(constructor.Returns) > 0 && constructor.Returns[0] != nil {
				kinds = append(kinds, constructor.Returns[0].Type)
			}
		}
	case ix.Graph().Publishes.Leading[n] && ix.isTimer(ix.stageOf(c)):
		for _, topic := range memo.Get(&ix.sentTopics, f, ix.topicsSentBy) {
			kind, _ := topic.Const()
			kinds = append(kinds, kind)
		}
	}
	return kinds
}
