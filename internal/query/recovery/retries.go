package recovery

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/worker"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// Work that is taken from a table has three parts: the query that selects a row, the work, and
// the write after which the query no longer selects it. That write is the acknowledgement, and the
// work is retried if the acknowledgement never follows its failure. A [worker.Worker] holds the three
// parts, whatever the table is called and whoever else reads it.

// Repeating returns a reason if the publish at the end of path is made for the rows of a table, and
// is repeated until it succeeds. Any other caller must be a handler whose message is redelivered.
// The reason is not safe, since the code may skip the publish when it finds its earlier writes.
func (ix *Index) Repeating(path []ir.Call) (why verdict.Reason) {
	budget := limit.RetriedCallers.Max()
	var isRetried func(path []ir.Call) bool
	isRetried = func(path []ir.Call) bool {
		f := path[0].Func
		if budget--; budget < 0 || servesRequest(path[:1]) || OutlivesCallers(path) {
			return false
		}
		for _, r := range ix.workersAt(f) {
			if ix.StepsOf(r).retries(Query{Path: path}) {
				why = cmp.Or(why, verdict.PollerUnresolved.With(r.Table.Name).At(f.Pos.Start()))
				return true
			}
		}
		if h, ok := ix.prog.Handlers.Root(f.Symbol); ok && h.Queue == "" {
			return h.OnError == ir.Redeliver && ix.prog.Handlers.KeepsMessage(path)
		}
		callers := slices.DeleteFunc(slices.Concat(ix.Graph().Callers[f], ix.valueCallers()[f]), func(c ir.Call) bool {
			return c.Func.Synthetic && len(ix.Graph().Callers[c.Func])+len(ix.valueCallers()[c.Func]) == 0
		})
		return len(callers) > 0 && !slices.ContainsFunc(callers, func(c ir.Call) bool {
			return !isRetried(append([]ir.Call{c}, path...))
		})
	}
	if !isRetried(path) {
		return verdict.Reason{}
	}
	return why
}

// findValueCallers returns the calls that reach each function through a registry or another function value.
func (ix *Index) findValueCallers() map[*ir.Func][]ir.Call {
	callers := map[*ir.Func][]ir.Call{}
	for f, n := range ix.prog.IR.Calls() {
		if n.Dynamic != nil && n.Static == "" && n.ErrResult && !n.CallsParameter() {
			for _, g := range ix.prog.IR.Lookup(ix.prog.Calls.PossibleCallees(f, n)...) {
				callers[g] = append(callers[g], ir.Call{Func: f, Node: n})
			}
		}
	}
	return callers
}

// workersAt returns a worker for each query by which f polls a table. A goroutine that receives
// from a channel counts as taking the rows of the function that starts it.
func (ix *Index) workersAt(f *ir.Func) []*worker.Worker {
	return memo.Get(&ix.workers, f, func(f *ir.Func) (workers []*worker.Worker) {
		takers := ix.WorkersIn(f)
		for _, c := range ix.Graph().Callers[f] {
			if c.Node.StartsGoroutine() && f.Any((*ir.Node).ReceivesFromChannel) {
				takers = slices.Concat(takers, ix.WorkersIn(c.Func))
			}
		}
		isCursor := func(c sqltext.Column) bool { return c.Op == ">" && c.From != sqltext.FromParam }
		for _, taker := range takers {
			for _, read := range taker.Reads {
				var cursors []Table
				if columns, _ := store.Conditions(read.Effect); slices.ContainsFunc(columns, isCursor) {
					cursors = read.JoinedTables()
				}
				if read.IsPoll() && ix.SuppliesRows(read.Path[1:]) {
					workers = append(workers, ix.workerOf(f, read, cursors...))
				}
			}
		}
		return workers
	})
}

// workerOf returns f as the worker of one query. The writes of the other tables count as marks too.
func (ix *Index) workerOf(f *ir.Func, read Statement, others ...Table) *worker.Worker {
	w := ix.NewWorker(f, append([]Table{read.Table}, others...)...)
	w.Reads = []Statement{read}
	return w
}

// retries reports whether work is done for the selected rows, and repeated until it succeeds.
func (s *Steps) retries(work Query) bool {
	read := s.Reads[0]
	if read.Path[0].Func == s.Func && (!Precedes(read.Query, work) || !s.index.usesRows(work.Path[0], read)) {
		return false
	}
	isAck := func(mark Statement) bool {
		return s.effectOf(mark) == Removed && Precedes(work, mark.Query) && s.afterFailure(work, mark) == outcome.Never
	}
	return s.staysSelected(work) && slices.ContainsFunc(s.Marks(), isAck)
}

// mayDropRow reports whether a row may leave the query although work has not succeeded for it.
func (s *Steps) mayDropRow(work Query) bool {
	return !s.staysSelected(work) || slices.ContainsFunc(s.Marks(), func(mark Statement) bool {
		return s.effectOf(mark) == Removed && Precedes(work, mark.Query) && s.mayMarkOthers(mark)
	})
}

// effectOf returns the transition of mark. A write of another table moves a cursor past the row.
func (s *Steps) effectOf(mark Statement) Transition {
	if !mark.Table.Is(s.Table) {
		return Removed
	}
	return s.Transition(s.Reads[0], mark)
}

