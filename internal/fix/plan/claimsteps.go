package plan

import (
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file words the claims that claim.go chooses.

// passOnDuplicate is for MongoDB, where a duplicate key aborts the transaction. If the callback hides
// that error, the driver runs it again until a timeout.
const passOnDuplicate = "Return any error from the callback, and test it only after WithTransaction."

// withoutID keeps all messages that lack an ID from counting as duplicates of the first.
const withoutID = "Apply a message without an ID as today, and likewise any call that is not for a message."

// keepKeyAcrossAttempts is for an insert that a loop retries with a new key each time.
func (p *planner) keepKeyAcrossAttempts(write *facts.Operation) {
	p.stepAt(write.Statement.Pos, "Generate "+p.f.Repeats+" once, before the loop that retries at "+
		p.place(p.f.Flow[0].Pos)+", and pass it to every attempt. If "+
		p.onDuplicate(write)+", an earlier attempt has succeeded.",
		p.withConflictClause(write, columnName(heuristic.Unqualified(p.f.Repeats))))
}

// claimByScript makes a write to a cache atomic with a key for the message.
func (p *planner) claimByScript(write *facts.Operation) {
	_, notes := p.messageID(write)
	p.changeStatement(write, "Make this write in a script that first sets a key for the message with NX, "+
		"and stops if it exists. Let it outlive all redeliveries.", quote(write.Statement), notes...)
}

// claimInHandlers is for a check in a middleware, which does not see the work.
func (p *planner) claimInHandlers() {
	p.stepAt(p.f.Check.Effect, "If the work is in handlers behind this call, only they can record the message atomically. "+
		"Pass them the key of today's check.", "")
	p.step("In each of them, insert that key under a unique constraint, "+
		"in the transaction of its writes, and skip those writes for a duplicate.", "")
	p.stepAt(p.f.Pos, "Keep today's check as a shortcut, but set its mark only after a success.", "")
}

// claimBehindCache adds an inbox to a check that only asks a cache.
func (p *planner) claimBehindCache(effect *facts.Operation) {
	p.claimByInbox(effect)
	p.stepAt(p.f.Pos, "Keep the cache only as a shortcut, which also knows the earlier messages: "+
		"read it before the work, and set it after the commit, never before.", "")
}

// claimByKey makes the inserted row its own record. lookup is today's test for that row, or nil.
func (p *planner) claimByKey(insert, lookup *facts.Operation) {
	key := p.addKey(insert, lookup)
	text := "If " + p.onDuplicate(insert) + ", the row exists: load it by that key, and " +
		either(lookup != nil, "do as for a row that is found.", "go on without an error.")
	if insert.Upserts() {
		text = "A duplicate then updates the row that exists."
	}
	p.changeStatement(insert, text, p.withConflictClause(insert, key))
	p.note(when(lookup == nil, "The key protects only this row. "+
		"Do any other work that is due once only for a new row, in its transaction or from a job stored there."))
}

// checkKey is the note for any new unique key.
const checkKey = "First check that existing rows and other writers satisfy the key. " +
	"If two rows may rightly share it, it is the wrong key."

// askForKey lets the user choose the unique key of an insert.
func (p *planner) askForKey(insert *facts.Operation) {
	_, idNotes := p.messageID(insert)
	p.step("If "+p.cite(p.shownCall(insert))+" inserts a row, choose a unique key: the same in each delivery, "+
		"and different for rows that may coexist. If no columns are like that, add a nullable one for the message's ID.",
		uniqueIndex(insert, keyBlank, ""))
	p.note("Set a new column in the insert, and leave it NULL, not empty, if there is no ID.",
		when(insert.InLoop(), "If one message inserts several rows, include the item or its position."))
	p.note(idNotes...)
	p.note(checkKey, p.noIndexNote(insert))
}

// makeLookupUnique makes key unique among the rows that pass the lookup's test of the column state, if any.
func (p *planner) makeLookupUnique(insert, lookup *facts.Operation, key, state string) {
	where := when(state != "", " WHERE <the lookup's test of "+state+">")
	p.step("Make the columns by which "+p.cite(lookup.At)+" finds the row a unique key, unless they are one. "+
		"If that ignores case, or looks only at some rows, such as undeleted ones, the key must do the same.",
		uniqueIndex(insert, key, where))
	p.note(checkKey,
		when(where != "" && p.isMySQL(insert), "MySQL has no partial index: "+
			"use a generated column that is NULL in the other rows."),
		p.noIndexNote(insert))
}

// noIndexNote returns the note for a store that may have no unique indexes, or "".
func (p *planner) noIndexNote(insert *facts.Operation) string {
	return when(!p.isRelational(insert) && insert.Library != mongo, "In a store without unique indexes, "+
		"derive the row's own ID from the key instead.")
}

// claimByRecord turns the handler's own record of a message into the claim.
func (p *planner) claimByRecord(mark, effect, lookup *facts.Operation) {
	key := ""
	if !mark.Claims() {
		key = p.addKey(mark, lookup)
	}
	p.join("", mark, effect)
	onDuplicate, code := p.onDuplicate(mark), p.withConflictClause(mark, key)
	if mark.Upserts() { // its update would make a duplicate look like the first delivery
		onDuplicate = "it neither inserts nor updates a row"
		code = annotate(statement(mark), "On a conflict, it must do nothing, or update only a row whose work is still due.")
	}
	p.changeStatement(mark,
		"Run this first in that transaction. If "+onDuplicate+", roll back, and answer as for a duplicate today.",
		code, when(mark.Library == mongo, passOnDuplicate))
	p.note("Any other branch that this record covers needs the transaction too. " +
		"If the record holds a result of the work, set that before the commit.")
}

// claimByStatus turns the change of a status into the claim.
func (p *planner) claimByStatus(mark, effect *facts.Operation) {
	state, _ := stateOf(mark)
	states := p.statesOf(mark, state)
	p.join("", mark, effect)

	guard := oneOf(columnName(state.Name), "<states in which the work is still to do>")
	test, pos := statusTest(mark, state)
	p.changeStatement(mark, "Change "+guard.column+" first, and only from a state in which the work is due. "+
		"Never list the new state, or a later one.", p.withCondition(mark, guard),
		when(test != "", "Today's tests include "+test+" ("+p.place(pos)+"). List the states that get past all of them."),
		statesNote(states),
		when(len(distinct(state.Values)) != 1, "Add this condition only where the new state leads to "+effect.At.Callee+"."))
	p.step("If "+onNoRow(mark)+", the work is not due: roll back and acknowledge. Treat a missing row as today."+
		when(test == "", " Work that recurs for one row, such as a renewal, needs the message's ID instead."), "")
	p.note("If other code can reopen a finished row, or finish it while the work is due, use a new column for the condition.")
}

// claimByLock keeps today's test, whatever it compares, and makes it hold until the commit.
func (p *planner) claimByLock(lookup, mark, effect *facts.Operation) {
	p.join("the check", mark, effect)
	p.changeStatement(lookup, "Read the row under a lock at the start of that transaction, and then make today's test. "+
		"A second delivery then waits for the first.", withLock(lookup),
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
	p.step(text, annotate(code, append(notes, "If one message makes this write several times, "+
		"put all of them into the transaction, or add the item to the ID.")...))
}

// recordMessage returns the step that inserts an ID into the service's inbox, or into a new one.
func (p *planner) recordMessage(write *facts.Operation, id string) (text, code string) {
	const skip = "skip the writes, and answer as for the first delivery."
	// The name of the function would not do: several handlers of one message may share it.
	const consumer = "<a name that no other handler or transaction uses>"
	if own := facts.OwnInboxes(p.pkg); len(own) > 0 {
		in := own[0]
		text = "Record the message first, in " + in.Table + " (" + p.place(in.Pos) +
			"), if that is an inbox in the same database. Use this handler's own key. If it is there already, " + skip
		if in.Claim != nil {
			return text, signature(in.Claim)
		}
		return text, annotate("", "The insert must decide that, and not a lookup.")
	}
	switch {
	case len(p.pkg.Inbox) > 0:
		inUnit := when(p.wiredOutbox() != "", " Around the outbox's Begin, "+
			"call inbox.Do instead, and pass on the callback's context.")
		return "Record the message first, in the service's inbox. If it is there already, " + skip + inUnit,
			signature(p.pkg.Inbox[0])
	case write.Library == mongo:
		return "Record the message first. " + passOnDuplicate +
				" If mongo.IsDuplicateKeyError(err), answer as for the first delivery.",
			fmt.Sprintf(`db.Collection("inbox").InsertOne(sessionCtx, bson.M{"_id": "%s/" + %s})`, consumer, id)
	case !usesSQL(write):
		return "Record the message first, under a key of this handler's own, on condition that the key is absent. " +
			"If it exists, " + skip, ""
	}
	text = "Unless the service has an inbox table, add this, and record the message first. If that "
	if p.isMySQL(write) {
		return text + "fails with MySQL's error 1062, " + skip, fmt.Sprintf(inboxSQL, "VARBINARY", consumer, id)
	}
	return text + "inserts no row, " + skip, fmt.Sprintf(inboxSQL, "VARCHAR", consumer, id) + " ON CONFLICT DO NOTHING"
}

// longestWork is the blank for the length of a lease.
const longestWork = "<the longest time that the work takes>"

// prepareForLease adds the step that must precede a lease, after whose end the work runs again.
func (p *planner) prepareForLease() {
	p.stepAt(p.f.Check.Effect, "First make this and all other work behind the check safe to repeat, "+
		"as with an idempotency key where a receiver takes one. "+
		"If you cannot, and a repeat is worse than a loss, stop here.", "")
}

// leaseByKey turns a mark outside the database into a lease.
func (p *planner) leaseByKey() {
	p.stepAt(p.f.Pos, "Give the mark of this check two states. "+
		"Before the work, set it to \"running\" if it is absent, to expire after "+longestWork+".", quote(p.call()))
	p.note("Set it atomically, in a store that all instances share and that outlasts a restart.")
	p.step("After all of the work has succeeded, set the mark to \"done\", with today's lifetime. "+
		"After a failure, delete it.", "")
	p.note("Only \"done\", or a value from before this change, marks a duplicate. " +
		"A delivery that finds \"running\" must be retried after that has expired, a limited number of times.")
}

// leaseByState turns a state such as running into a lease.
func (p *planner) leaseByState(mark *facts.Operation) {
	p.changeStatement(mark, "Make this state a lease: store its end, and count the attempt. "+
		"In place of today's check, take only a row that waits or whose lease has ended.",
		statement(mark), "The lease ends after "+longestWork+".")
	p.step("Start a periodic job that sends the message again for a row whose lease has ended, "+
		"and fails the row after <limit> attempts. Rows from before this change have no lease, and stay as they are.", "")
}

// storeJobWithMark leaves the work to a job that commits with mark.
func (p *planner) storeJobWithMark(mark *facts.Operation) {
	p.stepAt(mark.Statement.Pos, "Store the work of step 1 as a job, in one transaction with "+
		mark.At.Callee+", and only if that write finds the message new. "+
		"Let a worker do it, with a limited number of attempts.", statement(mark))
	p.note("If that write says that the work has succeeded, leave it to the worker, "+
		"and give the job the check's key as a unique key.", otherCallers)
	p.step("If the handler needs the answer, leave the row unfinished until it has one, "+
		"and let a redelivery resume such a row after "+longestWork+".", "")
}
