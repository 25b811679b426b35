package recovery

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/program/worker"
)

// This file decides which rows a mark covers, and whether it says that they were sent.

// marksAllWaiting reports whether mark completes each row that the relay could select:
//
//	UPDATE outbox SET sent_at = now() WHERE sent_at IS NULL
func (s *Steps) marksAllWaiting(mark Statement) bool {
	if !s.completes(mark) || !s.hasPlainCondition(mark) {
		return false
	}
	read := s.Reads[0]
	tests, operand := store.Conditions(mark.Effect)
	waiting, waitingOperand := store.Conditions(read.Effect)
	isClaimed := func(test sqltext.Column) bool {
		return slices.ContainsFunc(s.Claims(), func(claim Statement) bool {
			sets := s.assignments(claim)
			return len(sets) == 0 || assigns(sets, test.Name)
		})
	}
	if len(tests) > 0 && !mark.Path[0].Node.InLoop || slices.ContainsFunc(tests, isClaimed) { // they may be the batch that was sent
		return false
	}
	narrows := func(test sqltext.Column) bool {
		values := s.index.constants(mark.Query, test, operand)
		return !slices.ContainsFunc(waiting, func(c sqltext.Column) bool {
			if worker.IsConstant(test) {
				return c == test
			}
			isAlike := c.Name == test.Name && c.Op == test.Op && c.Bypass == test.Bypass
			return isAlike && len(values) > 0 && slices.Equal(values, s.index.constants(read.Query, c, waitingOperand))
		})
	}
	return !slices.ContainsFunc(tests, narrows)
}

// hasPlainCondition reports whether the comparisons of mark are all that picks its rows.
func (s *Steps) hasPlainCondition(mark Statement) bool {
	sql, data := mark.Effect.Statement, mark.Effect.Data
	switch {
	case mark.Effect.Annotated: // a condition may be hidden
		return false
	case sql == nil: // a builder also takes the key from a row that it is given
		tests, _ := store.Conditions(mark.Effect)
		filter := store.FilterOf(mark.Effect)
		return len(tests) > 0 && len(tests) == len(filter.Comparisons) && filter.Unread == 0 && !s.takesRow(mark.Path)
	case sql.Partial, len(sql.Tables) > 1, sql.Limited && !sql.Batched && sql.Verb == sqltext.VerbDelete:
		return false
	case data.Params == nil && s.index.tracer.At(mark.Path, data.Whole)&^ir.FromConst != 0: // it forwards a list of operands
		return false
	}
	for i := range data.Params {
		if !slices.ContainsFunc(sql.Set, func(c sqltext.Column) bool { return c.Param == i+1 }) {
			return false // it belongs to a condition
		}
	}
	return true
}

// mayMarkOthers reports whether mark is not shown to single out the selected rows by their key.
func (s *Steps) mayMarkOthers(mark Statement) bool {
	equals, hasCondition := equalities(mark.Effect, s.sentKeysInText(mark))
	if !hasCondition {
		return !s.takesRow(mark.Path)
	}
	isUnbound := func(column string) bool { return !s.holdsColumn(mark.Path, equals[column], column) }
	if table := s.index.prog.Store.TableOf(mark.Effect); table != nil && len(table.Keys) > 0 {
		return !slices.ContainsFunc(table.Keys, func(key []string) bool { return !slices.ContainsFunc(key, isUnbound) })
	}
	for column := range equals {
		// The key of an outbox is named like id, outbox_id or event_id. Several rows may share an order_id.
		prefix, isID := strings.CutSuffix(heuristic.NormalizeColumn(column), "id")
		isOwnID := isID && strings.HasSuffix(strings.TrimSuffix(heuristic.NormalizeColumn(s.Table.Name), "s"), prefix)
		if (isOwnID || heuristic.MessageIDColumn.Matches(column)) && !isUnbound(column) {
			return false
		}
	}
	return true
}