// staysSelected reports whether the query finds a row again after a crash before work, or its failure.
func (s *Steps) staysSelected(work Query) bool {
	read := s.Reads[0]
	if read.Changes() && !s.comesBack(read) {
		return false
	}
	return !slices.ContainsFunc(s.Marks(), func(mark Statement) bool {
		switch t := s.effectOf(mark); {
		case t == StillSelected, t == Leased, mark.Is(read):
			return false
		case !mark.Table.Is(s.Table) && s.after(work, outcome.Fails).MovesOn(work.Path[0]):
			return true // the next row moves the cursor past this one
		case leadsTo(mark.Query, work):
			return !s.comesBack(mark)
		case !Precedes(work, mark.Query): // it is on another branch
			return false
		}
		return s.afterFailure(work, mark) != outcome.Never && !s.allowsRetries(work, mark)
	})
}

// allowsRetries reports whether mark counts the failures of work, and does not set the row aside at the first.
func (s *Steps) allowsRetries(work Query, mark Statement) bool {
	switch {
	case !s.countsAttempts(mark):
		return false
	case slices.ContainsFunc(store.ConditionColumns(mark.Effect), heuristic.AttemptCounter.Matches):
		return true
	case !s.setsAside(mark), s.comesBack(mark):
		return true
	}
	return s.after(work, outcome.Fails).Runs(mark.Path) != outcome.Always
}

// Leasing returns a reason if a call only takes rows for a limited time. That is no change of
// which anyone has to be told, and a crash gives the rows back.
func (ix *Index) Leasing(c ir.Call) verdict.Reason {
	for _, r := range ix.workersAt(c.Func) {
		read, leases := r.Reads[0], false
		if read.Path[0] != c || !read.Effect.SkipLocked {
			continue
		}
		for q := range ix.EffectsUnder(c.Func, c.Node) {
			if write := (Statement{Query: q, Table: worker.TableOf(q)}); paths.IsWrite(q.Effect) {
				if leases = write.Table.Is(r.Table) && ix.StepsOf(r).Transition(read, write) == Leased; !leases {
					break
				}
			}
		}
		// If nothing completes the row later, the new time is its next run and not a lease.
		isAck := func(m Statement) bool { return m.Path[0] != c && ix.StepsOf(r).completes(m) }
		if leases && slices.ContainsFunc(r.Marks(), isAck) {
			return verdict.PollerUnresolved.With(r.Table.Name).At(c.Node.Pos.Start())
		}
	}
	return verdict.Reason{}
}

// findOnSchedule returns the functions that satisfy [Index.IsScheduled], and those that they lead to.
func (ix *Index) findOnSchedule() map[*ir.Func]bool {
	jobs := slices.DeleteFunc(slices.Collect(ix.prog.IR.All()), func(f *ir.Func) bool { return !ix.IsScheduled(f) })
	reached := map[*ir.Func]bool{}
	for f := range ix.Graph().FuncsBelow(jobs...) {
		reached[f] = true
	}
	return reached
}

// IsScheduled reports whether a job library's scheduler enqueues every kind of job that the handler f takes.
func (ix *Index) IsScheduled(f *ir.Func) bool {
	if len(ix.scheduled()) == 0 {
		return false
	}
	topics := ix.prog.Handlers.Topics(f.Symbol)
	return len(topics) > 0 && !slices.ContainsFunc(topics, func(topic ir.Text) bool {
		kind, _ := topic.Const()
		return !ix.scheduled()[kind]
	})
}

// findScheduled returns the scheduled kinds of job.
func (ix *Index) findScheduled() map[string]bool {
	kinds := map[string]bool{}
	for _, n := range ix.prog.IR.Calls() {
		if n.NewJob() != "" && catalog.TaskSchedulers.Has(n.Static) {
			kinds[n.NewJob()] = true
		}
	}
	return kinds
}

// RepeatsJobs reports whether there are kinds, and a scheduler enqueues each of them. Such jobs have
// no arguments, so every run does the work of an earlier one that was lost.
func (ix *Index) RepeatsJobs(kinds []string) bool {
	return len(kinds) > 0 && !slices.ContainsFunc(kinds, func(kind string) bool { return !ix.repeatedJobs()[kind] })
}

// findRepeatedJobs returns the kinds of job that are scheduled, and never have arguments.
func (ix *Index) findRepeatedJobs() map[string]bool {
	kinds := map[string]bool{}
	var payloads []ir.Call
	for f, n := range ix.prog.IR.Calls() {
		switch {
		case len(n.JobKinds()) > 0 && (catalog.PeriodicJobs.Has(n.Static) || catalog.TaskSchedulers.Has(n.Static)):
			for _, kind := range n.JobKinds() {
				if name, ok := kind.Const(); ok && ix.IsStarted(f) && !ix.isIdleScheduler(n) {
					kinds[name] = true
				}
			}
		case len(n.ArgLineage) > 1 && catalog.JobConstructors.Has(n.Static) && n.Args[1].Kind != ir.ValueNil:
			payloads = append(payloads, ir.Call{Func: f, Node: n})
		}
	}
	for _, c := range payloads {
		for _, kind := range ix.tracer.ConstsAt([]ir.Call{c}, c.Node.ArgLineage[0]) {
			delete(kinds, kind)
		}
	}
	return kinds
}
