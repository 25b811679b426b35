package recovery

import (
	"cmp"
	"slices"
	"strings"
	"sync"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/model"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// Poller is a loop that processes the rows of a table.
type Poller struct {
	// Func is the function that the loop is in.
	Func *ir.Func
	// Reads are the queries that find the rows.
	Reads []Query

	relay *Relay
}

// pollerIndex holds the pollers of each table. Those in resent do not mark their rows.
type pollerIndex struct{ polled, resent map[string][]Poller }

// selectPollers selects the loops that publish the rows of a multi-row read and then mark
// or delete them, which recovers a lost publish. A timer-driven loop may mark all
// rows at the end.
//
// Receive loops do not count, because no later delivery reads the row again. Loops
// that mark nothing after the publish are recorded separately, since they recover a
// row only while it stays in a pending state.
func (p *Index) selectPollers() pollerIndex {
	index := pollerIndex{map[string][]Poller{}, map[string][]Poller{}}
	for _, r := range p.candidates().values {
		if r.publishes && p.IsStarted(r.Func) {
			for _, head := range loopHeads(r.Func) {
				p.addPoller(index, r, head)
			}
		}
	}
	return index
}

func (p *Index) addPoller(index pollerIndex, r *Relay, head int) {
	inside, outside := splitCallsByLoop(r.Func, head)
	first := slices.IndexFunc(inside, p.reaches(ir.Publishes))
	if first < 0 || slices.ContainsFunc(inside, p.reaches(ir.Receives)) {
		return
	}
	reads := map[string][]Query{}
	for _, s := range r.Reads {
		readsBatch := s.Many && slices.Contains(outside, s.Path[0].Node) && p.suppliesRows(s.Path[1:])
		claimsNext := s.Effect.SkipLocked && slices.Contains(inside, s.Path[0].Node) && runsOnce(s.Path[1:])
		if readsBatch || claimsNext {
			for _, t := range s.Effect.TableNames() {
				reads[t] = append(reads[t], s.Query)
			}
		}
	}
	for t, found := range reads {
		list := index.resent
		switch {
		case p.marks(r, p.callsFromPublish(r.Func, inside), t, found, marksRows): // each row, after its publish
			list = index.polled
		case p.IsPeriodic(r.Func.Symbol) && p.marks(r, callsAfterLoop(r.Func, inside[first], outside), t, found, completesRows): // the whole batch
			list = index.polled
		}
		list[t] = append(list[t], Poller{r.Func, found, r})
	}
}

// callsFromPublish returns those of the calls of f that publish or may follow one that does.
func (p *Index) callsFromPublish(f *ir.Func, calls []*ir.Node) []*ir.Node {
	graph, publishes := cfg.GraphOf(f), p.reaches(ir.Publishes)
	return slices.DeleteFunc(slices.Clone(calls), func(n *ir.Node) bool {
		return !slices.ContainsFunc(calls, func(m *ir.Node) bool { return publishes(m) && (m == n || graph.Precedes(m, n)) })
	})
}

// callsAfterLoop returns those of the calls outside a loop of f that follow its publish,
// other than to handle an error.
func callsAfterLoop(f *ir.Func, publish *ir.Node, outside []*ir.Node) []*ir.Node {
	graph := cfg.GraphOf(f)
	return slices.DeleteFunc(slices.Clone(outside), func(n *ir.Node) bool {
		return !graph.Precedes(publish, n) || graph.OnErrorPath(n)
	})
}

// loopHeads returns the head blocks of the loops of f.
func loopHeads(f *ir.Func) []int {
	var out []int
	for i := range f.Blocks {
		if slices.Contains(f.Blocks[i].Loops, i) {
			out = append(out, i)
		}
	}
	return out
}

// splitCallsByLoop returns the calls of f inside and outside the loop with the
// given head, in block order.
func splitCallsByLoop(f *ir.Func, head int) (inside, before []*ir.Node) {
	for i := range f.Blocks {
		for _, id := range f.Blocks[i].Nodes {
			n := f.Nodes[id]
			switch {
			case n == nil || !n.IsCall():
			case slices.Contains(f.Blocks[i].Loops, head):
				inside = append(inside, n)
			default:
				before = append(before, n)
			}
		}
	}
	return inside, before
}

// reaches returns a test for calls that have an effect of one of the kinds.
func (p *Index) reaches(kinds ir.Kinds) func(*ir.Node) bool {
	return func(n *ir.Node) bool {
		if n == nil || !n.IsCall() {
			return false
		}
		callee := p.prog.Calls.Resolve(n)
		isClient := n.Iface != "" && callee.Entry != nil && callee.Entry.Kind == catalog.Publish // behind an interface of the module
		if isClient && len(n.Effects) == 0 && kinds.Has(ir.Publishes) {
			return true
		}
		return n.HasEffect(func(e *ir.Effect) bool { return ir.KindOf(e)&kinds != 0 }) || p.prog.Summary.AnyReaches(callee.Symbols, kinds)
	}
}

// readsManyRows reports whether e may read several rows, judging by the library
// method.
func readsManyRows(n *ir.Node, e *ir.Effect) bool {
	if e.SkipLocked {
		return true
	}
	if e.Kind != catalog.Read || n.Entry == nil {
		return false
	}
	return !heuristic.SingleRowRead.Matches(n.Entry.Symbol.Name)
}

// marksRows reports whether e updates or deletes existing rows.
func marksRows(e *ir.Effect) bool {
	switch e.Op {
	case catalog.Update, catalog.Delete, catalog.Conditional, classify.OutboxMark:
		return e.Kind == catalog.Write
	}
	return false
}

// completesRows is like marksRows, but excludes an update that only counts attempts.
func completesRows(e *ir.Effect) bool { return marksRows(e) && !store.OnlyIncrements(e) }

// A poll is the question of whether a poller recovers the message for one write.
type poll struct {
	*Index
	Poller
	write *ir.Effect
	// sets returns what the write assigns.
	sets func() []valueflow.Assignment
	// topics are those of the lost message, if they are known.
	topics []ir.Text
}

// Polling returns a reason if a poller may find the row that write leaves. The reason is
// safe only if the poller is known to select the row, and may publish to one of the topics.
func (p *Index) Polling(write paths.Witness, topics ...ir.Text) verdict.Reason {
	e := write.Effect
	sets := sync.OnceValue(func() []valueflow.Assignment { return store.AssignedColumns(e, p.chain(write.Path)) })
	ask := func(x Poller, cases ...verdict.Case[poll]) verdict.Reason {
		return verdict.FirstCase(poll{p, x, e, sets, topics}, cases...)
	}
	var evidence []verdict.Reason // the last doubt is the most specific
	for _, t := range e.TableNames() {
		marking := slices.DeleteFunc(slices.Clone(p.pollers().polled[t]), func(x Poller) bool { return x.readsOtherTable(e) || !p.recoversMessages(x) })
		for _, x := range marking {
			evidence = append(evidence, ask(x, unresolvedFilter))
		}
		for _, x := range marking {
			evidence = append(evidence, ask(x, selectsWrittenState, selectsUnmarkedRow))
		}
		for _, x := range p.pollers().resent[t] {
			evidence = append(evidence, ask(x, resendsWaitingRow))
		}
		if i := slices.IndexFunc(evidence, verdict.Reason.IsSafe); i >= 0 {
			return evidence[i]
		}
	}
	slices.Reverse(evidence)
	return cmp.Or(evidence...)
}

// readsOtherTable reports whether the SQL of x and of write names different tables. They then
// share only a hint, such as the name of a helper.
func (x Poller) readsOtherTable(write *ir.Effect) bool {
	isParsed := func(e *ir.Effect) bool { return e.Statement != nil && e.Table != "" }
	return isParsed(write) && !slices.ContainsFunc(x.Reads, func(r Query) bool {
		return !isParsed(r.Effect) || slices.Contains(r.Effect.TableNames(), strings.ToLower(write.Table))
	})
}

// selectsWrittenState applies if the filter requires a constant that the write assigns:
//
//	UPDATE orders SET state = 'paid'; SELECT ... FROM orders WHERE state = 'paid'
//
// It is sound, because the row matches until the poller has published and marked it.
func selectsWrittenState(x poll) verdict.Reason {
	return x.recoversIf(func(r Query) bool {
		_, selected := x.matchRow(r, x.sets())
		return len(selected) > 0
	})
}

// selectsUnmarkedRow applies if the filter requires only what a new or reset row has:
//
//	INSERT INTO orders (id) ...; SELECT ... FROM orders WHERE sent_at IS NULL
//
// It is sound if the defaults of the table mean "not yet published".
func selectsUnmarkedRow(x poll) verdict.Reason {
	return x.recoversIf(func(r Query) bool {
		return x.mayReturnRow(r, x.sets()) && selectsUnmarked(r, x.write, x.sets())
	})
}

// resendsWaitingRow applies to a poller that marks nothing, if it selects the state that the
// write assigns, and that state is named like "pending". It is sound while the row stays in
// that state; the name shows that only the consumer changes it.
func resendsWaitingRow(x poll) verdict.Reason {
	return x.recoversIf(func(r Query) bool {
		_, selected := x.matchRow(r, x.sets())
		return slices.ContainsFunc(selected, heuristic.WaitingState.Matches)
	})
}

// recoversIf returns the reason for a poller if one of its queries selects the row.
func (x poll) recoversIf(selects func(Query) bool) verdict.Reason {
	if !slices.ContainsFunc(x.Reads, selects) {
		return verdict.Reason{}
	}
	return cmp.Or(verdict.FirstCase(x, publishesOtherTopics, marksUnsentRow), verdict.Polled.With(x.write.Table))
}

// publishesOtherTopics applies if the poller finds the row but sends a different message.
// That only may make up for the lost one.
func publishesOtherTopics(x poll) verdict.Reason {
	if x.mayPublishTo(x.Func, x.topics) {
		return verdict.Reason{}
	}
	return verdict.PollerUnresolved.With(x.write.Table).At(x.Func.Pos.Start())
}

// marksUnsentRow applies if the poller can itself lose the message.
func marksUnsentRow(x poll) verdict.Reason {
	if !x.losesRows(x.relay) {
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
	if !x.mayPublishTo(x.Func, x.topics) {
		return verdict.Reason{}
	}
	for _, r := range slices.Backward(x.Reads) {
		if x.mayReturnRow(r, x.sets()) && (r.Effect.SkipLocked || !ComparesKey(Statement{Query: r})) {
			return verdict.PollerUnresolved.With(x.write.Table).At(r.Leaf().Node.Pos.Start())
		}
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
				return graph.Precedes(n, c.Node) && (p.reaches(kind)(n) ||
					slices.ContainsFunc(p.callees(n), func(f *ir.Func) bool { return p.prog.Summary.Reach(f.Symbol).Has(kind) }))
			})
		}
		return p.prog.IR.Outermost(c.Func) != p.prog.IR.Outermost(x.Func) && before(ir.Reads) && before(ir.Writes)
	}
	sends := p.graph().pathsFrom(x.Func, p.graph().publishes)
	return slices.ContainsFunc(x.Reads, func(r Query) bool { return r.Effect.SkipLocked }) ||
		!slices.ContainsFunc(sends, func(q Query) bool { return slices.ContainsFunc(q.Path, isOperation) })
}

