package handlers

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/crash"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/program/worker"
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
	table string // see tableOf
	// isNamed reports whether the table is named like a queue.
	isNamed bool
	// claims holds the workers with a query that only a queue has, and polls those that
	// select rows by their state or time.
	claims, polls []*ir.Func
	// readers and updaters hold the functions with such a statement on the table.
	readers, updaters []string
	// retries reports whether a statement counts attempts or looks for expired claims.
	retries bool
	// hasAttempts reports whether the table has a column for the attempts of a job.
	hasAttempts bool
	// hasHandler reports whether a handler has been added for it.
	hasHandler bool

	tracer *valueflow.Tracer
	// updates holds the updaters and their transitive callers.
	updates map[string]bool
	// visited records whether a handler was found below each visited function.
	visited map[*ir.Func]bool
	// received and rowParams hold the rows that arrive through a channel, which tracer does not follow.
	received  map[*ir.Func][]channelEnd
	rowParams map[*ir.Func][]int
}

// TableWorkers returns the functions that take their work from a table, whether or not it is a queue.
func (set *Set) TableWorkers() *worker.Set { return set.workers }

func (set *Set) findJobHandlers() {
	queues := map[string]*jobQueue{}
	for _, s := range set.workers.Statements() {
		if table := tableOf(s.Effect); table != "" {
			queues[table] = cmp.Or(queues[table], &jobQueue{Set: set, table: table})
			queues[table].addStatement(s.Leaf().Func, s.Effect)
		}
	}
	for _, w := range set.workers.Workers() {
		for _, read := range w.Reads {
			switch q := queues[tableOf(read.Effect)]; {
			case q == nil, !set.workers.SuppliesRows(read.Path[1:]):
			case claimsJobs(read.Effect):
				q.claims = append(q.claims, w.Func)
			case selectsDueRows(read.Effect):
				q.polls = append(q.polls, w.Func)
			}
		}
	}
	tracer := valueflow.NewTracer(set.values)
	for _, table := range slices.Sorted(maps.Keys(queues)) {
		if q := queues[table]; len(q.updaters) > 0 && (len(q.claims) > 0 || q.isPolledForJobs()) {
			q.tracer = tracer
			q.visitWorkers()
			if q.hasHandler { // its parameters now hold messages, which outdates the answers of tracer
				tracer = valueflow.NewTracer(set.values)
			}
		}
	}
}

// claimsJobs reports whether only a queue would have the query e.
func claimsJobs(e *ir.Effect) bool {
	isWaiting := func(c sqltext.Column) bool { return heuristic.WaitingState.Matches(c.Literal) }
	readsWaiting := e.Kind == catalog.Read && e.Statement != nil && slices.ContainsFunc(e.Statement.Compared, isWaiting)
	return e.SkipLocked || readsWaiting && heuristic.JobTable.Matches(e.Table)
}

// tableOf returns a name for the table of e that its SQL statements and its model share, or "".
func tableOf(e *ir.Effect) string {
	if ir.KindOf(e)&(ir.Reads|ir.Writes|ir.WritesOutbox) == 0 {
		return ""
	}
	return e.TableID().Key()
}

func (q *jobQueue) addStatement(f *ir.Func, e *ir.Effect) {
	q.isNamed = q.isNamed || heuristic.NamesJobs(e.Table)
	var conditions []sqltext.Column
	if e.Statement != nil {
		conditions = e.Statement.Compared
	}
	if e.Kind == catalog.Read && !e.OnlyCounts() && !slices.Contains(q.readers, f.Symbol) {
		q.readers = append(q.readers, f.Symbol)
	}
	if e.Kind == catalog.Write && e.Op != catalog.Insert {
		columns, _ := e.Columns()
		q.updaters = append(q.updaters, f.Symbol)
		q.retries = q.retries || slices.ContainsFunc(columns, heuristic.AttemptCounter.Matches) ||
			!e.SkipLocked && e.Op != catalog.Delete && slices.ContainsFunc(conditions, func(c sqltext.Column) bool { return c.Op == "<" })
		if e.Entity != nil {
			for _, c := range e.Entity.Columns {
				columns = append(columns, c.Column)
			}
		}
		q.hasAttempts = q.hasAttempts || slices.ContainsFunc(columns, heuristic.JobAttempts.Matches)
	}
}

