package handlers

import (
	"maps"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// This file finds the consumers of job queues that a program keeps in its own tables:
//
//	job, err := claim()   // SELECT ... FROM jobs FOR UPDATE SKIP LOCKED
//	err = run(job)        // run is a handler
//	finish(job, err)      // UPDATE jobs ...
//
// A crash before the last step repeats the job, as a broker would.

// A jobQueue holds the statements on a table that may be a queue.
type jobQueue struct {
	*Set
	table    string
	claims   []*ir.Func
	updaters []string
	// retries reports whether a statement counts attempts or looks for expired claims.
	retries bool

	tracer *valueflow.Tracer
	// updates holds the updaters and their transitive callers.
	updates, visited map[string]bool
}

func (p *Set) findJobHandlers() {
	queues := map[string]*jobQueue{}
	for _, symbol := range p.prog.Order {
		f := p.prog.Funcs[symbol]
		for n := range f.Calls() {
			for i := range n.Effects {
				if e := &n.Effects[i]; e.Table != "" && !f.Test {
					if queues[e.Table] == nil {
						queues[e.Table] = &jobQueue{Set: p, table: e.Table}
					}
					queues[e.Table].addStatement(f, e)
				}
			}
		}
	}
	for _, table := range slices.Sorted(maps.Keys(queues)) {
		if q := queues[table]; len(q.claims) > 0 && len(q.updaters) > 0 {
			q.findWorkers()
		}
	}
}

func (q *jobQueue) addStatement(f *ir.Func, e *ir.Effect) {
	var conditions []sqltext.Column
	if e.Statement != nil {
		conditions = e.Statement.Compared
	}
	waiting := func(c sqltext.Column) bool { return heuristic.WaitingState.Matches(c.Literal) }
	if e.SkipLocked || e.Kind == catalog.Read && heuristic.JobTable.Matches(e.Table) && slices.ContainsFunc(conditions, waiting) {
		q.claims = append(q.claims, f)
	}
	if e.Kind == catalog.Write && e.Op != catalog.Insert {
		columns, _ := e.Columns()
		q.updaters = append(q.updaters, f.Symbol)
		q.retries = q.retries || slices.ContainsFunc(columns, heuristic.AttemptCounter.Matches) ||
			!e.SkipLocked && e.Op != catalog.Delete && slices.ContainsFunc(conditions, func(c sqltext.Column) bool { return c.Op == "<" })
	}
}

// findWorkers visits the functions that claim rows, and those to which they return them.
func (q *jobQueue) findWorkers() {
	q.tracer, q.updates, q.visited = valueflow.NewTracer(q.values), map[string]bool{}, map[string]bool{}
	for s := range cfg.Reachable(q.calls.Callers, q.updaters...) {
		q.updates[s] = true
	}
	receivers := func(f *ir.Func) (out []*ir.Func) {
		if q.returnsRow(f) {
			for _, s := range q.calls.DirectCallers(f.Symbol) {
				out = append(out, q.prog.Funcs[s])
			}
		}
		return append(out, q.prog.Outermost(f))
	}
	workers := slices.Collect(cfg.Reachable(receivers, q.claims...))
	if !q.retries && slices.ContainsFunc(workers, func(f *ir.Func) bool { return q.updates[f.Symbol] && q.returnsRow(f) }) {
		return // the claim is permanent, so a job runs at most once
	}
	for _, f := range workers {
		if q.updates[f.Symbol] && !q.returnsRow(f) && !q.ServesRequest(f) {
			q.visit(f)
		}
	}
}

func (q *jobQueue) isRow(f *ir.Func, value *ir.Lineage) bool {
	return slices.ContainsFunc(q.tracer.ReadsOf(f, value), func(r valueflow.Read) bool { return r.Table == q.table })
}

func (q *jobQueue) returnsRow(f *ir.Func) bool {
	return !returnsOnlyStatus(f) && len(f.ResultLineage) > 0 && !strings.HasPrefix(f.Results[0], "int") && q.isRow(f, f.ResultLineage[0])
}

// visit adds the handlers that the worker f passes rows to. Code that updates the queue is
// part of the worker. Work that may commit together with that update runs exactly once.
func (q *jobQueue) visit(f *ir.Func) {
	if f == nil || f.Test || q.visited[f.Symbol] || takesTx(f) {
		return
	}
	q.visited[f.Symbol] = true
	for _, closure := range f.Closures {
		if !q.isTxCallback(f, closure.Symbol) {
			q.visit(q.prog.Funcs[closure.Symbol])
		}
	}
	for n := range f.Calls() {
		for _, symbol := range q.calls.PossibleCallees(f, n) {
			g := q.prog.Funcs[symbol]
			if g == nil || n.Entry != nil || !q.summary.Reach(symbol).Has(ir.Writes) || g.IsStoreMethod() || takesTx(g) {
				continue
			}
			registered := n.Static == "" && n.Iface == ""
			var rows []int
			for i, arg := range n.ArgLineage {
				if i >= ir.Btoi(n.Recv) && i < len(g.Params) && (g.Params[i].Record || registered && g.Params[i].Type != "Context") && q.isRow(f, arg) {
					rows = append(rows, i)
				}
			}
			switch {
			case len(rows) == 0 || commitsAfter(f, n) || cfg.OnErrorPath([]ir.Call{{Func: f, Node: n}}):
			case q.updates[symbol] && !registered && !q.writesOtherTable(g):
				q.visit(g)
			case n.ErrResult && !n.ErrIgnored && (registered || !q.isShared(symbol, f)):
				for _, own := range q.UnwrapMethodValue(symbol) {
					q.addHandler(own, Handler{Discovery: ByJobTable, Broker: summary.JobTableBroker, Ack: ir.AckReturn, Messages: shiftForReceiver(rows, own != symbol)})
				}
			}
		}
	}
}

// writesOtherTable reports whether f itself does the work of a job, apart from updating the
// queue: it has a statement on a business table and no transaction that could cover both.
func (q *jobQueue) writesOtherTable(f *ir.Func) bool {
	isWork := func(e *ir.Effect) bool {
		return e.Kind == catalog.Write && e.Table != "" && e.Table != q.table && !e.IsAuxiliary() && e.Class == catalog.Pool
	}
	return f.Any(func(n *ir.Node) bool { return n.HasEffect(isWork) })
}

// isShared reports whether fn is a general service, which other packages than that of the
// worker call too.
func (p *Set) isShared(fn string, worker *ir.Func) bool {
	return slices.ContainsFunc(p.calls.DirectCallers(fn), func(s string) bool {
		caller := p.prog.Funcs[s]
		return !caller.Test && !caller.Synthetic && caller.Package != worker.Package
	})
}

// isTxCallback reports whether f passes the closure to a function that runs a transaction.
func (p *Set) isTxCallback(f *ir.Func, closure string) bool {
	return f.Any(func(n *ir.Node) bool {
		return slices.ContainsFunc(n.Args, func(v *ir.Value) bool { return v != nil && v.Name == closure }) && summary.CallReaches(p.summary, n, ir.Transacts)
	})
}

func takesTx(f *ir.Func) bool {
	return slices.ContainsFunc(f.Params, func(q ir.Param) bool { return q.Class == catalog.Tx })
}

// commitsAfter reports whether f may commit a transaction after the call n.
func commitsAfter(f *ir.Func, n *ir.Node) bool {
	graph := cfg.NewGraph(f)
	for m := range f.Calls() {
		if (hasEffectKind(m, catalog.Commit) || m.Method == "Commit") && graph.Precedes(n, m) {
			return true
		}
	}
	return false
}
