package plan

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file plans the claim that lets only one delivery of a message do the work. It prefers
// what the work has already: a key of the inserted row, or a status. An inbox comes last.

// passOnDuplicate is for MongoDB, where a duplicate key aborts the transaction. If the callback hides
// that error, the driver runs it again until a timeout.
const passOnDuplicate = "Return any error from the callback, and test it only after WithTransaction."

// withoutID keeps all messages that lack an ID from counting as duplicates of the first.
const withoutID = "Apply a message without an ID as today, and likewise any call that is not for a message."

// addClaim plans the repair of a write that has no duplicate check.
func (p *planner) addClaim() {
	switch write := p.ops.Cited().Of(facts.TableWrite | facts.KeyWrite).Last(); {
	case write == nil, p.f.Remedy != "":
	case p.f.Retried:
		p.stepAt(write.Statement.Pos, "Generate "+p.f.Repeats+" once, before the loop that retries at "+p.place(p.f.Flow[0].Pos)+", and pass it to every attempt. If "+
			p.onDuplicate(write)+", an earlier attempt has succeeded.", p.withConflictClause(write, columnName(heuristic.Unqualified(p.f.Repeats))))
	default:
		p.applyOnce(write)
	}
}

func (p *planner) applyOnce(write *facts.Operation) {
	if write.Kind == facts.KeyWrite {
		_, notes := p.messageID(write)
		p.changeStatement(write, "Make this write in a script that first sets a key for the message with NX, and stops if it exists. Let it outlive all redeliveries.", quote(write.Statement), notes...)
		return
	}
	repeated := p.beside(write).Of(facts.TableWrite).Where(func(w *facts.Operation) bool { return w != write && isRepeated(w) })
	callsOut := len(p.ops.Of(facts.Request)) > 0 // so that one transaction cannot hold all the work
	if write.Inserts() && (len(repeated) == 0 || callsOut || p.f.Category == category.UnstableKey) {
		p.claimByKey(write, nil)
	} else {
		p.claimByInbox(write)
	}
}

// setsState reports whether op changes the state of an existing row.
func setsState(op *facts.Operation) bool {
	_, ok := stateOf(op)
	return ok && op.Kind == facts.TableWrite && !op.Inserts()
}

// setsLastingState is like setsState, but false for a state such as active, which a renewal sets again.
func setsLastingState(op *facts.Operation) bool {
	state, _ := stateOf(op)
	return setsState(op) && showsOrder(state, state.Values)
}

// isTestedState reports whether op sets a constant state that the handler has tested before.
func isTestedState(op *facts.Operation) bool {
	state, _ := stateOf(op)
	test, _ := statusTest(op, state)
	return setsState(op) && len(state.Values) > 0 && test != ""
}

// mendCheck plans the repair of a duplicate check that is not atomic with its work.
func (p *planner) mendCheck() {
	cited := p.ops.Cited().Of(facts.Work)
	lookup := p.ops.Of(facts.TableRead).Where(func(op *facts.Operation) bool {
		return len(p.f.Chains) > 0 && len(p.f.Chains[0]) > 0 && op.IsBelow(p.f.Chains[0][0].Pos)
	}).First()
	check := p.f.Check
	if check == nil { // an insert lacks a key, or its outcome is not tested
		switch insert := cited.Where((*facts.Operation).Inserts).First(); {
		case insert == nil, p.f.Category != category.ClaimIgnored:
		case len(cited) > 1:
			p.claimByRecord(insert, cited.Last(), nil)
		default:
			p.claimByKey(insert, lookup)
		}
		return
	}
	isEffect := func(op *facts.Operation) bool { return op.IsBelow(check.Effect) }
	added := p.ops.Of(facts.TableWrite).Where((*facts.Operation).Accumulates)
	committed := added.Where(func(w *facts.Operation) bool { return check.StoredEffect && w.InTx() }) // the finding may cite their commit
	effect := cmp.Or(cited.Where(isEffect).Last(), p.ops.Of(facts.Work).Where(isEffect).First(), committed.First(), cited.Last(), added.First())
	if effect == nil {
		return
	}
	mark := p.markOf(lookup, effect)
	switch {
	case check.UnseenEffect && !isEffect(effect):
		p.stepAt(check.Effect, "The work is in the handlers behind this call, so only they can record the message atomically. Pass them the key of today's check.", "")
		p.step("In each of them, insert that key under a unique constraint, in the transaction of its writes, and skip those writes for a duplicate.", "")
		p.stepAt(p.f.Pos, "Keep today's check as a shortcut, but set its mark only after a success.", "")
	case p.f.Category == category.MarkBeforeEffect && p.storeBackgroundWork(effect): // no transaction spans a goroutine
	case effect.Kind&facts.Outside != 0:
		p.leaseOutsideWork(mark)
	case check.Record == finding.CacheEntry:
		p.claimByInbox(effect)
		p.stepAt(p.f.Pos, "Keep the cache only as a shortcut, which also knows the earlier messages: read it before the work, and set it after the commit, never before.", "")
	case mark == effect && mark.Inserts():
		p.claimByKey(mark, lookup)
	case mark != nil && mark.Inserts():
		p.claimByRecord(mark, effect, lookup)
	case mark != nil && setsLastingState(mark):
		p.claimByStatus(mark, effect)
	case mark != nil && lookup != nil && usesSQL(lookup) && lookup.HasTableOf(mark) && !lookup.Locks():
		p.claimByLock(lookup, mark, effect)
	default:
		p.applyOnce(effect)
	}
}