// mayMarkOtherItem reports whether a mark in the loop of send takes nothing from the current item:
//
//	for _, id := range ids { if publish(id) == nil { markSent(ids) } }
//
// It also does if the mark or the send stays at the first item, as markSent(ids[0]) does.
func (s *Steps) mayMarkOtherItem(send Query) bool {
	return slices.ContainsFunc(s.completions(send), func(mark Statement) bool {
		level := Fork(send, mark.Query)
		f, sending, marking := send.Path[level].Func, send.Path[level].Node, mark.Path[level].Node
		if !sending.InLoop || !cfg.InLoop(f, f.BlockOf(marking), cfg.InnermostLoop(f, f.BlockOf(sending))) {
			return false
		}
		if read := s.Reads[0]; !read.Many || level == 0 && !s.index.RunsPerRow(read, send.Path[0]) {
			return false // the loop is not one over a batch
		}
		takesItem, isStale := false, false
		watch := func(e outcome.Event, _ outcome.Marks) (outcome.Marks, bool) {
			isOfMark := slices.Contains(e.Path(), mark.Path[level])
			takesItem = takesItem || isOfMark && e.ForOwnItem()
			isStale = isStale || isOfMark && e.IsStale && (e.Node == marking || e.Node == mark.Library)
			return 0, isStale
		}
		question := outcome.Question{Path: send.Path[level:], Outcome: outcome.Succeeds, Watch: watch}
		after := s.outcomes.Ask(question)
		return !takesItem || isStale || after.StaysAtFirstItem()
	})
}

// mayMarkUnsent reports whether a mark of send also follows a path that sends nothing:
//
//	if connected { err = publish(row) }; if err == nil { markSent(row) }
//
// If entersLoops is set, a path does not count that skips a whole loop, such as that of the attempts.
func (s *Steps) mayMarkUnsent(send Query, entersLoops bool) bool {
	read := s.Reads[0]
	var marks []Statement
	for _, m := range s.completions(send) {
		if s.marksOneRow(send, m) {
			marks = append(marks, m)
		} else if s.maySkipItem(send, m) || filtersBatch(send, m) { // it rightly follows an empty batch
			return true
		}
	}
	if len(marks) == 0 {
		return false
	}
	watched, isSend := map[*ir.Func]bool{}, map[*ir.Node]bool{}
	for _, q := range s.Deliveries() {
		isSend[q.Library] = true
		for _, c := range q.Path {
			watched[c.Func] = true
			watched[s.index.prog.IR.Funcs[c.Node.Static]] = true // a path omits the helper that runs a callback
		}
	}
	isMark := func(e outcome.Event) bool {
		return !e.ForOtherItem && slices.ContainsFunc(marks, func(m Statement) bool {
			return slices.Contains(e.Path(), m.Path[Fork(send, m.Query)]) && slices.Contains(m.Path, e.Call)
		})
	}
	watch := func(e outcome.Event, _ outcome.Marks) (outcome.Marks, bool) {
		startsNextRound := e.ForOtherItem // of a loop around the query
		return 0, isSend[e.Node] || isMark(e) || startsNextRound
	}
	question := outcome.Question{Path: read.Path, Outcome: outcome.Succeeds, Watch: watch, Watched: watched, EntersLoops: entersLoops}
	after := s.outcomes.Ask(question)
	endsAtMark := func(e outcome.Ending) bool { return e.How == outcome.Stops && isMark(e.At) }
	return slices.ContainsFunc(after.Endings(), endsAtMark) || after.IsComplete() && after.MayEndOtherwise(endsAtMark)
}

// marksOneRow reports whether mark follows the send of one row, as opposed to a loop that sends a batch.
func (s *Steps) marksOneRow(send Query, mark Statement) bool {
	read, fork := s.Reads[0], Fork(send, mark.Query)
	switch {
	case !read.Many:
		return true
	case !s.index.RunsPerRow(read, mark.Path[0]):
		return false
	case fork != 0, Fork(read.Query, mark.Query) != 0: // a helper has the mark and another step
		return true
	case sharesLoop(send, mark.Query), !sharesLoop(read.Query, mark.Query):
		return true
	}
	// The mark runs once for each query. That may claim one row, for which a loop makes several attempts.
	at := send.Path[0]
	return onlyRetries(at.Func, cfg.InnermostLoop(at.Func, at.Func.BlockOf(at.Node)))
}

