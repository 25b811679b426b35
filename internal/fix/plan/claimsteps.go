package plan

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file words the claims that claim.go chooses.

const (
	skipDuplicate = "the message is a duplicate: skip the work, and return no error."
	// passOnDuplicate is for MongoDB, where a duplicate key aborts the transaction. If the callback hides
	// that error, the driver runs it again until a timeout.
	passOnDuplicate = "Return any error from the callback, and test it only after WithTransaction."
	checkKey        = "Choose a key that two valid rows never share. The existing rows, and those that other code inserts, must satisfy it too."
)

// keepKeyAcrossAttempts is for an insert that a loop retries with a new key each time.
func (p *planner) keepKeyAcrossAttempts(write *facts.Operation) {
	p.summary = "generate the key once, before the first attempt"
	p.stepAt(write.Statement.Pos, "Generate "+p.f.Repeats+" before the loop that retries at "+
		p.place(p.f.Flow[0].Pos)+", and pass it to every attempt. If "+
		p.onDuplicate(write)+", an earlier attempt has succeeded.",
		p.withConflictClause(write, columnName(heuristic.Unqualified(p.f.Repeats))))
}

// deriveKey is for an insert whose conflict clause names a key that each delivery generates anew.
func (p *planner) deriveKey(insert *facts.Operation) {
	column := columnName(heuristic.Unqualified(p.f.Repeats))
	p.summary = "derive " + column + " from the message, so that it is the same in each delivery"
	p.stepAt(p.f.Pos, "Instead of generating "+column+", derive it from "+p.messageID(insert)+when(insert.InLoop(), " and the item")+
		". If it must be a UUID, use uuid.NewSHA1.", "")
}

// claimByScript makes a write to a cache atomic with a key for the message.
func (p *planner) claimByScript(write *facts.Operation) {
	p.summary = "set a key for the message in one script with the write, and skip the write if that key exists"
	p.changeStatement(write, "Make this write in a script that first sets a key for "+p.messageID(write)+
		" with NX, and stops if it exists. Let the key outlive all redeliveries.", quote(write.Statement))
}

// claimInHandlers is for a check in a middleware, which does not see the work.
func (p *planner) claimInHandlers() {
	p.summary = "let each handler insert the message's key in the transaction of its writes, and skip a duplicate"
	p.stepAt(p.f.Check.Effect, "If a handler behind this call does work outside its database, such as a payment, "+
		"first make that safe to repeat, as with an idempotency key. If you cannot, accept the finding instead.", "")
	p.step("Pass the key of today's check to those handlers.", "")
	p.step("In each of them, insert that key under a unique constraint, "+
		"in the transaction of its writes, and skip those writes for a duplicate. Keep calls to other services out of that transaction.", "")
	p.stepAt(p.f.Pos, "Keep this mark, so that a concurrent duplicate is still refused. Let it expire after "+longestWork+
		", delete it after a failure, and give it today's lifetime only after a success.", "")
	p.caution("The check does not see those handlers, so it still reports this mark afterwards. Rely on your test, and then accept the finding.")
}

// claimBehindCache adds an inbox to a check that only asks a cache.
func (p *planner) claimBehindCache(effect *facts.Operation) {
	p.claimByInbox(effect, nil)
	p.stepAt(p.f.Pos, "Keep this check, since only it knows the messages from before the repair. Let it only read its key, and set the key after the commit.", "")
}