// selectsDueRows reports whether e selects rows by their state or a time that has passed, and
// not by their key.
func selectsDueRows(e *ir.Effect) bool {
	conditions, _ := store.Conditions(e)
	conditions = slices.Clip(conditions)
	for _, clause := range e.Data.Clauses {
		for _, key := range clause.Keys {
			conditions = append(conditions, sqltext.Column{Name: key})
		}
	}
	isKey := func(c sqltext.Column) bool { return c.Name == "id" && c.Op == "=" && c.From == sqltext.FromParam }
	isDue := func(c sqltext.Column) bool {
		return c.Op == "<" || c.Op == "<=" || heuristic.ProgressColumn.Matches(c.Name)
	}
	mayBeDue := slices.ContainsFunc(conditions, isDue) || e.Statement != nil && e.Statement.Partial
	return mayBeDue && !slices.ContainsFunc(conditions, isKey)
}

// isPolledForJobs reports whether a polled table is a queue. Otherwise its poller is a sweeper
// of business data, such as one that expires orders.
func (q *jobQueue) isPolledForJobs() bool {
	switch {
	case len(q.polls) == 0:
		return false
	case q.hasAttempts, q.isNamed:
		return true
	}
	// The rows exist only to be processed.
	return len(q.readers) == 1 && slices.Contains(q.polls, q.prog.Funcs[q.readers[0]])
}

// visitWorkers visits the functions that take rows from the table, and those to which they send them.
func (q *jobQueue) visitWorkers() {
	q.updates, q.visited = map[string]bool{}, map[*ir.Func]bool{}
	q.received, q.rowParams = map[*ir.Func][]channelEnd{}, map[*ir.Func][]int{}
	for s := range cfg.Reachable(q.calls.Callers, q.updaters...) {
		q.updates[s] = true
	}
	sources := q.claims
	if len(sources) == 0 {
		sources = q.polls
	}
	workers := slices.Collect(cfg.Reachable(q.rowReceivers, sources...))
	claimed := slices.ContainsFunc(workers, q.handsOnClaimed)
	for _, f := range workers {
		marks := q.updates[f.Symbol] || len(q.received[f]) > 0 // a later stage may
		if !marks || q.returnsRow(f) || q.ServesRequest(f) {
			continue
		}
		if len(q.claims) > 0 || q.pollsInBackground(f) {
			q.visit(f, claimed)
		}
	}
	if slices.Contains(slices.Collect(maps.Values(q.visited)), true) {
		return
	}
	for _, f := range workers { // it may do the work itself
		usesRow := func(n *ir.Node) bool { return q.passesRow(f, n) }
		if _, isWorker := q.visited[f]; isWorker && f.Any(usesRow) && q.doesJobs(f) && q.pollsInBackground(f) {
			q.addJobHandler(f.Symbol, nil, false, false)
		}
	}
}

// rowReceivers returns the functions to which f sends rows through a channel.
func (q *jobQueue) rowReceivers(f *ir.Func) (out []*ir.Func) {
	for send := range f.All() {
		if send.Kind != ir.NodeSend || !q.passesRow(f, send) {
			continue
		}
		for _, end := range q.receiversOf(send) {
			q.received[end.in], out = append(q.received[end.in], end), append(out, end.in)
		}
	}
	return out
}

func (q *jobQueue) isRow(f *ir.Func, value *ir.Lineage) bool {
	isRowParam := func(r ir.LineageRef) bool { return r.Kind == ir.RefParam && slices.Contains(q.rowParams[f], r.Index) }
	switch {
	case value == nil:
		return false
	case slices.ContainsFunc(q.received[f], func(end channelEnd) bool { return end.yields(value) }), slices.ContainsFunc(value.Flatten().Refs, isRowParam):
		return true
	}
	return slices.ContainsFunc(q.tracer.ReadsOf(f, value), func(r valueflow.Read) bool { return r.TableID().Key() == q.table })
}