// maySkipItem reports whether mark, which covers a batch, may follow an item that was not sent:
//
//	for _, r := range rows { if r.Held { continue }; publish(r) }; markSent(rows)
func (s *Steps) maySkipItem(send Query, mark Statement) bool {
	level := Fork(send, mark.Query)
	isPerItem := false
	for i, at := range send.Path[level:] {
		f := at.Func
		sends := func(n *ir.Node) bool { return n == at.Node || s.index.Reaches(ir.Publishes)(n) }
		goesOn := func(n *ir.Node) bool {
			if i == 0 {
				return n == mark.Path[level].Node
			}
			return n.Kind == ir.NodeReturn && n.Err.Const == ir.No
		}
		head := cfg.InnermostLoop(f, f.BlockOf(at.Node))
		if isPerItem == (head >= 0) { // there is no item yet, or the loop retries it
			continue
		}
		isPerItem = isPerItem || !onlyRetries(f, head) // or else the loop retries the whole batch
		unsent := blocksWithout(f, head, sends)
		collectsSent := false
		for b := range f.Blocks {
			onlyNotes := b == f.BlockOf(at.Node) && !cfg.HasNode(f, b, isAppend) // seen[r.Key] = true
			collectsSent = collectsSent || f.Blocks[b].Appends && !onlyNotes && cfg.InLoop(f, b, head) && !slices.Contains(unsent, b)
		}
		if !collectsSent && slices.ContainsFunc(unsent, func(b int) bool {
			return cfg.HasNode(f, b, goesOn) || cfg.InLoop(f, b, head) && slices.Contains(f.Blocks[b].Succs, head)
		}) {
			return true
		}
	}
	return false
}

func isAppend(n *ir.Node) bool { return n.IsCall() && n.IsBuiltin() && n.Text == "append" }

// blocksWithout returns the blocks that an item gets to without a send, from the head of its loop, or from
// the entry of f if head is negative.
func blocksWithout(f *ir.Func, head int, sends func(*ir.Node) bool) []int {
	sendsIn := func(b int) bool { return cfg.HasNode(f, b, sends) }
	return slices.DeleteFunc(slices.Collect(cfg.Reachable(func(b int) []int {
		return slices.DeleteFunc(slices.Clone(f.Blocks[b].Succs), func(to int) bool {
			entersLoop := to == head && !cfg.InLoop(f, b, head)
			return sendsIn(b) || entersLoop || b == head && !cfg.InLoop(f, to, head)
		})
	}, max(head, 0))), sendsIn)
}

// filtersBatch reports whether a loop collects only some items for send, and not the same ones for mark:
//
//	for _, r := range rows { if r.Held { continue }; batch = append(batch, r.Body) }; publish(batch); markSent(rows)
func filtersBatch(send Query, mark Statement) bool {
	level := Fork(send, mark.Query)
	f, sending, marking := send.Path[level].Func, send.Path[level].Node, mark.Path[level].Node
	g, appends := cfg.GraphOf(f), map[int]int{} // by each block that an item can skip
	for n := range f.Calls() {
		home := g.BlockOf(n)
		head := cfg.InnermostLoop(f, home)
		if !f.Blocks[home].Appends || !isAppend(n) || !g.Precedes(n, sending) || cfg.InLoop(f, g.BlockOf(sending), head) {
			continue
		}
		for b, block := range f.Blocks {
			if cfg.InLoop(f, b, head) && slices.Contains(block.Succs, head) && !g.Dominates(home, b) {
				appends[home]++
				break
			}
		}
	}
	for _, count := range appends {
		if count > 1 { // the message and its ID
			return false
		}
	}
	return len(appends) > 0 && !marking.UsesArgOf(sending)
}

// mayAgeOut reports whether the query ignores the rows of a certain age, or other code deletes them
// whether or not they were sent. An outage that lasts so long then loses them.
func (s *Steps) mayAgeOut() bool {
	isAge := func(c sqltext.Column) bool { return !s.isPosition(c) }
	return slices.ContainsFunc(s.timeBounds(), isAge) || len(s.Expiries()) > 0
}

// readsFromPosition reports whether the query goes on from the time of a row that it has read, as for the next page.
func (s *Steps) readsFromPosition() bool { return slices.ContainsFunc(s.timeBounds(), s.isPosition) }

// timeBounds returns the comparisons by which the query asks for rows that were written after some time.
func (s *Steps) timeBounds() []sqltext.Column {
	columns, _ := store.Conditions(s.Reads[0].Effect)
	return slices.DeleteFunc(required(columns), func(c sqltext.Column) bool {
		return c.Op != ">" && c.Op != ">=" || !heuristic.WriteTimeColumn.Matches(c.Name)
	})
}

// isPosition reports whether the query compares a column with a local variable that holds a stored value.
// The clock is no position, and one that is kept in a field outlasts the pass.
func (s *Steps) isPosition(c sqltext.Column) bool {
	read := s.Reads[0]
	_, operand := store.Conditions(read.Effect)
	switch {
	case c.From != sqltext.FromParam, c.Shifted, c.InCall:
		return false
	case s.index.tracer.InputsAt(read.Path, operand(c)).UsesReceiver(read.Path[0].Func):
		return false
	}
	from := s.index.tracer.At(read.Path, operand(c))
	for _, caller := range s.index.Graph().Callers[s.Func] {
		path := slices.Concat([]ir.Call{caller}, read.Path)
		if s.index.tracer.InputsAt(path, operand(c)).UsesReceiver(caller.Func) {
			return false
		}
		from |= s.index.tracer.At(path, operand(c))
	}
	return from.Has(ir.FromStored) && !from.Has(ir.FromNondeterministic)
}