// markOf returns the write that changes the answer of the check before an effect, or nil. lookup may be nil.
func (p *planner) markOf(lookup, effect *facts.Operation) *facts.Operation {
	writes := p.beside(effect).Of(facts.TableWrite | facts.KeyWrite)
	cited := writes.Cited().Where(func(op *facts.Operation) bool { return op != effect })
	atFinding := cited.Where(func(op *facts.Operation) bool { return op.IsBelow(p.f.Pos) })
	checked := writes.Where(func(op *facts.Operation) bool { return lookup != nil && lookup.HasTableOf(op) })
	return cmp.Or(atFinding.First(), checked.Cited().First(), checked.First(), cited.First())
}

// claimByKey makes the inserted row its own record. lookup is today's test for that row, or nil.
func (p *planner) claimByKey(insert, lookup *facts.Operation) {
	key := p.addKey(insert, lookup)
	text := "If " + p.onDuplicate(insert) + ", the row exists: load it by that key, and " +
		cmp.Or(when(lookup != nil, "do as for a row that is found."), "go on without an error.")
	if insert.Upserts() {
		text = "A duplicate then updates the row that exists."
	}
	p.changeStatement(insert, text, p.withConflictClause(insert, key))
	p.note(when(lookup == nil, "The key protects only this row. Do any other work that is due once only for a new row, in its transaction or from a job stored there."))
}

// isRepeated reports whether a second delivery has the effect of op again.
func isRepeated(op *facts.Operation) bool {
	return op.Kind&(facts.Publish|facts.Request) != 0 || op.Kind&facts.Work != 0 && !op.IsAuxiliary() && op.Accumulates()
}

