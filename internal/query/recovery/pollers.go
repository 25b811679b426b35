package recovery

import (
	"cmp"
	"slices"
	"strings"
	"sync"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/front/callgraph"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/directive"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/model"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/program/worker"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// A Poller is a started worker that publishes each row of one query.
type Poller struct {
	*worker.Worker
	// publish is the call that it makes for each row.
	publish ir.Call
	// marksRows reports whether it then marks the row. Otherwise it recovers a lost publish only
	// while the row stays in a pending state.
	marksRows bool
}

// selectPollers returns the pollers under each name that may identify a table of their query.
func (p *Index) selectPollers() map[string][]Poller {
	pollers := map[string][]Poller{}
	for _, w := range p.Workers() {
		if !w.HasPublish || !p.IsStarted(w.Func) {
			continue
		}
		for _, read := range w.Reads {
			marks := p.workerOf(w.Func, read, read.JoinedTables()...).Marks
			for n := range w.Func.Calls() {
				c := ir.Call{Func: w.Func, Node: n}
				if !p.Reaches(ir.Publishes)(n) || !p.RunsPerRow(read, c) {
					continue
				}
				for _, table := range slices.Compact(slices.Sorted(slices.Values(read.Effect.TableNames()))) {
					x := Poller{Worker: p.workerOf(w.Func, read), publish: c}
					x.marksRows = slices.ContainsFunc(marks(), func(m Statement) bool {
						return slices.Contains(m.Effect.TableNames(), table) && p.marksPublished(x, m)
					})
					pollers[table] = append(pollers[table], x)
				}
			}
		}
	}
	return pollers
}

// marksPublished reports whether m records that x has published a row.
func (p *Index) marksPublished(x Poller, m Statement) bool {
	graph, at := cfg.GraphOf(x.Func), m.Path[0]
	switch {
	case !marksRows(m.Effect), at != x.publish && !graph.Precedes(x.publish.Node, at.Node):
		return false
	case p.RunsPerRow(x.Reads[0], at): // it marks each row
	case !p.IsPeriodic(x.Func.Symbol), graph.OnErrorPath(at.Node), store.OnlyIncrements(m.Effect):
		return false // nor does it complete the whole batch
	}
	// An update inside another operation is part of the work, unless it deselects the row.
	isOperation := func(c ir.Call) bool { return !p.Graph().Publishes.In(c.Func) && !p.IsWrapper(c) }
	return !slices.ContainsFunc(m.Path[:len(m.Path)-1], isOperation) ||
		p.StepsOf(x.Worker).Transition(x.Reads[0], m) != StillSelected
}

// Pollers returns the loops that read, publish and mark the rows of table.
func (p *Index) Pollers(table string) []Poller {
	return slices.DeleteFunc(slices.Clone(p.pollers()[table]), func(x Poller) bool { return !x.marksRows })
}

// marksRows reports whether e updates or deletes existing rows.
func marksRows(e *ir.Effect) bool {
	switch e.Op {
	case catalog.Update, catalog.Delete, catalog.Conditional, classify.OutboxMark:
		return e.Kind == catalog.Write
	}
	return false
}

// A poll is the question of whether a poller recovers the message for one write.
type poll struct {
	*Index
	Poller
	write  *ir.Effect
	writer *ir.Func
	// sets returns what the write assigns.
	sets func() []valueflow.Assignment
	// topics are those of the lost message, if they are known.
	topics []ir.Text
}

// Polling returns a reason if a poller may find the row that write leaves. The reason is
// safe only if the poller is known to select the row, and may publish to one of the topics.
func (p *Index) Polling(write paths.Witness, topics ...ir.Text) verdict.Reason {
	var selected, unresolved verdict.Reason
	for _, x := range p.pollsFor(write, topics) {
		if selected = cmp.Or(x.selection(), selected); selected.IsSafe() {
			break
		}
		if x.marksRows {
			unresolved = cmp.Or(verdict.FirstCase(x, unresolvedFilter), unresolved)
		}
	}
	return cmp.Or(selected, unresolved)
}

// Resending is like [Index.Polling] for a write that only accompanies the change. It needs more evidence:
// the poller must ask for something that the write assigns, and must not send another message.
func (p *Index) Resending(write paths.Witness, topics ...ir.Text) (why verdict.Reason) {
	for _, x := range p.pollsFor(write, topics) {
		switch same := p.publishesTo(x.Func, topics); {
		case why.IsSafe(), same == ir.No:
		case !slices.ContainsFunc(topics, isVariable):
			why = cmp.Or(x.selection(), why)
		case same == ir.Yes && x.selection().IsValid(): // one field may hold several topics
			why = cmp.Or(unresolvedFilter(x), why)
		}
	}
	return why
}

// pollsFor returns a poll for each poller that may recover messages from the table of write.
func (p *Index) pollsFor(write paths.Witness, topics []ir.Text) (polls []poll) {
	e := write.Effect
	sets := sync.OnceValue(func() []valueflow.Assignment { return store.AssignedColumns(e, p.chain(write.Path)) })
	for _, t := range e.TableNames() {
		for _, poller := range p.pollers()[t] {
			x := poll{p, poller, e, write.Path[0].Func, sets, topics}
			if !x.readsOtherTable() && (!x.marksRows || p.recoversMessages(poller)) {
				polls = append(polls, x)
			}
		}
	}
	return polls
}

// selection returns a reason if the query asks for rows like the written one.
func (x poll) selection() verdict.Reason {
	if x.marksRows {
		return verdict.FirstCase(x, selectsWrittenState, selectsUnmarkedRow)
	}
	return verdict.FirstCase(x, resendsWaitingRow, resendsDueRow)
}

// readsOtherTable reports whether the SQL of the poller and of the write names different tables.
// They then share only a hint, such as the name of a helper.
func (x poll) readsOtherTable() bool {
	isParsed := func(e *ir.Effect) bool { return e.Statement != nil && e.Table != "" }
	read := x.Reads[0].Effect
	return isParsed(x.write) && isParsed(read) && !slices.Contains(read.TableNames(), strings.ToLower(x.write.Table))
}

// selectsWrittenState applies if the filter requires a constant that the write assigns:
//
//	UPDATE orders SET state = 'paid'; SELECT ... FROM orders WHERE state = 'paid'
//
// It is sound, because the row matches until the poller has published and marked it.
func selectsWrittenState(x poll) verdict.Reason {
	_, selected := x.matchRow(x.Reads[0].Query, x.sets())
	return x.recoversIf(len(selected) > 0)
}

// selectsUnmarkedRow applies if the filter requires only what a new or reset row has:
//
//	INSERT INTO orders (id) ...; SELECT ... FROM orders WHERE sent_at IS NULL
//
// It is sound if the defaults of the table mean "not yet published".
func selectsUnmarkedRow(x poll) verdict.Reason {
	return x.recoversIf(x.returnsRow(x.Reads[0].Query, x.write, x.sets()))
}

// resendsWaitingRow applies to a poller that marks nothing, if it selects the state that the
// write assigns, and that state is named like "pending". It is sound while the row stays in
// that state; the name shows that only the consumer changes it.
func resendsWaitingRow(x poll) verdict.Reason {
	_, selected := x.matchRow(x.Reads[0].Query, x.sets())
	return x.recoversIf(slices.ContainsFunc(selected, heuristic.WaitingState.Matches))
}

// resendsDueRow applies to a periodic poller that marks nothing, if it sends the same message for the
// rows that stay in a state, or past a time, that the write assigns:
//
//	UPDATE reports SET run_at = $1; SELECT ... FROM reports WHERE run_at <= now()
//	UPDATE orders SET state = 'paid'; SELECT ... FROM orders WHERE state = 'paid' AND updated_at < $1
//
// The consumer presumably moves the row on, but other code may do so too.
func resendsDueRow(x poll) verdict.Reason {
	conditions, _ := store.Conditions(x.Reads[0].Effect)
	isWritten := func(c sqltext.Column) bool {
		return slices.ContainsFunc(x.sets(), func(a valueflow.Assignment) bool {
			switch {
			case a.Unchanged, !store.SameColumn(a.Name, c.Name), heuristic.WriteTimeColumn.Matches(c.Name):
				return false
			case IsUpperBound(c):
				return satisfies(a, c.Op, nil)
			}
			// A constant in a field of a loaded row is traced to both.
			return (c.Op == "=" || c.Op == "in") && a.From&^ir.FromStored == ir.FromConst
		})
	}
	isCleared := func(c sqltext.Column) bool {
		return IsUpperBound(c) && slices.ContainsFunc(x.sets(), func(a valueflow.Assignment) bool {
			return !a.Unchanged && store.SameColumn(a.Name, c.Name) && satisfies(a, "is", []string{null})
		})
	}
	isScheduled := func(c ir.Call) bool { return x.IsScheduled(c.Func) }
	mayFallDue := func(all []sqltext.Column) bool {
		return !slices.ContainsFunc(required(all), isCleared) || slices.ContainsFunc(all, admitsNull)
	}
	switch {
	case !slices.ContainsFunc(alternativesOf(x.Reads[0].Effect), mayFallDue):
	case !slices.ContainsFunc(conditions, isWritten), x.publishesTo(x.Func, x.topics) != ir.Yes:
	case x.IsPeriodic(x.Func.Symbol), x.IsScheduled(x.Func), slices.ContainsFunc(x.Callers(x.Func), isScheduled):
		return unresolvedFilter(x)
	}
	return verdict.Reason{}
}

// recoversIf returns the reason for a poller if its query selects the row.
func (x poll) recoversIf(selects bool) verdict.Reason {
	if !selects {
		return verdict.Reason{}
	}
	doubt := verdict.FirstCase(x, publishesOtherTopics, marksUnsentRow, overlooksRow, keepsOldMark, pollsOnce)
	return cmp.Or(doubt, verdict.Polled.With(x.write.Table))
}

// overlooksRow applies if the query or the loop has a condition that the row may not meet:
//
//	SELECT ... FROM orders WHERE state = 'paid' AND kind = 'trial'
func overlooksRow(x poll) verdict.Reason {
	if x.returnsRow(x.Reads[0].Query, x.write, x.sets()) && !x.skipsSomeRows(x.publish) {
		return verdict.Reason{}
	}
	return verdict.PollerUnresolved.With(x.write.Table).At(x.Reads[0].Leaf().Node.Pos.Start())
}

// keepsOldMark applies if an update does not reset the poller's flag, which an earlier event may have set:
//
//	UPDATE orders SET state = 'paid'; SELECT ... FROM orders WHERE state IN ('new', 'paid') AND NOT told
//
// There is no earlier event if one state is polled, and a row enters it once.
func keepsOldMark(x poll) verdict.Reason {
	read, steps := x.Reads[0], x.StepsOf(x.Worker)
	conditions, _ := store.Conditions(read.Effect)
	var states []string
	hasFlag := false
	for _, c := range conditions {
		setsColumn := func(m Statement) bool { return assigns(steps.assignments(m), c.Name) }
		switch {
		case !isEquality(c.Op):
		case assigns(x.sets(), c.Name):
			states = append(states, c.Name)
		case slices.ContainsFunc(steps.FinalMarks(), setsColumn):
			hasFlag = true
		}
	}
	leavesState := func(m Statement) bool {
		if !m.Changes() || slices.ContainsFunc(x.Marks(), m.Is) {
			return false
		}
		sets := steps.assignments(m)
		return assigns(sets, states[0]) && !x.returnsRow(read.Query, m.Effect, sets)
	}
	switch {
	case !hasFlag, x.write.Op == catalog.Insert:
	case len(states) == 1 && (store.IsStateTransition(x.write) || len(x.StatementsOn(x.Table, leavesState)) == 0):
	default:
		return verdict.PollerUnresolved.With("the row may still be marked").At(read.Leaf().Node.Pos.Start())
	}
	return verdict.Reason{}
}

// pollsOnce applies if a lost message has to wait for the next start of the program.
func pollsOnce(x poll) verdict.Reason {
	if !x.runsOnlyAtStart(x.Reads[0].Path[0], x.writer) {
		return verdict.Reason{}
	}
	return verdict.PollerUnresolved.With("the poller runs only at start-up").At(x.Func.Pos.Start())
}

// runsOnlyAtStart reports whether nothing repeats the call c in the programs that contain writer.
func (p *Index) runsOnlyAtStart(c ir.Call, writer *ir.Func) bool {
	return !slices.ContainsFunc(append(p.Callers(c.Func), c), func(c ir.Call) bool {
		f, callers := c.Func, p.Graph().Callers[c.Func]
		switch {
		case c.Node.InLoop, summary.Annotation(f, directive.Periodic) != nil, p.prog.Handlers.Reaches(f.Symbol):
			return true
		case isMain(f): // a separate command is taken to be a cron job
			return p.prog.Calls.BinariesOf(f.Package).And(p.prog.Calls.BinariesOf(writer.Package)) == callgraph.BinarySet{}
		}
		isCallback := func(caller ir.Call) bool { return caller.Node.Static != f.Symbol && caller.Node.Iface == "" }
		return len(callers) == 0 && !f.Synthetic || len(p.valueCallers()[f]) > 0 || slices.ContainsFunc(callers, isCallback)
	})
}

// publishesOtherTopics applies if the poller finds the row but sends a different message.
// That only may make up for the lost one.
func publishesOtherTopics(x poll) verdict.Reason {
	if x.publishesTo(x.Func, x.topics) != ir.No {
		return verdict.Reason{}
	}
	return verdict.PollerUnresolved.With(x.write.Table).At(x.Func.Pos.Start())
}

// marksUnsentRow applies if the poller can itself lose the message.
func marksUnsentRow(x poll) verdict.Reason {
	steps := x.StepsOf(x.Worker)
	mayLose := func(send Query) bool { return send.Path[0] == x.publish && steps.mayDropRow(send) }
	if !x.losesRows(x.Worker) && !slices.ContainsFunc(x.Deliveries(), mayLose) {
		return verdict.Reason{}
	}
	return verdict.RelayUnresolved.With("the poller can mark a row that it has not published").At(x.Func.Pos.Start())
}

// unresolvedFilter applies if a filter does not rule out the row:
//
//	SELECT ... FROM orders WHERE state = $1
//
// Recovery is then only possible. A lookup by ID finds no forgotten row, and nothing relates
// the write to a poller that sends another message.
func unresolvedFilter(x poll) verdict.Reason {
	if x.Reads[0].IsPoll() && x.publishesTo(x.Func, x.topics) != ir.No && x.mayReturnRow(x.Reads[0].Query, x.sets()) {
		return verdict.PollerUnresolved.With(x.write.Table).At(x.Reads[0].Leaf().Node.Pos.Start())
	}
	return verdict.Reason{}
}

// recoversMessages reports whether x drains a queue, or publishes outside any operation that
// reads and changes state. Such an operation announces its own change, not a lost one.
func (p *Index) recoversMessages(x Poller) bool {
	isOperation := func(c ir.Call) bool {
		graph := cfg.GraphOf(c.Func)
		before := func(kind ir.Kinds) bool {
			return c.Func.Any(func(n *ir.Node) bool {
				return graph.Precedes(n, c.Node) && (p.Reaches(kind)(n) ||
					slices.ContainsFunc(p.Callees(n), func(f *ir.Func) bool { return p.prog.Summary.Reach(f.Symbol).Has(kind) }))
			})
		}
		return p.prog.IR.Outermost(c.Func) != p.prog.IR.Outermost(x.Func) && before(ir.Reads) && before(ir.Writes)
	}
	return x.Reads[0].Effect.SkipLocked || p.onlyResends.Get(x.Func, func(f *ir.Func) bool {
		sends := p.Graph().PathsFrom(f, p.Graph().Publishes)
		return !slices.ContainsFunc(sends, func(q Query) bool { return slices.ContainsFunc(q.Path, isOperation) })
	})
}

// Destinations returns the topics of the publish at the end of path, or the kind of job that it enqueues.
func (p *Index) Destinations(path []ir.Call) []ir.Text {
	if kind := path[len(path)-1].Node.Job().Kind; kind != "" {
		return []ir.Text{ir.ConstText(kind)}
	}
	return model.Topics(p.tracer, path)
}

// publishesTo returns whether f publishes to one of topics: Yes, No or Unknown. Two topics that are
// read from the same field or variable are taken to be equal.
func (p *Index) publishesTo(f *ir.Func, topics []ir.Text) ir.Outcome {
	// A client behind an interface keeps the empty name of the default exchange.
	route := func(t ir.Text) string { return strings.TrimPrefix(t.String(), "/") }
	answer := ir.No
	if len(topics) == 0 || slices.ContainsFunc(topics, isVariable) {
		answer = ir.Unknown
	}
	for _, sent := range p.sentTopics.Get(f, p.topicsSentBy) {
		isNamed := !isVariable(sent) || len(sent) > 0 && sent[len(sent)-1].Location != ""
		switch {
		case isNamed && slices.ContainsFunc(topics, func(t ir.Text) bool { return route(t) == route(sent) }):
			return ir.Yes
		case isVariable(sent):
			answer = ir.Unknown
		}
	}
	return answer
}

// topicsSentBy returns the distinct destinations of the publishes in and below f.
func (p *Index) topicsSentBy(f *ir.Func) (topics []ir.Text) {
	for _, q := range p.Graph().PathsFrom(f, p.Graph().Publishes) {
		for _, sent := range p.Destinations(q.Path) {
			if !slices.ContainsFunc(topics, func(t ir.Text) bool { return slices.Equal(t, sent) }) {
				topics = append(topics, sent)
			}
		}
	}
	return topics
}

func isVariable(t ir.Text) bool { _, known := t.Const(); return !known }