// selectsUnmarked reports whether the filter of r is known, and requires no state other
// than the defaults of a row that write inserts, or a NULL that it assigns.
func selectsUnmarked(r Query, write *ir.Effect, sets []valueflow.Assignment) bool {
	conditions, _ := store.Conditions(r.Effect)
	if s := r.Effect.Statement; (s == nil && len(conditions) == 0) || (s != nil && s.Partial) {
		return false
	}
	_, complete := write.Columns()
	return !slices.ContainsFunc(conditions, func(c sqltext.Column) bool {
		switch i := slices.IndexFunc(sets, func(a valueflow.Assignment) bool { return store.SameColumn(a.Name, c.Name) }); {
		case c.Op == "<" || c.Op == "<=": // a due time or a limit on attempts
			return false
		case i >= 0:
			return c.From != sqltext.FromNull || sets[i].From != ir.FromConst
		}
		return write.Op != catalog.Insert || !complete
	})
}

// mayPublishTo reports whether f may publish to one of topics, or the topics are unknown.
func (p *Index) mayPublishTo(f *ir.Func, topics []ir.Text) bool {
	isUnknown := func(t ir.Text) bool { _, known := t.Const(); return !known }
	if len(topics) == 0 || slices.ContainsFunc(topics, isUnknown) {
		return true
	}
	// A client behind an interface keeps the empty name of the default exchange.
	route := func(t ir.Text) string { return strings.TrimPrefix(t.String(), "/") }
	return slices.ContainsFunc(p.graph().pathsFrom(f, p.graph().publishes), func(q Query) bool {
		return slices.ContainsFunc(model.Topics(p.tracer, q.Path), func(sent ir.Text) bool {
			return isUnknown(sent) || slices.ContainsFunc(topics, func(t ir.Text) bool { return route(t) == route(sent) })
		})
	})
}