// claimByKey makes the inserted row its own record. lookup is today's test for that row, or nil.
func (p *planner) claimByKey(insert, lookup *facts.Operation) {
	p.summary = "give the row a unique key that is the same in each delivery, and let the insert skip a duplicate"
	var key string
	if p.f.Claim == nil || p.f.Claim.LacksKey {
		key = p.addKey(insert, lookup)
	} else {
		p.summary = "let the insert into " + tablePhrase(insert) + " skip a duplicate"
	}
	text := "Let the insert skip a duplicate. If " + p.onDuplicate(insert) + ", the row exists: " +
		either(lookup != nil, "do as for a row that the lookup finds.", "return no error, and load the stored row if the code needs it.")
	if insert.Upserts() {
		text = "Let the conflict clause name that key. A duplicate then updates the row that exists."
	}
	p.changeStatement(insert, text, p.withConflictClause(insert, key))
	if lookup != nil {
		return
	}
	others := p.workAfter(insert).Where(isRepeated)
	if writes := others.Of(facts.TableWrite | facts.OutboxWrite); len(writes) > 0 {
		p.step("Run "+p.citeAll(writes...)+" only for a new row, and in one transaction with the insert.", "")
	}
	if calls := others.Of(facts.Outside); len(calls) > 0 {
		p.step("A duplicate would still repeat "+p.citeAll(calls.First())+". Move the work after the insert into a job, "+
			"store that job in one transaction with a new row, and let a worker run it.", "")
	}
}

// askForKey lets the user choose the unique key of an insert.
func (p *planner) askForKey(insert *facts.Operation) {
	p.step("In a migration, add a unique key on the columns that identify the message. If the table has none, add a nullable column, and store "+
		p.messageID(insert)+" in it. Adapt any SELECT *.",
		uniqueIndex(insert, keyBlank, ""))
	p.caution(when(insert.InLoop(), "One message may insert several rows, so the key also needs a column that tells those rows apart."))
	p.caution(checkKey, p.noIndexCaution(insert))
}

// makeLookupUnique makes key unique among the rows that pass the lookup's test of the column state, if any.
func (p *planner) makeLookupUnique(insert, lookup *facts.Operation, key, state string) {
	where := when(state != "", " WHERE <the lookup's test of "+state+">")
	p.step("In a migration, make the columns by which "+p.cite(lookup.At)+" finds the row a unique key, unless they are one.",
		uniqueIndex(insert, key, where))
	p.caution(checkKey, p.noIndexCaution(insert),
		when(len(lookup.Filter().Names) > len(identifyingColumns(lookup)),
			"The lookup ignores some rows, such as deleted ones. The key and the conflict clause need the same condition."),
		when(where != "" && p.isMySQL(insert), "MySQL has no partial index: use a generated column that is NULL in the other rows."))
}

// noIndexCaution returns the caution for a store that may have no unique indexes, or "".
func (p *planner) noIndexCaution(insert *facts.Operation) string {
	return when(!p.isRelational(insert) && insert.Library != mongo,
		"In a store without unique indexes, derive the row's own ID from the key instead.")
}

// claimByRecord turns the handler's own record of a message into the claim. lookup may be nil.
func (p *planner) claimByRecord(mark, effect, lookup *facts.Operation) {
	p.summary = "run the insert into " + tablePhrase(mark) + " first in the transaction of the work, and skip the work if it adds no row"
	var key string
	if p.needsKey(mark, lookup) {
		key = p.addKey(mark, lookup)
	}
	tx := p.join(mark, effect)
	switch code := p.withConflictClause(mark, key); {
	case mark.Upserts(): // its update makes a duplicate look like the first delivery
		p.changeStatement(mark, "Run this first in "+tx+", and let it do nothing on a conflict. If it adds no row, "+skipDuplicate, statement(mark))
	case code == statement(mark) && p.ignoresConflict(mark):
		p.changeStatement(mark, "Run this insert first in "+tx+". If "+onNoRow(mark)+", "+skipDuplicate, noRowTest(mark))
	default:
		p.changeStatement(mark, "Run this first in "+tx+". If "+p.onDuplicate(mark)+", "+skipDuplicate, code)
	}
	isFailureRow := func(op *facts.Operation) bool {
		return op != mark && op.HasTableOf(mark) && op.Inserts() && followsError(op)
	}
	if failed := p.ops.Where(isFailureRow); len(failed) > 0 {
		p.caution("The row that " + p.citeAll(failed...) + " stores after a failure makes a redelivery look like a duplicate. Store it elsewhere.")
	}
	if !mark.Precedes(effect) {
		p.caution("If that row also holds a result of the work, fill the result in with an update before the commit.")
	}
	p.caution(when(mark.Library == mongo, passOnDuplicate), when(mark.Upserts() || p.f.Claim != nil && p.f.Claim.HoldsData,
		"If two different messages may share a row of "+tablePhrase(mark)+", the second would be dropped. Record the message's ID instead then."))
	p.cautionAboutSkippedWork(effect, mark)
}