// addKey adds the step that creates a unique key for an insert, unless the table has it, and returns its columns.
func (p *planner) addKey(insert, lookup *facts.Operation) (key string) {
	var text, partial string
	var notes []string
	if lookup != nil && lookup.HasTableOf(insert) && len(lookup.Filter()) > 0 {
		columns := distinct(slicex.Map(lookup.Filter(), columnName))
		if i := slices.IndexFunc(columns, heuristic.StateColumn.Matches); i >= 0 && len(columns) > 1 { // finished rows may share a key
			partial = " WHERE <the lookup's test of " + columns[i] + ">"
			columns = slices.Delete(columns, i, i+1)
		}
		key = strings.Join(columns, ", ")
		if t := facts.Of(p.pkg).Table(insert.Table); t != nil && slices.ContainsFunc(t.Keys, func(k []string) bool { return slices.Equal(k, columns) }) {
			return key
		}
		text = "Make the columns by which " + p.cite(lookup.At) + " finds the row a unique key, unless they are one. If that ignores case, or looks only at some rows, such as undeleted ones, the key must do the same."
	} else {
		key = keyBlank
		_, notes = p.messageID(insert)
		text = "Choose a unique key for the row that " + p.cite(insert.At) + " inserts: the same in each delivery, and different for rows that may coexist. If no columns are like that, add a nullable one for the message's ID."
		notes = slices.Insert(notes, 0,
			"Set a new column in the insert, and leave it NULL, not empty, if there is no ID.",
			when(insert.InLoop(), "If one message inserts several rows, include the item or its position."))
	}
	index := when(usesSQL(insert), "CREATE UNIQUE INDEX <name> ON "+tableName(insert)+" ("+key+")"+partial+";")
	if insert.Library == mongo {
		index = "mongo.IndexModel{Keys: bson.D{<" + strings.Trim(key, "<>") + ">}, Options: options.Index().SetUnique(true).SetPartialFilterExpression(<the documents that have the whole key>)}"
	}
	p.step(text, annotate(index, notes...))
	p.note("First check that existing rows and other writers satisfy the key. If two rows may rightly share it, it is the wrong key.",
		when(partial != "" && p.isMySQL(insert), "MySQL has no partial index: use a generated column that is NULL in the other rows."),
		when(!p.isRelational(insert) && insert.Library != mongo, "In a store without unique indexes, derive the row's own ID from the key instead."))
	return key
}

// claimByRecord turns the handler's own record of a message into the claim.
func (p *planner) claimByRecord(mark, effect, lookup *facts.Operation) {
	key := ""
	if !mark.Claims() {
		key = p.addKey(mark, lookup)
	}
	p.join("", mark, effect)
	p.changeStatement(mark, "Run this first in that transaction. If "+p.onDuplicate(mark)+", roll back, and answer as for a duplicate today.",
		p.withConflictClause(mark, key), when(mark.Library == mongo, passOnDuplicate))
	p.note("Any other branch that this record covers needs the transaction too. If the record holds a result of the work, set that before the commit.")
}

// claimByStatus turns the change of a status into the claim.
func (p *planner) claimByStatus(mark, effect *facts.Operation) {
	state, _ := stateOf(mark)
	states := p.statesOf(mark, state)
	p.join("", mark, effect)

	const blank = "<states in which the work is still to do>"
	guard := condition{column: columnName(state.Name), sql: "%[1]s IN (" + blank + ")", document: `bson.M{"$in": bson.A{` + blank + "}}"}
	test, pos := statusTest(mark, state)
	p.changeStatement(mark, "Change "+qualified(mark, state)+" first, and only from a state in which the work is due. Never list the new state, or a later one.", p.withCondition(mark, guard),
		when(test != "", "Today's tests include "+test+" ("+p.place(pos)+"). List the states that get past all of them."),
		statesNote(states),
		when(len(distinct(state.Values)) != 1, "Add this condition only where the new state leads to "+effect.At.Callee+"."))
	p.step("If "+onNoRow(mark)+", the work is not due: roll back and acknowledge. Treat a missing row as today."+
		when(test == "", " Work that recurs for one row, such as a renewal, needs the message's ID instead."), "")
	p.note("If other code can reopen a finished row, or finish it while the work is due, use a new column for the condition.")
}

// statusTest returns the condition of the nearest if statement before op that leaves its function
// because of a state, or "".
func statusTest(op *facts.Operation, state facts.SetColumn) (source string, pos token.Position) {
	for _, frame := range slices.Backward(op.Frames()) {
		s := frame.Site()
		if s == nil {
			continue
		}
		readsState := func(x *ast.SelectorExpr) bool {
			row := s.Info.TypeOf(x.X)
			return row != nil && columnName(x.Sel.Name) == columnName(state.Name) &&
				heuristic.EntityName(heuristic.Unqualified(edit.TypeName(row))) == heuristic.EntityName(op.Table)
		}
		for _, stmt := range s.Ahead() {
			if test, ok := stmt.(*ast.IfStmt); ok && edit.FinalReturn(test.Body.List) != nil && edit.Contains(test.Cond, readsState) {
				return types.ExprString(test.Cond), s.Fset.Position(test.Pos())
			}
		}
	}
	return "", pos
}

