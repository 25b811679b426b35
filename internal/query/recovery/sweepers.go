package recovery

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/directive"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// selectSweepers returns the queries of the workers that run on a timer, and pass each row as a
// rowType to code that handlers also run. Such a worker does the work of a lost message.
func (p *Index) selectSweepers(rowType string) (reads []Query) {
	returnsRows := func(f *ir.Func) bool { return slices.Contains(f.Results, rowType) }
	for _, w := range p.Workers() {
		if !p.IsPeriodic(w.Func.Symbol) || p.prog.Handlers.Reaches(w.Func.Symbol) || !p.IsStarted(w.Func) {
			continue
		}
		for _, read := range w.Reads {
			handlesRow := func(c ir.Call) bool {
				return hasArgOfType(c.Node, rowType) && p.RunsPerRow(read, c) && p.reachesHandlerCode(c.Node, rowType)
			}
			loaders := p.Callees(read.Path[0].Node)
			if slices.ContainsFunc(loaders, returnsRows) && slices.ContainsFunc(w.Func.CallSites(), handlesRow) {
				reads = append(reads, read.Query)
			}
		}
	}
	return reads
}

// hasArgOfType reports whether n has a non-receiver argument of type rowType.
func hasArgOfType(n *ir.Node, rowType string) bool {
	isRow := func(a *ir.Value) bool { return a != nil && a.Class == "" && a.Type == rowType }
	return slices.ContainsFunc(n.Args[min(ir.Btoi(n.Recv), len(n.Args)):], isRow)
}

// reachesHandlerCode reports whether n reaches a function that takes a rowType,
// changes state and is also run by handlers.
func (p *Index) reachesHandlerCode(n *ir.Node, rowType string) bool {
	shared := func(f *ir.Func) bool {
		return p.prog.Handlers.Reaches(f.Symbol) && p.prog.Summary.Reach(f.Symbol)&(ir.Writes|ir.Transacts) != 0 && hasRecordParam(f, rowType)
	}
	return cfg.Reaches(shared, func(f *ir.Func) (next []*ir.Func) {
		if !p.prog.Handlers.Reaches(f.Symbol) {
			for call := range f.All() {
				next = append(next, p.Callees(call)...)
			}
		}
		return next
	}, p.Callees(n)...)
}

// hasRecordParam reports whether f has a struct parameter of type rowType. Scalar
// IDs are too common to identify a row.
func hasRecordParam(f *ir.Func, rowType string) bool {
	isRow := func(q ir.Param) bool { return q.Type == rowType && q.Record && q.Class == "" }
	return slices.ContainsFunc(f.Params[min(ir.Btoi(f.Method), len(f.Params)):], isRow)
}

// IsPeriodic reports whether a loop in the function or in its callers waits on a
// timer, or one of them is a cron job or is declared periodic.
func (p *Index) IsPeriodic(symbol string) bool { return p.periodic()[symbol] }

func (p *Index) findPeriodic() map[string]bool {
	var timers []string
	callees := map[string][]string{}
	for symbol, f := range p.prog.IR.Funcs {
		if f.Any(func(n *ir.Node) bool { return n.WaitsOnTimer && n.InLoop }) || summary.Annotation(f, directive.Periodic) != nil {
			timers = append(timers, symbol)
		}
		timers = append(timers, cronJobs(f)...)
		for _, caller := range p.prog.Calls.Callers(symbol) {
			callees[caller] = append(callees[caller], symbol)
		}
	}
	periodic := map[string]bool{}
	for symbol := range cfg.Reachable(func(caller string) []string { return callees[caller] }, timers...) {
		periodic[symbol] = true
	}
	return periodic
}

// cronJobs returns the functions that f gives to a scheduler.
func cronJobs(f *ir.Func) (symbols []string) {
	for n := range f.Calls() {
		for _, arg := range n.Args {
			if arg.IsFunc() && catalog.CronFuncs.Has(n.Static) {
				symbols = append(symbols, arg.Name)
			}
		}
	}
	return symbols
}

// Sweeping returns a reason if the write of s leaves a row that a sweeper selects and
// processes as one of the given types.
func (p *Index) Sweeping(s *paths.Candidate, types []string) verdict.Reason {
	var reads []Query
	for _, t := range types {
		reads = append(reads, p.swept.Get(t, p.selectSweepers)...)
	}
	if len(reads) == 0 {
		return verdict.Reason{}
	}
	writes := p.EffectsUnder(s.Func, s.Other().Node())
	if e := s.Other().Effect; e == nil || e.Kind != catalog.Write { // a commit
		writes = p.EffectsBefore(s)
	}
	var doubt verdict.Reason
	for q := range writes {
		if q.Effect.Kind != catalog.Write || q.Effect.Op == catalog.Delete {
			continue
		}
		for _, r := range reads {
			if len(commonTables(r, q)) == 0 {
				continue
			}
			sets := store.AssignedColumns(q.Effect, p.chain(q.Path))
			switch found, selected := p.matchRow(r, sets); {
			case !found:
			case len(selected) > 0, selectsUnmarked(r, q.Effect, sets):
				return verdict.Swept.Reason()
			default:
				doubt = verdict.PollerUnresolved.With(q.Effect.Table).At(r.Leaf().Node.Pos.Start())
			}
		}
	}
	return doubt
}