// needsKey reports whether the record that mark inserts may lack a unique key that a duplicate repeats.
func (p *planner) needsKey(mark, lookup *facts.Operation) bool {
	if claim := p.f.Claim; claim != nil {
		return claim.LacksKey
	}
	isBrokenClaim := p.f.Check != nil && p.f.Check.Record == finding.BrokenClaim // its fault is not the key
	return !mark.Claims() && (lookup != nil || !isBrokenClaim)
}

// noRowTest returns the code that tests the result of op, or else its statement.
func noRowTest(op *facts.Operation) string {
	var test string
	switch driver := catalog.TraitsOf(op.Library).Driver; {
	case driver == "", returning.MatchString(op.SQL()):
		return statement(op)
	case driver == "gorm":
		test = "res.RowsAffected == 0"
	case driver == "pgx":
		test = "res.RowsAffected() == 0"
	default: // it has the results of database/sql
		test = "n, err := res.RowsAffected(); err != nil { <return err> } else if n == 0"
	}
	return "if " + test + " { <skip the work> }"
}

// cautionAboutSkippedWork names the work after effect that a claim in its transaction does not cover.
func (p *planner) cautionAboutSkippedWork(effect *facts.Operation, joined ...*facts.Operation) {
	later := p.workAfter(effect).Where(func(op *facts.Operation) bool { return !slices.Contains(joined, op) && !op.CommitsWith(effect) })
	var inside, outside facts.Operations
	for _, op := range later.Of(facts.Work &^ facts.KeyWrite) {
		if leavesDatabase(op) || len(p.callsBetween(effect, op)) > 0 {
			outside = append(outside, op)
		} else {
			inside = append(inside, op)
		}
	}
	p.caution(when(len(inside) > 0, "Run "+p.citeAll(inside...)+" in the transaction too, or a redelivery skips it after a failure."),
		when(len(outside) > 0, "Keep "+p.citeAll(outside...)+" after the commit. "+either(p.f.Check == nil,
			"Let a duplicate still run that, with the stored values, since the first delivery may have failed there.",
			"If that must not be lost, store it as an outbox row or a job in the transaction.")))
}

// finishRowWithWork is for a worker, whose row is the record of its message. done marks or deletes that row.
func (p *planner) finishRowWithWork(done, effect *facts.Operation) {
	p.summary = "mark the row of " + tablePhrase(done) + " as done in the transaction of its work"
	tx, code := p.join(done, effect), statement(done)
	state, hasState := stateOf(done)
	switch columns := done.Columns(); {
	case done.IsConditional(), done.Deletes(): // it matches only an unfinished row already
	case hasState && len(distinct(state.Values)) == 1:
		code = p.withCondition(done, noneOf(columnName(state.Name), literals(state.Values)))
	case hasState:
		code = p.withCondition(done, oneOf(columnName(state.Name), "<states of an unfinished row>"))
	case len(columns) == 1 && slices.Equal(columns[0].Values, []string{"true"}):
		code = p.withCondition(done, equalTo(columnName(columns[0].Name), "false"))
	default:
		code = p.withCondition(done, isNull("<the column that is set in a finished row>"))
	}
	p.changeStatement(done, "Run this first in "+tx+", and only for an unfinished row. If "+onNoRow(done)+
		", another worker has done the work: skip it.", code)
	p.cautionAboutSkippedWork(effect, done)
}