// isFetched reports whether value, an argument of the call at, is the answer of another service. A row may
// have said what to ask for, and may supply an ID, but the answer is as new as the call.
func (q *jobQueue) isFetched(at ir.Call, value *ir.Lineage) bool {
	isOfRow := func(from ir.Sources) bool {
		return from&^(ir.FromConst|ir.FromNondeterministic) != 0 && !from.Has(ir.FromRemote)
	}
	keepsRowState := func(field valueflow.Assignment) bool {
		return isOfRow(field.From) && !heuristic.IdentifierColumn.Matches(field.Name)
	}
	if !q.tracer.Of(at.Func, value).Has(ir.FromRemote) {
		return false
	}
	fields, rest := q.tracer.FieldsAt([]ir.Call{at}, value)
	return !isOfRow(rest) && !slices.ContainsFunc(fields, keepsRowState)
}

func (q *jobQueue) returnsRow(f *ir.Func) bool {
	return !returnsOnlyStatus(f) && len(f.ResultLineage) > 0 && !strings.HasPrefix(f.Results[0], "int") && q.isRow(f, f.ResultLineage[0])
}

func (q *jobQueue) passesRow(f *ir.Func, n *ir.Node) bool {
	return slices.ContainsFunc(n.ArgLineage, func(o *ir.Lineage) bool { return q.isRow(f, o) })
}

// handsOnClaimed reports whether f marks rows as taken, and then returns or sends them.
func (q *jobQueue) handsOnClaimed(f *ir.Func) bool {
	sends := func(n *ir.Node) bool { return n.Kind == ir.NodeSend && q.passesRow(f, n) }
	return q.updates[f.Symbol] && (q.returnsRow(f) || f.Any(sends))
}

// pollsInBackground reports whether f runs again and again outside requests and handlers: below a
// loop that waits or never ends, or as the callback of a scheduler.
func (q *jobQueue) pollsInBackground(f *ir.Func) bool {
	inForeground := func(g *ir.Func) bool {
		_, isHandler := q.roots[g.Symbol]
		return isHandler || takesRequest(g)
	}
	callers := func(g *ir.Func) []*ir.Func {
		symbols := append(slices.Clip(q.calls.Callers(g.Symbol)), g.Parent)
		return slices.DeleteFunc(q.prog.Lookup(symbols...), inForeground)
	}
	return !inForeground(f) && cfg.Reaches(repeats, callers, f)
}

// repeats reports whether f has a loop that waits or never ends, or schedules a function.
func repeats(f *ir.Func) bool {
	return f.Any(func(n *ir.Node) bool {
		if n.InLoop {
			return n.WaitsOnTimer || n.ReceivesFromChannel() || cfg.InInfiniteLoop(f, f.BlockOf(n))
		}
		return heuristic.SchedulerCall.Matches(n.Static) && slices.ContainsFunc(n.Args, (*ir.Value).IsFunc)
	})
}

// visit adds the handlers that the worker f passes rows to, and reports whether there are any.
// claimed reports whether the rows are already marked as taken. Work that may commit together
// with the update of the queue runs exactly once.
func (q *jobQueue) visit(f *ir.Func, claimed bool) (found bool) {
	defer crash.Blame(&f.Symbol)
	if known, ok := q.visited[f]; ok || f == nil || takesTx(f) || q.isTxCallback(f) {
		return known
	}
	q.visited[f] = false
	for _, closure := range f.Closures {
		found = q.visit(q.prog.Funcs[closure.Symbol], claimed) || found
	}
	for n := range f.Calls() {
		for _, symbol := range q.calls.PossibleCallees(f, n) {
			switch g := q.prog.Funcs[symbol]; {
			case g == nil, n.Entry != nil: // a library
			case !q.summary.Reach(symbol).Has(ir.Writes):
			case g.IsStoreMethod(), takesTx(g): // one step of the work
			default:
				found = q.visitCall(ir.Call{Func: f, Node: n}, g, claimed) || found
			}
		}
	}
	q.visited[f] = found
	return found
}

