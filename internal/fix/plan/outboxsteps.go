package plan

import (
	"cmp"
	"go/types"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file words the repairs that outbox.go chooses.

// appendToStream uses a stream as the outbox of a change to a key.
func (p *planner) appendToStream(key, send *facts.Operation) {
	call := p.shownCall(key)
	p.stepAt(call.Pos, "If this call stores the change that the message describes, "+
		"append the message to a stream atomically with it. In Redis, that is XADD in one MULTI or script:", quote(call))
	p.note("First move all that builds the message, or can still call it off, before that write. If you cannot, stop here.",
		otherChange, otherCallers)
	p.stepAt(p.f.Pos, "Move this call to a relay that reads the stream in order, "+
		"and removes an entry only after the broker has confirmed it. After <limit> attempts, it sets the entry aside:",
		quote(p.call()))
	p.sendReliably(send)
}

// commitBoth is for an outbox row that may be lost although it is in the transaction.
func (p *planner) commitBoth(change, send *facts.Operation) {
	p.stepAt(p.f.Pos, sentence(p.f.Advice())+" Both of these must be stored, or neither:",
		p.listCalls(facts.Operations{change, send}))
}

// joinOutboxRow moves the insert of an outbox row into the transaction of its change.
func (p *planner) joinOutboxRow(change, send *facts.Operation) {
	p.joinChange("the outbox insert", change)
	call := p.shownCall(send)
	p.stepAt(call.Pos, "Pass that transaction to this call. "+
		"If the event cannot be stored, roll the change back, and return the error.", quote(call))
}

// storeJob stores a job with the write w, so that it can be resumed.
func (p *planner) storeJob(w *facts.Operation) {
	call := p.shownCall(w)
	p.stepAt(call.Pos,
		"If this call stores the change that needs the job, insert the job into a new table in the same transaction, "+
			"with all that it needs, a count of attempts, and the time at which to try again.", quote(call))
	p.note("Do so only under the conditions on which the job starts today.", otherCallers)
	p.stepAt(p.f.Pos, "Keep this call, and let a periodic job repeat it for overdue jobs, up to <limit> times.", quote(p.call()))
	p.step("Let the worker first delete the job's row in the transaction of its work, and roll back if it is gone. "+
		"Also delete it where the job is given up today. Make any other work safe to repeat.", "")
}

// useWiredOutbox stores the message through the client calls that scaffold has wrapped.
func (p *planner) useWiredOutbox(change, send *facts.Operation) {
	wired := p.wiredOutbox()
	p.joinChange("the publish", change)
	p.stepAt(send.At.Pos,
		"The module has a wired outbox. A client call that it wraps stores its message if it gets the context "+wired+
			".WithTx(ctx, tx). A call that it does not wrap is still sent at once, and needs a table and a relay of its own.",
		quote(send.At))
}

// insertJob plans how a job, whose queue is in the same database, commits with its change.
func (p *planner) insertJob(change, send *facts.Operation) {
	p.joinChange("the job's insert", change)
	how, code := "Give that transaction to the statement that inserts the job", quote(p.call())
	hasTxVariant := send.Library == "river" || send.Library == "gue"
	if send.Kind == facts.Publish && hasTxVariant {
		name := heuristic.Unqualified(send.Statement.Callee)
		how = "Enqueue the job with " + name + "Tx and that transaction, in place of " + name
		code = annotate(code, "This is the call to change.")
	}
	shared := when(send.Statement.Pos != p.f.Pos, " Add a variant of "+
		p.call().Callee+" that takes the transaction, and keep the old one.")
	p.stepAt(p.f.Pos, how+", before the commit. If that fails, roll back."+shared, code)
	p.step("After a rollback, return the error, or both the change and the job are lost unnoticed. "+
		"If that causes a retry, first make any earlier work safe to repeat.", "")
}

// replacePublish stores the message in the service's outbox, or in a new one.
func (p *planner) replacePublish(change, send *facts.Operation) {
	p.joinChange("an outbox insert", change)
	if p.hasWorkBetween(change, send) {
		p.note("If the message depends on later work that cannot join, mark the row as unfinished instead.",
			"After that work, clear the mark and insert the message in one transaction. Report rows that stay unfinished.")
	}
	code := quote(p.call())
	if own := p.ownOutbox(change, send); own != nil {
		p.stepAt(own.Pos, own.Text, own.Code)
	} else if enqueue := p.newOutbox(change); enqueue != "" {
		code = enqueue
	}
	p.stepAt(p.f.Pos, "Replace this publish by an insert in that transaction, "+
		"after the writes whose IDs it needs, and under the same conditions. "+
		"If the insert fails, roll back. Consumers may now get the message late or twice.", code)

	maySkipChange := change.Precedes(send) && !change.AlwaysPrecedes(send)
	inGoroutine := slices.ContainsFunc(send.FramesFrom(facts.Operations{change, send}.Owner()), facts.Frame.IsGo)
	isWrapped := send.Statement != p.call()
	precedesCommit := p.f.Category == category.InsideTx || p.f.Category == category.BeforeWrite
	p.note(when(maySkipChange, "Any path that publishes without that write must store the message too."),
		when(inGoroutine, "Do not start a goroutine for the insert."),
		when(isWrapped, "Store each message as "+p.call().Callee+" builds it, and keep any other work of that call."),
		"Run any fallback for a failed publish only for a message that will never be sent. "+
			"If the code waits for a reply, commit first.",
		when(precedesCommit, "Moving the publish below the commit is no repair: a crash would then lose it."))
	p.sendReliably(send)
}

// sendReliably notes what a relay needs of today's publisher.
func (p *planner) sendReliably(send *facts.Operation) {
	confirm := catalog.TraitsOf(send.Library).Confirm
	p.note("The relay must get the error of each send, and wait for any confirmation."+
		when(confirm != "", " That takes "+confirm+"."),
		"If the broker refuses a message as a duplicate, as for a task ID that exists, count it as sent.")
}

// ownOutbox returns the step that names an outbox which the service has for a change, or nil.
func (p *planner) ownOutbox(change, send *facts.Operation) *finding.PlanStep {
	if relay, writers, ok := p.flow.OwnOutbox(); ok {
		text := "If this code sends the rows of " + relay.Table + ", in the database of that write, use that table. " +
			"It must send the message to the same place in the same form. Otherwise add an outbox."
		step := &finding.PlanStep{Pos: relay.Pos, Text: text}
		if len(writers) > 0 {
			isGenerated := slices.ContainsFunc(writers, hasOrderedRelay)
			step.Code = annotate(listing(slicex.Map(writers, signature)),
				when(isGenerated, "If -fix has generated the outbox, run deliverylint scaffold outbox first."))
		}
		return step
	}
	switch { // These libraries can store a message in an SQL transaction.
	case !usesSQL(change):
	case p.pkg.Module.Imports("github.com/riverqueue/river"):
		return &finding.PlanStep{Text: "The module uses River, which is an outbox for its own database: " +
			"insert a job with InsertTx, and let its worker send the message. Jobs run in any order."}
	case strings.HasPrefix(send.Library, "watermill"):
		return &finding.PlanStep{Text: "Watermill has an outbox for SQL databases: " +
			"publish through watermill-sql on the transaction, and run its forwarder."}
	}
	return nil
}

// hasOrderedRelay reports whether the package of writer has Relay.RunInOrder. That is the only relay of
// the small outbox that -fix generates, which lacks headers until scaffold completes it.
func hasOrderedRelay(writer *types.Func) bool {
	relay := writer.Pkg().Scope().Lookup("Relay")
	return relay != nil && ssax.HasMember(relay.Type(), "RunInOrder")
}

// newOutbox adds the step that creates an outbox. It returns the call that stores the message there, or "".
func (p *planner) newOutbox(change *facts.Operation) (enqueue string) {
	lib := catalog.TraitsOf(change.Library)
	const relay = "Run its relay in a long-lived process. " +
		"It must send each message with the destination, headers and options that it has today."
	if !usesSQL(change) {
		p.step("Keep an outbox in the store of that write. "+relay,
			annotate("", when(lib.Recipe != "", "docs/recipes.md of deliverylint has an outbox for "+lib.Recipe+".")))
		return ""
	}
	if change.Library == gorm && !p.pkg.Module.Imports(gormV2) { // scaffold has no driver for the old gorm
		lib.Driver = ""
	}
	topic := "<topic>"
	if p.f.Topic != "" && !strings.ContainsAny(p.f.Topic, "{/") && len(p.atFinding()) == 1 { // one constant, without an exchange
		topic = strconv.Quote(p.f.Topic)
	}
	p.step("Generate an outbox, unless the service has one, and apply its migration. "+relay,
		"deliverylint scaffold outbox -broker custom -driver "+cmp.Or(lib.Driver, "sql"))
	p.note(when(lib.Driver == "", "Enqueue takes a transaction of database/sql. "+
		"If your library exposes none, run the INSERT of Enqueue in the library's transaction."))
	return "err = outbox.Enqueue(ctx, tx, outbox.Message{Topic: " + topic +
		", Key: <the message's key, or the entity's ID>, Payload: <what " + p.call().Callee + " sends>})"
}

// retryRow ends a step that leaves a failed row unmarked.
const retryRow = " Take a failed row again after a growing pause. After <limit> attempts, set it aside and alert."

// startRelay is for an outbox whose rows nothing sends.
func (p *planner) startRelay(insert *facts.Operation) {
	p.step("A relay will also send the old rows of "+tableName(insert)+
		", so first mark those that are obsolete or were sent in another way.", "")
	p.stepAt(insert.Statement.Pos, "Unless another program sends these rows, start a relay, and let its query select "+
		"the rows as this statement stores them. It replaces any direct publish of these events.", statement(insert))
	p.step("Let it mark a row only after the broker has confirmed it."+retryRow, "")
}

// markAfterConfirm is for a relay that marks a row whether or not it was sent.
func (p *planner) markAfterConfirm(mark *facts.Operation) {
	p.stepAt(mark.Statement.Pos,
		"Run this only for the ID of a row that the broker has confirmed in "+p.cite(p.call())+"."+retryRow,
		statement(mark))
}

// leaseRow turns a mark that precedes the work into a lease.
func (p *planner) leaseRow(mark *facts.Operation) {
	p.step("First make the work safe to repeat. Stop here if you cannot, "+
		"if other code already recovers interrupted work, or if this write records a result and does not take a job.", "")
	p.changeStatement(mark, "Make this a lease: count the attempt, and set lease_until. "+
		"Mark the row as sent, delete it or move its due time only after the work.", statement(mark),
		"lease_until is <now plus the longest time that a batch takes>; add the column unless the row has one like it.")
	p.step("Where the rows of "+tableName(mark)+" are taken for this work, also take those whose lease has ended. "+
		"Keep the query's other filters.",
		annotate(when(usesSQL(mark), "WHERE <other filters> AND ((<today's test for a waiting row> AND lease_until IS NULL)\n"+
			"\tOR (<the row is still in the state that its claim set> AND "+
			"lease_until < CURRENT_TIMESTAMP AND <attempts> < <limit>))"),
			"If the column exists, first clear it in finished rows, or they are taken again."))
	p.step("After a success, finish the row, and clear its lease and attempts. "+
		"Also clear the lease wherever a row is cancelled or rescheduled. "+
		"After a failure, let it run out. Alert on rows at the limit.", "")
}