// claimByLock keeps today's test, whatever it compares, and makes it hold until the commit.
func (p *planner) claimByLock(lookup, mark, effect *facts.Operation) {
	p.join("the check", mark, effect)
	code := quote(lookup.Statement)
	if body, _ := splitSQL(lookup); body != "" {
		code = body + "\nFOR UPDATE"
	} else if s, method := methodCall(lookup); method != nil && lookup.Library == gorm {
		code = rewritten(s, func(e *edit.Edits) { e.Before(method.Sel, `Clauses(clause.Locking{Strength: "UPDATE"}).`) })
	}
	p.changeStatement(lookup, "Read the row under a lock at the start of that transaction, and then make today's test. A second delivery then waits for the first.", code,
		"A row that may not exist yet needs a unique key instead.",
		when(slices.Contains(facts.Databases(p.pkg.Module), "sqlite"), "SQLite has no FOR UPDATE: use BEGIN IMMEDIATE there."))
}

// claimByInbox records the message in a table of its own.
func (p *planner) claimByInbox(write *facts.Operation) {
	id, notes := p.messageID(write)
	if p.f.Check != nil && p.f.Check.Record == finding.CacheEntry {
		id, notes = "<the key of today's check>", []string{
			"This record does not expire. If a new message may rightly reuse today's key, take an ID of the message instead.",
			withoutID,
		}
	}
	p.join("the insert of the next step", write)
	text, code := p.recordMessage(write, id)
	p.step(text, annotate(code, append(notes, "If one message makes this write several times, put all of them into the transaction, or add the item to the ID.")...))
}

// recordMessage returns the step that inserts an ID into the service's inbox, or into a new one.
func (p *planner) recordMessage(write *facts.Operation, id string) (text, code string) {
	const skip = "skip the writes, and answer as for the first delivery."
	// The name of the function would not do: several handlers of one message may share it.
	const consumer = "<a name that no other handler or transaction uses>"
	if own := facts.OwnInboxes(p.pkg); len(own) > 0 {
		in := own[0]
		text = "Record the message first, in the inbox " + in.Table + " (" + p.place(in.Pos) + "), if that is in the same database. Use a key of this handler's own. If it is there already, " + skip
		if in.Claim != nil {
			return text, signature(in.Claim)
		}
		return text, annotate("", "The insert must decide that, and not a lookup.")
	}
	switch {
	case len(p.pkg.Inbox) > 0:
		inUnit := when(p.wiredOutbox() != "", " Around the outbox's Begin, call inbox.Do instead, and pass on the callback's context.")
		return "Record the message first, in the service's inbox. If it is there already, " + skip + inUnit, signature(p.pkg.Inbox[0])
	case write.Library == mongo:
		return "Record the message first. " + passOnDuplicate + " If mongo.IsDuplicateKeyError(err), answer as for the first delivery.",
			fmt.Sprintf(`db.Collection("inbox").InsertOne(sessionCtx, bson.M{"_id": "%s/" + %s})`, consumer, id)
	case !usesSQL(write):
		return "Record the message first, under a key of this handler's own, on condition that the key is absent. If it exists, " + skip, ""
	}
	code = "CREATE TABLE inbox_messages (\n\tconsumer VARCHAR(100), message_id VARCHAR(255), received_at TIMESTAMP DEFAULT CURRENT_TIMESTAMP,\n\tPRIMARY KEY (consumer, message_id)\n);\n" +
		"INSERT INTO inbox_messages (consumer, message_id) VALUES ('" + consumer + "', " + id + ")"
	text = "No inbox table was recognized. Unless the service has one, add this, and record the message first. If that "
	if p.isMySQL(write) {
		return text + "fails with MySQL's error 1062, " + skip, strings.Replace(code, "VARCHAR(255)", "VARBINARY(255)", 1)
	}
	return text + "inserts no row, " + skip, code + " ON CONFLICT DO NOTHING"
}