func (p *Index) mayReturnRow(r Query, sets []valueflow.Assignment) bool {
	found, _ := p.matchRow(r, sets)
	return found
}

// matchRow reports whether r may return a row with the given assignments, and which
// of the assigned constants it selects.
func (p *Index) matchRow(r Query, sets []valueflow.Assignment) (found bool, in []string) {
	columns, of := store.Conditions(r.Effect)
	for _, s := range sets {
		var asked []string
		known := true
		for _, c := range columns {
			if !store.SameColumn(s.Name, c.Name) {
				continue
			}
			values := p.comparedConstants(r, c, of)
			switch {
			case c.Op == "is" && c.From == sqltext.FromNull && s.From.Has(ir.FromNondeterministic):
				return false, nil
			case c.Op != "=" && c.Op != "in" || len(values) == 0:
				known = false
			}
			asked = append(asked, values...)
		}
		if !known || len(asked) == 0 || s.From != ir.FromConst || len(s.Consts) == 0 {
			continue
		}
		same := slices.DeleteFunc(slices.Clone(s.Consts), func(v string) bool { return !hasFold(asked, v) })
		if len(same) == 0 {
			return false, nil
		}
		if len(s.Consts) == 1 { // otherwise both may come from one table of all states
			in = append(in, same...)
		}
	}
	return true, in
}

// comparedConstants returns the constants that q compares column c with, or nil if
// they are unknown.
func (p *Index) comparedConstants(q Query, c sqltext.Column, operand func(sqltext.Column) *ir.Lineage) []string {
	switch {
	case c.From == sqltext.FromLiteral:
		return []string{c.Literal}
	case c.From == sqltext.FromParam && p.tracer.At(q.Path, operand(c)) == ir.FromConst:
		return p.tracer.ConstsAt(q.Path, operand(c))
	}
	return nil
}

func hasFold(list []string, s string) bool {
	return slices.ContainsFunc(list, func(x string) bool { return strings.EqualFold(x, s) })
}