// Expiries returns the statements that delete rows of the relay by their age alone.
func (s *Steps) Expiries() []Statement { return s.index.expiries().On(s.Table) }

// expiresRows reports whether a program runs m, and it deletes rows by their age alone.
func (ix *Index) expiresRows(m Statement) bool {
	if !m.Deletes() {
		return false
	}
	tests, _ := store.Conditions(m.Effect)
	if sql := m.Effect.Statement; sql != nil && sql.Rereads { // WHERE id IN (SELECT id FROM outbox WHERE created_at < $1 LIMIT 100)
		tests = slices.DeleteFunc(slices.Clone(tests), func(c sqltext.Column) bool {
			return (c.Op == "=" || c.Op == "in") && c.From != sqltext.FromParam && !worker.IsConstant(c)
		})
	}
	isByAge := len(tests) == 1 && IsUpperBound(tests[0]) && heuristic.WriteTimeColumn.Matches(tests[0].Name)
	return isByAge && ix.IsStarted(m.Leaf().Func)
}

// deletesByKey reports whether m deletes a given row, whatever its state.
func deletesByKey(m Statement) bool {
	columns, _ := store.Conditions(m.Effect)
	return m.Deletes() && len(columns) == 1 && m.ComparesKey()
}

// sentKeysInText returns the lineage of the SQL text of mark, if that may spell out what the call that sends has returned.
// Otherwise it returns nil, since any other list may have rows that were not sent.
//
//	sent := publish(rows); db.Exec(fmt.Sprintf("UPDATE outbox SET sent = true WHERE id IN (%s)", list(sent)))
func (s *Steps) sentKeysInText(mark Statement) *ir.Lineage {
	getsSentKeys := func(m Statement) bool {
		return m.Leaf() == mark.Leaf() && slices.ContainsFunc(s.Deliveries(), func(send Query) bool {
			fork := Fork(send, m.Query)
			return fork >= 0 && send.Path[fork].Node.DataResult && m.Path[fork].Node.UsesResultOf(send.Path[fork].Node)
		})
	}
	n := mark.Leaf().Node
	if n != mark.Library || n.Entry == nil || n.Entry.SQL == catalog.NoArg || !slices.ContainsFunc(s.Marks(), getsSentKeys) {
		return nil
	}
	if i := n.Entry.SQL + ir.Btoi(n.Recv); i < len(n.ArgLineage) {
		return n.ArgLineage[i]
	}
	return nil
}

// equalities returns the variables that the condition of e requires its columns to equal. text stands for
// those that its SQL spells out, and may be nil.
func equalities(e *ir.Effect, text *ir.Lineage) (equals map[string]*ir.Lineage, hasCondition bool) {
	equals = map[string]*ir.Lineage{}
	add := func(column, op string, bypass sqltext.Bypass, value *ir.Lineage) {
		old, seen := equals[column]
		requiresEqual := (op == "=" || op == "in") && bypass == sqltext.NoBypass
		if !requiresEqual || seen && old == nil { // id = $1 OR id < $1
			value = nil
		}
		equals[column] = value
	}
	columns, operand := store.Conditions(e)
	for _, c := range columns {
		switch {
		case worker.IsConstant(c):
			equals[c.Name] = nil
		case c.From == sqltext.FromUnknown && text != nil:
			add(c.Name, c.Op, c.Bypass, text)
		default:
			add(c.Name, c.Op, c.Bypass, cmp.Or(operand(c), e.Data.Whole))
		}
	}
	for _, clause := range e.Data.Clauses {
		switch {
		case clause.Kind != "where":
		case clause.Or:
			return nil, true
		case len(clause.Tests) == 0 && len(clause.Keys) == 1: // a struct
			add(clause.Keys[0], "=", sqltext.NoBypass, clause.Filter)
		default: // a map or a document
			hasCondition = hasCondition || len(clause.Keys) > 0
			for _, test := range clause.Tests {
				add(test.Field, test.Op, test.Bypass, test.Operand)
			}
		}
	}
	return equals, hasCondition || e.Statement != nil || len(equals) > 0
}