// leaseOutsideWork plans the check around an effect that no transaction covers. mark may be nil.
func (p *planner) leaseOutsideWork(mark *facts.Operation) {
	const longest = "<the longest time that the work takes>"
	p.stepAt(p.f.Check.Effect, "First make this and all other work behind the check safe to repeat, as with an idempotency key where a receiver takes one. "+
		"If you cannot, and a repeat is worse than a loss, stop here.", "")
	if mark == nil || mark.Kind != facts.TableWrite {
		p.stepAt(p.f.Pos, "Give the mark of this check two states. Before the work, set it to \"running\" if it is absent, to expire after "+longest+".", quote(p.call()))
		p.note("Set it atomically, in a store that all instances share and that outlasts a restart.")
		p.step("After all of the work has succeeded, set the mark to \"done\", with today's lifetime. After a failure, delete it.", "")
		p.note("Only \"done\", or a value from before this change, marks a duplicate. A delivery that finds \"running\" must be retried after that has expired, a limited number of times.")
		return
	}
	if state, _ := stateOf(mark); len(state.Values) == 1 && heuristic.StageOf(state.Values[0]) == heuristic.StageRunning {
		p.changeStatement(mark, "Make this state a lease: store its end, and count the attempt. In place of today's check, take only a row that waits or whose lease has ended.",
			statement(mark), "The lease ends after "+longest+".")
		p.step("Start a periodic job that sends the message again for a row whose lease has ended, and fails the row after <limit> attempts. Rows from before this change have no lease, and stay as they are.", "")
		return
	}
	p.stepAt(mark.Statement.Pos, "Store the work of step 1 as a job, in one transaction with "+mark.At.Callee+", and only if that write finds the message new. "+
		"Let a worker do it, with a limited number of attempts.", statement(mark))
	p.note("If that write says that the work has succeeded, leave it to the worker, and give the job the check's key as a unique key.", otherCallers)
	p.step("If the handler needs the answer, leave the row unfinished until it has one, and let a redelivery resume such a row after "+longest+".", "")
}

// messageID returns a blank for the ID with the strongest evidence in the functions that lead to op, and notes on what fills it.
func (p *planner) messageID(op *facts.Operation) (blank string, notes []string) {
	var best facts.ID
	var place string
	var fields []string
	frames := upTo(op.Frames(), op.At)
	handler := op.Frames()[0].Site()
	// What the handler captures, such as the configuration, is the same for all messages.
	isCaptured := func(id facts.ID) bool {
		v := id.Message
		return handler != nil && v.Pos() < handler.Function().Pos() && v.Parent() != nil && v.Parent().Contains(handler.Call.Pos())
	}
	for _, frame := range frames {
		s := frame.Site()
		if s == nil {
			continue
		}
		if id, _ := facts.MessageID(s); id != nil && id.Evidence > best.Evidence && !isCaptured(*id) {
			if _, isUnset := facts.Of(s.Package).ProducerWithoutID(id.MessageType); !isUnset || id.Name == "" {
				best, place = *id, frame.Func+" ("+p.place(frame.Pos)+")"
			}
		}
		fields = append(fields, slicex.Map(slices.DeleteFunc(facts.IDCandidates(s), isCaptured), facts.ID.String)...)
		for _, v := range s.Vars(s.Call.Pos()) { // the handler may pass on a header in a struct
			for _, field := range edit.FieldsOf(v.Type()) {
				if v.Kind() == types.ParamVar && s.Module.Declares(field) && heuristic.UniqueMessageField.Matches(field.Name()) {
					fields = append(fields, v.Name()+"."+field.Name())
				}
			}
		}
	}
	blank, notes = "<message ID>", []string{"The ID must be the same in each delivery, and differ between messages. The ID of a user or an order is not enough."}
	if place != "" {
		blank = "<" + best.String() + ">"
		notes = append(notes, "Check that for "+best.String()+" in "+place+when(len(best.ID) > 1, ", and join its parts with a separator")+".")
	} else if sender := p.flow.Sender(); sender.ID.String() != "" {
		blank, notes, fields = "<"+sender.ID.String()+">", []string{sender.Name + " repeats " + sender.ID.String() + " in each attempt."}, nil
	}
	// A broker's ID does not cover an event that is published twice.
	if fields = distinct(fields); len(fields) > 0 && best.Evidence <= facts.ByProvider {
		notes = append(notes, "Check whether two messages with the same "+strings.Join(fields, " or ")+" are always duplicates. Only then use that as the ID.")
	}
	return blank, append(notes, withoutID)
}