// visitCall is like visit for one call of g.
func (q *jobQueue) visitCall(at ir.Call, g *ir.Func, claimed bool) (found bool) {
	f, n := at.Func, at.Node
	registered := n.Static == "" && n.Iface == ""
	isPartOfWorker := q.updates[g.Symbol] && !registered && !q.writesOtherTable(g) // it may also do the work
	switch {                                                                       // these tests cost far less than tracing the arguments
	case commitsAfter(f, n), cfg.OnErrorPath([]ir.Call{at}):
		return false
	case isPartOfWorker:
	case !n.ErrResult || n.ErrIgnored, !registered && q.isShared(g.Symbol, f):
		return false
	}
	var rows []int
	takesOwnRow := false
	for i, arg := range n.ArgLineage {
		if i < ir.Btoi(n.Recv) || i >= len(g.Params) {
			continue
		}
		mayTakeRow := g.Params[i].Record || registered && g.Params[i].Type != "Context"
		if mayTakeRow && q.isRow(f, arg) {
			rows, takesOwnRow = append(rows, i), takesOwnRow || !q.isFetched(at, arg)
		}
	}
	if len(rows) == 0 {
		return false
	}
	polled := len(q.claims) == 0
	claimed = claimed || polled && q.marksBefore(f, n)
	repeated := q.retries || q.hasAttempts || !claimed // otherwise a job may run at most once
	switch {
	case isPartOfWorker:
		q.rowParams[g] = rows
		if q.visit(g, claimed) {
			return true
		}
		if !q.doesJobs(g) {
			return false
		}
		repeated = repeated && !q.mayMarkInTx(g) // the work may commit together with the mark
		retried := q.retries || q.hasAttempts
		q.addJobHandler(g.Symbol, rows, repeated && (retried || !q.marksBeforeWork(g)), !takesOwnRow)
	case polled && !registered && !q.doesJobs(g):
		return false
	default:
		for _, own := range q.UnwrapMethodValue(g.Symbol) {
			q.addJobHandler(own, shiftForReceiver(rows, own != g.Symbol), repeated, !takesOwnRow)
		}
	}
	return true
}

// addJobHandler adds fn. Its mode is unknown unless a job is known to be repeated.
func (q *jobQueue) addJobHandler(fn string, rows []int, repeated, isFetched bool) {
	h := Handler{Discovery: ByJobTable, Broker: summary.JobTableBroker, Queue: q.table, Messages: rows, IsFetched: isFetched}
	switch {
	case !repeated:
	case q.updates[fn] && !q.writesOtherTable(q.prog.Funcs[fn]):
		h.Ack = ir.AckExplicit // by its own update of the row, whatever it returns
	default:
		h.Ack = ir.AckReturn
	}
	q.addHandler(fn, h)
	q.hasHandler = true
}

// RetriesFailedJob reports whether fn is the handler of a job table, and its worker answers a failure
// by putting the job back: it restores a waiting state, or counts the attempt.
func (set *Set) RetriesFailedJob(fn string) bool {
	queue := set.roots[fn].Queue
	putsBack := func(e *ir.Effect) bool {
		if e.Kind != catalog.Write || tableOf(e) != queue {
			return false
		}
		isWaiting := func(c sqltext.Column) bool { return heuristic.WaitingState.Matches(c.Literal) }
		columns, _ := e.Columns()
		return e.Statement != nil && slices.ContainsFunc(e.Statement.Set, isWaiting) || slices.ContainsFunc(columns, heuristic.AttemptCounter.Matches)
	}
	retries := func(c ir.Call) bool {
		return set.outcomes.After([]ir.Call{c}, outcome.Fails).Reacts(func(at ir.Call) bool { return at.Node.HasEffect(putsBack) })
	}
	// A method may be called through a wrapper.
	callers := func(c ir.Call) []ir.Call {
		if !c.Func.Synthetic {
			return nil
		}
		return set.calls.Edges().Callers[c.Func]
	}
	return queue != "" && cfg.Reaches(retries, callers, set.calls.Edges().Callers[set.prog.Funcs[fn]]...)
}

