package recovery

import (
	"slices"
	"strings"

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
func (p *Index) recurs(c ir.Call, writer *ir.Func) bool {
	callers := func(c ir.Call) []ir.Call {
		if p.awaitsTrigger(c) {
			return nil
		}
		return slices.DeleteFunc(slices.Clone(p.Graph().Callers[c.Func]), func(caller ir.Call) bool {
			return !caller.Func.Synthetic && !p.IsStarted(caller.Func) || p.isIdleScheduler(caller.Node) || p.startsInVain(caller)
		})
	}
	return cfg.Reaches(func(c ir.Call) bool { return p.isRepeated(c, writer) && !p.isCutShort(c) }, callers, c)
}

// awaitsTrigger reports whether c runs only when a request or message arrives.
func (p *Index) awaitsTrigger(c ir.Call) bool {
	h, isHandler := p.prog.Handlers.HandlerFor(c.Func.Symbol)
	takesMessages := isHandler && h.Queue == "" && p.prog.Handlers.Handles(c.Func, c.Node)
	return (takesMessages || servesRequest([]ir.Call{c})) && !p.InTimerLoop(c.Func, c.Node)
}

// isRepeated reports whether the function of c, or what it is registered with, repeats the call.
func (p *Index) isRepeated(c ir.Call, writer *ir.Func) bool {
	f, callers := c.Func, p.Graph().Callers[c.Func]
	switch {
	case summary.Annotation(f, directive.Periodic) != nil:
		return true
	case p.awaitsTrigger(c):
		return p.recurringJobs()[heuristic.Unqualified(f.JobKind)] || slices.ContainsFunc(p.prog.Handlers.Topics(f.Symbol), func(topic ir.Text) bool {
			return p.recurringJobs()[topic.String()]
		})
	case c.Node.InLoop && !p.endsLoopQuietly(c) && !firesOnce(f):
		return true
	case isMain(f): // a separate command is taken to be a cron job
		return !p.prog.Calls.BinariesOf(f.Package).Intersects(p.prog.Calls.BinariesOf(writer.Package))
	}
	// A function that is used as a value is taken to be given to a scheduler.
	maySchedule := func(caller ir.Call) bool {
		n := caller.Node
		runsInTx := n.ErrResult && summary.CallReaches(p.prog.Summary, n, ir.Transacts)
		return n.Static != f.Symbol && n.Iface == "" && !runsInTx && !p.isIdleScheduler(n)
	}
	return len(callers) == 0 && !f.Synthetic || len(p.valueCallers()[f]) > 0 || slices.ContainsFunc(callers, maySchedule)
}

// endsLoopQuietly reports whether a failure of c ends the only loop around it, and tells no caller:
//
//	for range ticker.C { if err := sweep(); err != nil { log.Print(err); return } }
func (p *Index) endsLoopQuietly(c ir.Call) bool {
	f := c.Func
	if !c.Node.ErrResult && len(c.Node.Effects) == 0 || len(f.Results) > 0 || isMain(f) || len(f.Blocks[f.BlockOf(c.Node)].Loops) != 1 {
		return false
	}
	after := p.prog.Outcomes.After([]ir.Call{c}, outcome.Fails)
	return !after.MovesOn(c) && after.Succeeds() == outcome.Always
}

// isIdleScheduler reports whether n adds a job to a kind of scheduler that no program starts.
func (p *Index) isIdleScheduler(n *ir.Node) bool {
	if !n.Recv || !catalog.CronFuncs.Has(n.Static) && !catalog.TaskSchedulers.Has(n.Static) {
		return false
	}
	return p.idleSchedulers.Get(n.Static[:strings.LastIndexByte(n.Static, '.')+1], func(receiver string) bool {
		for f, call := range p.prog.IR.Calls() {
			if method, ok := strings.CutPrefix(call.Static, receiver); ok && catalog.SchedulerStarts.Has(method) && (f.Synthetic || p.IsStarted(f)) {
				return false
			}
		}
		return p.prog.IR.Whole
	})
}

// findRecurringJobs returns the topics and kinds of job that a running scheduler or a timer loop sends.
func (p *Index) findRecurringJobs() map[string]bool {
	kinds := map[string]bool{}
	for f, n := range p.prog.IR.Calls() {
		if sent := p.sentRegularly(ir.Call{Func: f, Node: n}); len(sent) > 0 && p.IsStarted(f) {
			for _, kind := range sent {
				kinds[kind] = kind != ""
			}
		}
	}
	return kinds
}

// sentRegularly returns the topics or kinds of job that c schedules, or sends on each tick.
func (p *Index) sentRegularly(c ir.Call) (kinds []string) {
	switch f, n := c.Func, c.Node; {
	case catalog.TaskSchedulers.Has(n.Static) && !p.isIdleScheduler(n):
		kinds = append(kinds, n.Job().Kind)
		for task := range f.Calls() { // the kinds may be in a list
			if catalog.JobConstructors.Has(task.Static) && n.UsesResultOf(task) && len(task.ArgLineage) > 0 {
				kinds = append(kinds, p.tracer.ConstsAt([]ir.Call{c}, task.ArgLineage[0])...)
			}
		}
	case catalog.PeriodicJobs.Has(n.Static):
		for _, constructor := range p.Graph().Callees[n] {
			if len(constructor.Returns) > 0 && constructor.Returns[0] != nil {
				kinds = append(kinds, constructor.Returns[0].Type)
			}
		}
	case p.Graph().Publishes.Leading[n] && p.isTimer(p.stageOf(c)):
		for _, topic := range p.sentTopics.Get(f, p.topicsSentBy) {
			kind, _ := topic.Const()
			kinds = append(kinds, kind)
		}
	}
	return kinds
}
