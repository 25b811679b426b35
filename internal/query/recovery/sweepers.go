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

// findSweepers finds timer-driven loops that read many rows and pass each to code
// that handlers also run. Such a loop does the work of a lost message.
func (p *Index) findSweepers() {
	for f := range p.prog.IR.All() {
		if p.prog.Handlers.Reaches(f.Symbol) || !p.prog.Summary.Reach(f.Symbol).Has(ir.Reads) || p.prog.Summary.Reach(f.Symbol)&(ir.Writes|ir.Transacts) == 0 {
			continue
		}
		for _, head := range loopHeads(f) {
			p.findSweeperAt(f, head)
		}
	}
}

func (p *Index) findSweeperAt(f *ir.Func, head int) {
	inside, before := splitCallsByLoop(f, head)
	for _, n := range before {
		// The search for reads is the costly test, so it comes last.
		passed := slices.DeleteFunc(p.calleeResultTypes(n), func(t string) bool {
			return !slices.ContainsFunc(inside, func(m *ir.Node) bool { return hasArgOfType(m, t) })
		})
		if len(passed) == 0 || !p.IsPeriodic(f.Symbol) {
			continue
		}
		reads := p.rowSources(f, []*ir.Node{n})
		if len(reads) == 0 || !p.IsStarted(f) {
			continue
		}
		for _, t := range passed {
			if slices.ContainsFunc(inside, func(m *ir.Node) bool { return hasArgOfType(m, t) && p.reachesHandlerCode(m, t) }) {
				p.swept[t] = append(p.swept[t], reads...)
			}
		}
	}
}

// calleeResultTypes returns the distinct result types of the callees of n.
func (p *Index) calleeResultTypes(n *ir.Node) []string {
	var out []string
	for _, s := range p.prog.Calls.Resolve(n).Symbols {
		for _, t := range p.prog.IR.Funcs[s].Results {
			if t != "" && !slices.Contains(out, t) {
				out = append(out, t)
			}
		}
	}
	return out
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
				next = append(next, p.callees(call)...)
			}
		}
		return next
	}, p.callees(n)...)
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
		reads = append(reads, p.swept[t]...)
	}
	if len(reads) == 0 {
		return verdict.Reason{}
	}
	writes := p.effectsOf(s.Func, s.Other().Node())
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