// takesRow reports whether the last call of path, or a builder that leads to it, is given a stored row or its ID.
func (s *Steps) takesRow(path []ir.Call) bool {
	at := path[len(path)-1]
	builders := func(n *ir.Node) (calls []*ir.Node) {
		if n.Recv && len(n.Args) > 0 && n.Args[0] != nil && n.Args[0].Kind == ir.ValueCall {
			calls = append(calls, at.Func.Node(n.Args[0].Index))
		}
		return calls
	}
	return cfg.Reaches(func(n *ir.Node) bool {
		return slices.ContainsFunc(n.ArgLineage, func(arg *ir.Lineage) bool { return s.holdsColumn(path, arg, "id") })
	}, builders, at.Node)
}

// holdsColumn reports whether value, an operand at the end of path, may be what the query has read from column.
func (s *Steps) holdsColumn(path []ir.Call, value *ir.Lineage, column string) bool {
	return value != nil && slices.ContainsFunc(s.index.tracer.ReadsAt(path, value), func(r valueflow.Read) bool {
		isOwn := func(read Statement) bool { return r.Table == "" || r.SeemsToShareTable(read.Effect) }
		isColumn := r.Field == "" || heuristic.NormalizeColumn(r.Field) == heuristic.NormalizeColumn(column)
		return isColumn && slices.ContainsFunc(s.Reads, isOwn)
	})
}

// marksFailureAsSent reports whether mark answers each failure of send, and does not record it as one.
// Either a success leads to the same write, or no other write could stand for a success:
//
//	if publish(row) == nil { continue }; markSent(row)
func (s *Steps) marksFailureAsSent(send Query, mark Statement) bool {
	switch {
	case s.after(send, outcome.Succeeds).Runs(mark.Path) != outcome.Never:
		return false
	case s.checkMark(send, mark).Fault != MarksAfterFailure:
		return false
	}
	isSame := func(other Statement) bool { return s.assignsAlike(other, mark) }
	mayMeanSent := func(other Statement) bool {
		return !slices.Equal(other.Path, mark.Path) && !isUpkeep(other) && !s.countsAttempts(other) && s.Transition(s.Reads[0], other) != StillSelected
	}
	elsewhere := s.index.StatementsOn(s.Table, func(other Statement) bool {
		runs := func(r *Relay) bool { return slices.ContainsFunc(r.Marks(), other.Is) }
		return other.Changes() && !runs(s.Relay) && !slices.ContainsFunc(s.index.Relays(), runs)
	})
	isOnlyMark := !s.countsAttempts(mark) && !slices.ContainsFunc(slices.Concat(s.Updates(), elsewhere), mayMeanSent)
	return slices.ContainsFunc(s.completions(send), isSame) || isOnlyMark && len(s.reclaimers(mark, true)) == 0
}

// countsAttempts reports whether m sets a counter of attempts.
func (s *Steps) countsAttempts(m Statement) bool {
	return slices.ContainsFunc(s.assignments(m), func(a valueflow.Assignment) bool { return heuristic.AttemptCounter.Matches(a.Name) })
}

// selectsOnlySent reports whether read requires a value that a row gets from a successful send, and
// not from the assignments of its insert:
//
//	SELECT ... WHERE sent_at IS NOT NULL; publish(row); UPDATE outbox SET sent_at = now()
func (s *Steps) selectsOnlySent(read Statement, inserted []valueflow.Assignment) bool {
	columns, operand := store.Conditions(read.Effect)
	isRequired := func(set valueflow.Assignment) bool {
		tests := slices.DeleteFunc(slices.Clone(columns), func(c sqltext.Column) bool { return !store.SameColumn(set.Name, c.Name) })
		switch {
		case len(tests) != 1, assigns(inserted, set.Name), slices.Contains(set.Consts, null):
			return false
		case tests[0].From == sqltext.FromNull:
			return tests[0].Op == "is not" && set.From.Has(ir.FromNondeterministic)
		}
		asked := s.index.constants(read.Query, tests[0], operand)
		return (tests[0].Op == "=" || tests[0].Op == "is") && len(set.Consts) == 1 && slices.Equal(set.Consts, asked)
	}
	return len(s.FinalMarks()) == 0 && slices.ContainsFunc(s.Updates(), func(mark Statement) bool {
		needsSuccess := func(send Query) bool {
			return Precedes(send, mark.Query) && s.afterFailure(send, mark) == outcome.Never
		}
		return slices.ContainsFunc(s.assignments(mark), isRequired) && slices.ContainsFunc(s.Deliveries(), needsSuccess)
	})
}
