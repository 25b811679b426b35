package recovery

import (
	"cmp"
	"slices"
	"strings"
	"sync"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/model"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/program/worker"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// A Poller is a started worker that publishes each row of one query.
type Poller struct {
	*worker.Worker
	// publish is the call that it makes for each row.
	publish ir.Call
	*marking
}

// A marking is the part of a [Poller] that is found on demand. The pointer to it keeps pollers comparable.
type marking struct {
	// marksRows reports whether the poller marks a published row. Otherwise it recovers a lost publish only
	// while the row stays in a pending state. The search is costly, and few pollers are asked about.
	marksRows func() bool
}

// selectPollers returns the pollers by the table of their query.
func (ix *Index) selectPollers() *ir.TableMap[Poller] {
	pollers := new(ir.TableMap[Poller])
	for _, w := range ix.Workers() {
		if !w.HasPublish || !ix.IsStarted(w.Func) {
			continue
		}
		publishes := slices.DeleteFunc(slices.Collect(w.Func.Calls()), func(n *ir.Node) bool { return !ix.Reaches(ir.Publishes)(n) })
		for _, read := range w.Reads {
			marks := ix.workerOf(w.Func, read, read.JoinedTables()...).Marks
			ofRead := ix.workerOf(w.Func, read) // its pollers share what is cached for it
			for _, n := range publishes {
				c := ir.Call{Func: w.Func, Node: n}
				if !ix.RunsPerRow(read, c) {
					continue
				}
				x := Poller{Worker: ofRead, publish: c}
				isMark := func(m Statement) bool { return read.SeemsToShareTable(m.Query) && ix.marksPublished(x, m) }
				x.marking = &marking{sync.OnceValue(func() bool { return slices.ContainsFunc(marks(), isMark) })}
				pollers.Add(read.Tables(), x)
			}
		}
	}
	// A relay is a poller too, also if it takes one row in each call or leaves the publish to a callback.
	for _, r := range ix.Relays() {
		sends := slices.DeleteFunc(r.Deliveries(), func(q Query) bool { return q.Effect.Kind != catalog.Publish })
		hasQuery := func(x Poller) bool { return x.Reads[0].Is(r.Reads[0]) }
		table := r.Reads[0].Tables()
		if len(sends) > 0 && ix.IsStarted(r.Func) && !slices.ContainsFunc(pollers.Find(table), hasQuery) {
			pollers.Add(table, Poller{r, sends[0].Path[0], &marking{func() bool { return true }}})
		}
	}
	return pollers
}

// marksPublished reports whether m records that x has published a row.
func (ix *Index) marksPublished(x Poller, m Statement) bool {
	graph, at := cfg.GraphOf(x.Func), m.Path[0]
	switch {
	case !marksRows(m.Effect), at != x.publish && !graph.Precedes(x.publish.Node, at.Node):
		return false
	case ix.RunsPerRow(x.Reads[0], at): // it marks each row
	case !ix.IsPeriodic(x.Func.Symbol), graph.OnErrorPath(at.Node), store.OnlyIncrements(m.Effect):
		return false // nor does it complete the whole batch
	}
	// An update inside another operation is part of the work, unless it deselects the row.
	isOperation := func(c ir.Call) bool { return !ix.Graph().Publishes.In(c.Func) && !ix.IsWrapper(c) }
	return !slices.ContainsFunc(m.Path[:len(m.Path)-1], isOperation) ||
		ix.StepsOf(x.Worker).Transition(x.Reads[0], m) != StillSelected
}

// Pollers returns the loops that read, publish and mark the rows of table.
func (ix *Index) Pollers(table string) []Poller {
	return slices.DeleteFunc(ix.pollers().Find([]ir.TableID{ir.TableLike(table)}), func(x Poller) bool { return !x.marksRows() })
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
	write *ir.Effect
	// written leads to the write.
	written []ir.Call
	// sets returns what the write assigns.
	sets func() []valueflow.Assignment
	// lost leads to the publish of the lost message, and topics are its destinations. Both may be empty.
	lost   []ir.Call
	topics []ir.Text
}

// Polling returns a reason if a poller may find the row that write leaves. The reason is
// safe only if the poller is known to select the row, and may send the same message as the
// publish that ends lost, which may be nil.
func (ix *Index) Polling(write paths.Witness, lost []ir.Call) verdict.Reason {
	var selected, unresolved verdict.Reason
	for _, x := range ix.pollsFor(write, lost) {
		if selected = cmp.Or(x.selection(), selected); selected.IsSafe() {
			break
		}
		if x.marksRows() {
			unresolved = cmp.Or(verdict.FirstCase(x, unresolvedFilter), unresolved)
		}
	}
	return cmp.Or(selected, unresolved)
}

// Resending is like [Index.Polling] for a write that only accompanies the change. It needs more evidence:
// the poller must ask for something that the write assigns, and must not send another message.
func (ix *Index) Resending(write paths.Witness, lost []ir.Call) (why verdict.Reason) {
	for _, x := range ix.pollsFor(write, lost) {
		switch same := ix.publishesTo(x.Func, x.topics); {
		case why.IsSafe(), same == ir.No:
		case !slices.ContainsFunc(x.topics, isVariable), x.sendsSameMessage():
			why = cmp.Or(x.selection(), why)
		case same == ir.Yes && x.selection().IsValid(): // one field may hold several topics
			why = cmp.Or(unresolvedFilter(x), why)
		}
	}
	return why
}

// pollsFor returns a poll for each poller that may recover messages from the table of write.
func (ix *Index) pollsFor(write paths.Witness, lost []ir.Call) (polls []poll) {
	var topics []ir.Text
	if len(lost) > 0 {
		topics = ix.Destinations(lost)
	}
	e := write.Effect
	sets := sync.OnceValue(func() []valueflow.Assignment { return ix.rowAfter(Query{Path: write.Path, Effect: e}) })
	for _, poller := range ix.pollers().Find(e.TableIDs()) {
		if !poller.marksRows() || ix.recoversMessages(poller) {
			polls = append(polls, poll{ix, poller, e, write.Path, sets, lost, topics})
		}
	}
	return polls
}

// selection returns a reason if the query asks for rows like the written one.
func (x poll) selection() verdict.Reason {
	if x.marksRows() {
		return verdict.FirstCase(x, selectsWrittenState, selectsUnmarkedRow)
	}
	return verdict.FirstCase(x, resendsSelectedRow, resendsWaitingRow, resendsDueRow)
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
// It is sound if the defaults of the table mean "not yet published". If the poller sends only other
// topics, its mark is about those, as that of a reminder is.
func selectsUnmarkedRow(x poll) verdict.Reason {
	if x.publishesTo(x.Func, x.topics) == ir.No {
		return verdict.Reason{}
	}
	return x.recoversIf(x.returnsRow(x.Reads[0].Query, x.write, x.sets()))
}

// resendsSelectedRow applies to a poller that marks nothing, if it sends the same message again and again
// for a row like the written one:
//
//	INSERT INTO loans (state) VALUES ('in_review'); SELECT ... FROM loans WHERE state = 'in_review'
//
// It is sound until other code moves the row on.
func resendsSelectedRow(x poll) verdict.Reason {
	read := x.Reads[0]
	return x.recoversIf(x.sendsSameMessage() && x.returnsRow(read.Query, x.write, x.sets()) && x.recurs(read.Path[0], x.written[0].Func))
}

// sendsSameMessage reports whether the poller gives the publisher of the lost message the same kind of event.
func (x poll) sendsSameMessage() bool {
	sameTopic := x.publishesTo(x.Func, x.topics)
	return sameTopic != ir.No && slices.ContainsFunc(x.Deliveries(), func(send Query) bool {
		// Find the calls with which the two paths enter the functions that they share.
		i, j := len(x.lost)-1, len(send.Path)-1
		if i < 0 || send.Path[0] != x.publish {
			return false
		}
		for i > 0 && j > 0 && x.lost[i] == send.Path[j] {
			i, j = i-1, j-1
		}
		isAlike := func(a, b ir.Text) bool { return a.String() == b.String() }
		isShared := x.lost[len(x.lost)-1] == send.Leaf() && slices.EqualFunc(x.topics, x.Destinations(send.Path), isAlike)
		return (isShared || sameTopic == ir.Yes) && passAlike(x.lost[i].Node, send.Path[j].Node)
	})
}

// passAlike reports whether two calls agree in the types of their arguments, and in their constant strings.
func passAlike(a, b *ir.Node) bool {
	for i := range min(len(a.ArgTexts()), len(b.ArgTexts())) {
		x, y := a.ArgTexts()[i], b.ArgTexts()[i]
		if isFixedText(x) && isFixedText(y) && !slices.Equal(x[0], y[0]) {
			return false
		}
	}
	return slices.EqualFunc(a.ArgTypes(), b.ArgTypes(), func(x, y string) bool {
		return strings.TrimPrefix(x, "*") == strings.TrimPrefix(y, "*")
	})
}

// isFixedText reports whether a string has one possible value. A variable that is scanned into starts empty.
func isFixedText(values []ir.Text) bool {
	return len(values) == 1 && !isVariable(values[0]) && values[0].String() != ""
}

// resendsWaitingRow applies to a poller that marks nothing, if it selects the state that the
// write assigns, and that state is named like "pending". The name shows that the poller is meant
// to resend, so what keeps it from doing so is only a doubt.
func resendsWaitingRow(x poll) verdict.Reason {
	_, selected := x.matchRow(x.Reads[0].Query, x.sets())
	why := x.recoversIf(slices.ContainsFunc(selected, heuristic.WaitingState.Matches))
	if why.IsSafe() {
		return verdict.PollerUnresolved.With("it may send another message").At(x.publish.Node.Pos.Start())
	}
	return why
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
	mayFallDue := func(all []sqltext.Column) bool {
		return !slices.ContainsFunc(required(all), isCleared) || slices.ContainsFunc(all, admitsNull)
	}
	switch {
	case !slices.ContainsFunc(alternativesOf(x.Reads[0].Effect), mayFallDue):
	case !slices.ContainsFunc(conditions, isWritten), x.publishesTo(x.Func, x.topics) != ir.Yes:
	case x.IsPeriodic(x.Func.Symbol), x.onSchedule()[x.Func]:
		return unresolvedFilter(x)
	}
	return verdict.Reason{}
}

// recoversIf returns the reason for a poller if its query selects the row.
func (x poll) recoversIf(selects bool) verdict.Reason {
	if !selects {
		return verdict.Reason{}
	}
	doubt := verdict.FirstCase(x, publishesOtherTopics, marksUnsentRow, overlooksRow, keepsOldMark, flagsAfterChange, writerMovesOn, pollsOnce,
		guessesTable)
	return cmp.Or(doubt, verdict.Polled.With(x.write.Table))
}

// guessesTable applies if only a guess says that the poller reads the written table.
func guessesTable(x poll) verdict.Reason {
	if ir.CompareTables(x.Reads[0].Tables(), x.write.TableIDs()) == ir.SameTable {
		return verdict.Reason{}
	}
	return verdict.PollerUnresolved.With("the name of its table is not known").At(x.Reads[0].Leaf().Node.Pos.Start())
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

// flagsAfterChange applies if the write only flags the row for the poller, and may not commit with the change itself:
//
//	UPDATE orders SET state = 'paid'; UPDATE orders SET unsent = true
func flagsAfterChange(x poll) verdict.Reason {
	steps := x.StepsOf(x.Worker)
	isFlag := func(a valueflow.Assignment) bool {
		return !heuristic.WriteTimeColumn.Matches(a.Name) &&
			slices.ContainsFunc(steps.FinalMarks(), func(m Statement) bool { return assigns(steps.assignments(m), a.Name) })
	}
	isData := func(a valueflow.Assignment) bool {
		return !a.Unchanged && !isFlag(a) && !heuristic.WriteTimeColumn.Matches(a.Name)
	}
	var handle catalog.Class
	if n := x.written[len(x.written)-1].Node; n.Recv && n.Args[0] != nil {
		handle = n.Args[0].Class
	}
	if !x.marksRows() || appends(x.write) || handle == catalog.Tx || slices.ContainsFunc(x.sets(), isData) {
		return verdict.Reason{}
	}
	for _, at := range slices.Concat(x.written, x.Graph().Callers[x.written[0].Func]) {
		if handle != catalog.Pool && (MayBeginTransaction(at) || at.Func.Parent != "") {
			continue // both may run in a transaction, or in the callback of one
		}
		for q := range x.EffectsUnder(at.Func, at.Func.Nodes...) {
			isEarlierWrite := q.Effect.Kind == catalog.Write && cfg.GraphOf(at.Func).Before(q.Path[0].Node, at.Node)
			if isEarlierWrite && x.Reads[0].SeemsToShareTable(q) && !slices.ContainsFunc(x.rowAfter(q), isFlag) {
				return verdict.PollerUnresolved.With("the row is flagged after its change is stored").At(at.Node.Pos.Start())
			}
		}
	}
	return verdict.Reason{}
}

// writerMovesOn applies if the function of the write goes on to take the row out of the query, whether
// or not its message was sent:
//
//	save(o); if err := publish(o); err != nil { log.Print(err) }; markSent(o)
func writerMovesOn(x poll) verdict.Reason {
	read, write, publish := x.Reads[0], Query{Path: x.written}, Query{Path: x.lost}
	for _, q := range x.finishingWrites(x.written[0].Func, read) {
		isOfPoller := slices.ContainsFunc(q.Path, func(at ir.Call) bool { return at.Func == x.Func })
		switch {
		case isOfPoller, !leadsTo(write, q):
		case x.StepsOf(x.Worker).Transition(read, Statement{Query: q, Table: x.Table}) != Removed:
		case Precedes(publish, q) && x.prog.Outcomes.After(x.lost, outcome.Fails).Runs(q.Path) == outcome.Never:
		case !Precedes(publish, q) && cfg.OnErrorPath(q.Path): // it takes the change back, which then has no message
		default:
			n := q.Path[0].Node
			return verdict.PollerUnresolved.With(n.Text + " may hide a row whose message was not sent").At(n.Pos.Start())
		}
	}
	return verdict.Reason{}
}

// pollsOnce applies if a lost message has to wait for a request, or the next start of the program.
func pollsOnce(x poll) verdict.Reason {
	if x.recurs(x.Reads[0].Path[0], x.written[0].Func) && !x.stopsAtFailure(x.Worker) {
		return verdict.Reason{}
	}
	return verdict.PollerUnresolved.With("nothing was found that runs the poller again and again").At(x.Func.Pos.Start())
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
	mayLose := func(send Query) bool {
		return send.Path[0] == x.publish && (steps.mayDropRow(send) || x.marksRows() && mayOnlyBuffer(send))
	}
	if steps.hasTooManyPairs() {
		return verdict.RelayUnresolved.With("a loop over this table might send the message later, but is too large to be checked").At(x.Func.Pos.Start())
	}
	if !x.losesRows(x.Worker) && !slices.ContainsFunc(x.Deliveries(), mayLose) {
		return verdict.Reason{}
	}
	return verdict.RelayUnresolved.With("a loop over this table might send the message later, but can finish a row without sending one").At(x.Func.Pos.Start())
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
func (ix *Index) recoversMessages(x Poller) bool {
	isOperation := func(c ir.Call) bool {
		graph := cfg.GraphOf(c.Func)
		before := func(kind ir.Kinds) bool {
			return c.Func.Any(func(n *ir.Node) bool {
				return graph.Precedes(n, c.Node) && (ix.Reaches(kind)(n) ||
					slices.ContainsFunc(ix.Callees(n), func(f *ir.Func) bool { return ix.prog.Summary.Reach(f.Symbol).Has(kind) }))
			})
		}
		return ix.prog.IR.Outermost(c.Func) != ix.prog.IR.Outermost(x.Func) && before(ir.Reads) && before(ir.Writes)
	}
	return x.Reads[0].Effect.SkipLocked || memo.Get(&ix.onlyResends, x.Func, func(f *ir.Func) bool {
		sends := ix.Graph().PathsFrom(f, ix.Graph().Publishes)
		return !slices.ContainsFunc(sends, func(q Query) bool { return slices.ContainsFunc(q.Path, isOperation) })
	})
}

// Destinations returns the topics of the publish at the end of path, or the kind of job that it enqueues.
func (ix *Index) Destinations(path []ir.Call) []ir.Text {
	if kind := path[len(path)-1].Node.Job().Kind; kind != "" {
		return []ir.Text{ir.ConstText(kind)}
	}
	return model.Topics(ix.tracer, path)
}

// publishesTo returns whether f publishes to one of topics: Yes, No or Unknown. Two topics that are
// read from the same field or variable are taken to be equal.
func (ix *Index) publishesTo(f *ir.Func, topics []ir.Text) ir.Outcome {
	// A client behind an interface keeps the empty name of the default exchange.
	route := func(t ir.Text) string { return strings.TrimPrefix(t.String(), "/") }
	answer := ir.No
	if len(topics) == 0 || slices.ContainsFunc(topics, isVariable) {
		answer = ir.Unknown
	}
	for _, sent := range memo.Get(&ix.sentTopics, f, ix.topicsSentBy) {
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
func (ix *Index) topicsSentBy(f *ir.Func) (topics []ir.Text) {
	for _, q := range append(ix.Graph().PathsFrom(f, ix.Graph().Publishes), ix.callbackSends(f)...) {
		for _, sent := range ix.Destinations(q.Path) {
			if !slices.ContainsFunc(topics, func(t ir.Text) bool { return slices.Equal(t, sent) }) {
				topics = append(topics, sent)
			}
		}
	}
	return topics
}

func isVariable(t ir.Text) bool { _, known := t.Const(); return !known }