// commitMarkWithWork keeps today's check, and lets a failure of the work undo its mark.
func (p *planner) commitMarkWithWork(mark, effect *facts.Operation) {
	p.summary = "commit the write to " + tablePhrase(mark) + " in one transaction with the work that follows it"
	tx := p.join(mark, effect)
	if !mark.IsConditional() {
		p.step("Move today's check into "+tx+", and let it lock the row that it reads, so that a second delivery waits.", "")
	}
	p.cautionAboutSkippedWork(effect, mark)
}

// claimByStatus turns the change of a status into the claim.
func (p *planner) claimByStatus(mark, effect *facts.Operation) {
	state, _ := stateOf(mark)
	guard := oneOf(columnName(state.Name), "<states in which the work is still to do>")
	p.summary = "change " + guard.column + " with a conditional update in the transaction of the work, and skip the work if no row changes"
	tx := p.join(mark, effect)
	p.changeStatement(mark, "Run this first in "+tx+". If "+onNoRow(mark)+", "+skipDuplicate, p.withCondition(mark, guard))

	test, pos := statusTest(mark, state)
	list := either(test != "", "List the states that get past "+test+" ("+p.place(pos)+") and any other test.",
		"Never list the new state or a later one. Work that recurs for one row, such as a renewal, needs the message's ID instead.")
	p.caution(list+knownStates(p.statesOf(mark, state)),
		when(len(distinct(state.Values)) != 1, "Add the condition only where the new state leads to "+effect.At.Callee+"."))
	p.cautionAboutSkippedWork(effect, mark)
}

// claimByLock keeps today's test, whatever it compares, and makes it hold until the commit.
func (p *planner) claimByLock(lookup, mark, effect *facts.Operation) {
	p.summary = "lock the row in the transaction of the work, and test it under that lock"
	tx := p.join(mark, effect)
	p.changeStatement(lookup, "Read the row under a lock at the start of "+tx+", and then make today's test. "+
		"A second delivery then waits for the first.", withLock(lookup))
	p.caution(when(mark.Upserts(), "A row that does not exist yet cannot be locked, so insert it first."),
		when(slices.Contains(facts.Databases(p.pkg.Module), "sqlite"), "SQLite has no FOR UPDATE: use BEGIN IMMEDIATE there."))
}

// claimByInbox records the message in a table of its own. others are further writes that a duplicate repeats.
func (p *planner) claimByInbox(write *facts.Operation, others facts.Operations) {
	id := "<the key of today's check>"
	if p.f.Check != nil && p.f.Check.Record == finding.CacheEntry {
		p.caution("Unlike a key in a cache, the new row never expires. If a later message may reuse that key, record the message's ID instead.")
	} else {
		id = p.messageID(write)
	}
	p.recordMessage(write, id, append(others, write))
	p.caution(when(write.InLoop(), "One message makes this write several times, so the transaction must go around the loop. "+
		"If the loop is over several messages, record each of them in it."))
	p.cautionAboutSkippedWork(write, others...)
}

// consumerBlank is not filled with the name of the function, since each transaction that records one message needs its own.
const consumerBlank = "<a name used only here>"