// doesJobs reports whether f calls another service or writes business data. One that
// publishes is the relay of an outbox.
func (q *jobQueue) doesJobs(f *ir.Func) bool {
	if q.summary.Reach(f.Symbol).Has(ir.Publishes) {
		return false
	}
	for e := range q.effectsBelow(f) {
		if e.Kind == catalog.SideEffect || q.writesBusinessData(e) {
			return true
		}
	}
	return false
}

// marksBefore reports whether f may update the queue before the call n.
func (q *jobQueue) marksBefore(f *ir.Func, n *ir.Node) bool {
	graph := cfg.GraphOf(f)
	for m := range f.Calls() {
		marks := m.HasEffect(q.isMark) || slices.ContainsFunc(q.calls.PossibleCallees(f, m), func(s string) bool { return q.updates[s] })
		if marks && m != n && graph.Before(m, n) {
			return true
		}
	}
	return false
}

// marksBeforeWork reports whether f may update the queue before another step.
func (q *jobQueue) marksBeforeWork(f *ir.Func) bool {
	return f.Any(func(n *ir.Node) bool {
		return n.Kind == ir.NodeCall && q.doesWork(f, n) && q.marksBefore(f, n)
	})
}

// mayMarkInTx reports whether f may update the queue in the transaction of its work.
func (q *jobQueue) mayMarkInTx(f *ir.Func) bool {
	for e := range q.effectsBelow(f) {
		if q.isMark(e) && e.Class != catalog.Pool {
			return q.summary.Reach(f.Symbol).Has(ir.Transacts)
		}
	}
	return false
}

func (q *jobQueue) writesBusinessData(e *ir.Effect) bool {
	return e.Kind == catalog.Write && e.Table != "" && tableOf(e) != q.table && !e.IsAuxiliary()
}

func (q *jobQueue) isMark(e *ir.Effect) bool {
	return e.Kind == catalog.Write && tableOf(e) == q.table && e.Op != catalog.Insert
}

// writesOtherTable reports whether f itself does the work of a job, apart from updating the
// queue: it has a statement on a business table and no transaction that could cover both.
func (q *jobQueue) writesOtherTable(f *ir.Func) bool {
	isWork := func(e *ir.Effect) bool { return q.writesBusinessData(e) && e.Class == catalog.Pool }
	return f.Any(func(n *ir.Node) bool { return n.HasEffect(isWork) })
}

// isShared reports whether fn is a general service, which other packages than that of the
// worker call too.
func (set *Set) isShared(fn string, taker *ir.Func) bool {
	return slices.ContainsFunc(set.calls.DirectCallers(fn), func(s string) bool {
		caller := set.prog.Funcs[s]
		return !caller.Synthetic && caller.Package != taker.Package
	})
}

// isTxCallback reports whether f is a closure that is passed to a function that runs a transaction.
func (set *Set) isTxCallback(f *ir.Func) bool {
	parent := set.prog.Funcs[f.Parent]
	return parent != nil && parent.Any(func(n *ir.Node) bool {
		return slices.ContainsFunc(n.Args, func(v *ir.Value) bool { return v != nil && v.Name == f.Symbol }) && summary.CallReaches(set.summary, n, ir.Transacts)
	})
}

func takesTx(f *ir.Func) bool {
	return slices.ContainsFunc(f.Params, func(q ir.Param) bool { return q.Class == catalog.Tx })
}

// commitsAfter reports whether f may commit a transaction after the call n.
func commitsAfter(f *ir.Func, n *ir.Node) bool {
	graph := cfg.GraphOf(f)
	return f.Any(func(m *ir.Node) bool {
		return m.IsCall() && (hasEffectKind(m, catalog.Commit) || m.Method == "Commit") && graph.Precedes(n, m)
	})
}