// recordMessage adds the steps that insert an ID into the service's inbox, or into a new one, together with writes.
func (p *planner) recordMessage(write *facts.Operation, id string, writes facts.Operations) {
	own := p.flow.OwnInbox()
	table := "an inbox table"
	var code string
	switch {
	case own != nil && own.Claim != nil:
		table, code = own.Table, signature(own.Claim)
	case own != nil && own.Consumer != "":
		table = own.Table
		code = fmt.Sprintf("INSERT INTO %s (%s, %s) VALUES ('%s', %s)", table, own.Consumer, own.ID, consumerBlank, id) + p.ignoreConflict(write)
	case own != nil:
		table, code = own.Table, fmt.Sprintf("INSERT INTO %s (%s) VALUES (%s)", own.Table, own.ID, id)+p.ignoreConflict(write)
	case len(p.pkg.Inbox) > 0:
		table, code = "the inbox", signature(p.pkg.Inbox[0])
		p.caution(when(p.wiredOutbox() != "", "Around the outbox's Begin, call inbox.Do instead, and pass on the callback's context."))
	case write.Library == mongo:
		code = fmt.Sprintf(`db.Collection("inbox").InsertOne(sessionCtx, bson.M{"_id": "%s/" + %s})`, consumerBlank, id)
		p.caution(passOnDuplicate)
	case usesSQL(write):
		// MySQL compares text without regard to case.
		p.step("In a migration, create a table for the handled messages:", "CREATE TABLE inbox_messages (consumer VARCHAR(100), message_id "+
			either(p.isMySQL(write), "VARBINARY", "VARCHAR")+"(255), PRIMARY KEY (consumer, message_id));")
		code = fmt.Sprintf("INSERT INTO inbox_messages (consumer, message_id) VALUES ('%s', %s)", consumerBlank, id) + p.ignoreConflict(write)
	}
	if own != nil && own.Consumer == "" {
		p.caution("If another handler records the same message in " + table + ", put this handler's name before the ID, or one of them skips it.")
	}
	p.summary = "record the message's ID in " + table + ", in the transaction of the work, and skip duplicates"
	exists := cmp.Or(when(write.Library == mongo, "mongo.IsDuplicateKeyError(err)"), when(p.isMySQL(write), "it fails with MySQL's error 1062"),
		either(p.hasOnConflict(write), "it adds no row", "it fails on that key"))
	tx := p.join(writes...)
	skip := either(p.f.Check != nil, "skip the work, and return what today's check returns for a duplicate.", skipDuplicate)
	p.step("Record the message first in "+tx+". If "+exists+", "+skip, code)
}

// ignoreConflict returns the clause that lets a new insert beside write skip a duplicate. MySQL's
// IGNORE would hide other errors too.
func (p *planner) ignoreConflict(write *facts.Operation) string {
	return when(p.hasOnConflict(write), " ON CONFLICT DO NOTHING")
}

// longestWork is the blank for the length of a lease.
const longestWork = "<the longest time that the work takes>"

// prepareForLease adds the step that must precede a lease, after whose end the work runs again.
func (p *planner) prepareForLease() {
	p.stepAt(p.f.Check.Effect, "First make this work safe to repeat, as with an idempotency key. "+
		"If you cannot, and a repeat is worse than a loss, accept the finding instead.", "")
}

// leaseByKey turns a mark outside the database into a lease.
func (p *planner) leaseByKey() {
	p.summary = "make the work safe to repeat, and mark the message as done only after the work has succeeded"
	p.stepAt(p.f.Pos, "Before the work, set this mark to \"running\" if it is absent, to expire after "+longestWork+
		". Do that atomically, in a store that all instances share.", quote(p.call()))
	p.step("After the work has succeeded, set the mark to \"done\", with today's lifetime. After a failure, delete it.", "")
	p.caution("Only \"done\", or a value from before this change, marks a duplicate. " +
		"Retry a delivery that finds \"running\", a limited number of times.")
}

// leaseByState turns a state such as running into a lease.
func (p *planner) leaseByState(mark *facts.Operation) {
	p.summary = "make the work safe to repeat, and take the row again if it stays in this state for too long"
	p.changeStatement(mark, "Also store when this state expires, after "+longestWork+", and count the attempt. "+
		"In place of today's check, take only a row that waits or has expired.", statement(mark))
	p.step("Start a periodic job that sends the message again for an expired row, and fails the row after <limit> attempts.", "")
}

// storeJobWithMark leaves the work to a job that commits with mark.
func (p *planner) storeJobWithMark(mark *facts.Operation) {
	p.summary = "make the work safe to repeat, and store it as a job in the transaction that marks the message"
	p.stepAt(mark.Statement.Pos, "Insert a job for that work in one transaction with this write, and only if the message is new.", statement(mark))
	p.step("Let one worker at a time run the job, under a lease that it renews, and delete it only after a success. "+limitAttempts, "")
	p.caution("If that write says that the work has succeeded, leave it to the worker, and give the job the check's key as a unique key.")
}
