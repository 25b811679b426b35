package plan

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file plans how a message is stored with its change, and sent from there.

func (p *planner) storeMessage() {
	cited := p.ops.Cited()
	send := cmp.Or(cited.Of(facts.Publish|facts.OutboxWrite|facts.Request).Last(), p.atFinding().Last())
	if send == nil {
		p.resumeJob()
		return
	}
	// If the finding cites a commit, the change is in the transaction that ends nearest to the publish.
	changes := p.ops.Of(facts.TableWrite).Where(func(w *facts.Operation) bool { return w != send && !w.IsAuxiliary() })
	inTx := changes.Where(func(w *facts.Operation) bool { return w.Accompanies(send) && w.InTx() })
	earlier := func(w *facts.Operation) bool { return w.Precedes(send) }
	change := cmp.Or(changes.Cited().First(), inTx.Where(earlier).Last(), inTx.First(), changes.Where(earlier).Last())
	switch key := cited.Of(facts.KeyWrite).First(); {
	case key != nil && len(changes.Cited()) == 0:
		p.stepAt(key.Statement.Pos, "Append the message to a stream, atomically with the write that it describes, which may be this one. In Redis, that is XADD in one MULTI or script:", statement(key))
		p.note("First move all that builds the message, or can still call it off, before that write. If you cannot, stop here.", otherCallers)
		p.stepAt(p.f.Pos, "Move this call to a relay that reads the stream in order, and removes an entry only after the broker has confirmed it. After <limit> attempts, it sets the entry aside:", quote(p.call()))
		p.sendReliably(send)
	case change == nil:
	case p.f.Category == category.OutboxUncommitted, p.f.Category == category.OutboxErrorIgnored:
		p.stepAt(p.f.Pos, sentence(p.f.Advice())+" Both of these must be stored, or neither:", listing(p.describeAll(facts.Operations{change, send})))
	case p.f.IsDatabaseJob:
		p.insertJob(change, send)
	case p.f.Category == category.OutboxOutsideTx:
		p.join("", change, send)
		p.step("If the event cannot be stored, roll the change back, and return the error.", "")
	default:
		p.replacePublish(change, send)
	}
}

// insertJob plans how a job, whose queue is in the same database, commits with its change.
func (p *planner) insertJob(change, send *facts.Operation) {
	p.join("the job's insert", change)
	how, code := "Give that transaction to the statement that inserts the job", quote(p.call())
	if name := heuristic.Unqualified(send.Statement.Callee); send.Kind == facts.Publish && slices.Contains([]string{"river", "gue"}, send.Library) {
		how, code = "Enqueue the job with "+name+"Tx and that transaction, in place of "+name, annotate(code, "This is the call to change.")
	}
	shared := when(send.Statement.Pos != p.f.Pos, " Add a variant of "+p.call().Callee+" that takes the transaction, and keep the old one.")
	p.stepAt(p.f.Pos, how+", before the commit. If that fails, roll back."+shared, code)
	p.step("After a rollback, return the error, or both the change and the job are lost unnoticed. If that causes a retry, first make any earlier work safe to repeat.", "")
}

// resumeJob plans the repair of a job that is handed to a goroutine, and not to a broker.
func (p *planner) resumeJob() {
	if w := p.regularWork().Of(facts.TableWrite).Where(func(w *facts.Operation) bool { return !w.FollowsFinding() && !w.IsAuxiliary() }).Last(); w != nil {
		p.stepAt(w.Statement.Pos, "In one transaction with this write, insert the job into a new table, with all that it needs, a count of attempts, and the time at which to try again.", statement(w))
		p.note("Do so only under the conditions on which the job starts today.", otherCallers)
		p.stepAt(p.f.Pos, "Keep this call, and let a periodic job repeat it for overdue jobs, up to <limit> times.", quote(p.call()))
		p.step("Let the worker first delete the job's row in the transaction of its work, and roll back if it is gone. Also delete it where the job is given up today. Make any other work safe to repeat.", "")
	}
}

// atFinding returns the work that the call of the finding does.
func (p *planner) atFinding() facts.Operations {
	return p.ops.Of(facts.Work).Where(p.isAtFinding)
}

func (p *planner) isAtFinding(op *facts.Operation) bool { return op.IsBelow(p.f.Pos) }

// call returns the call of the finding.
func (p *planner) call() facts.Frame { return p.flow.Frames[len(p.flow.Frames)-1] }

func (p *planner) replacePublish(change, send *facts.Operation) {
	if wired := p.wiredOutbox(); wired != "" {
		p.join("the publish", change)
		p.stepAt(send.At.Pos, "The module has a wired outbox. A client call that it wraps stores its message if it gets the context "+wired+
			".WithTx(ctx, tx). A call that it does not wrap is still sent at once, and needs a table and a relay of its own.", quote(send.At))
		return
	}
	p.join("the insert of the message into an outbox", change)
	isBetween := func(op *facts.Operation) bool {
		return change.Precedes(op) && op.Precedes(send) && !op.CommitsWith(change)
	}
	if slices.ContainsFunc(p.beside(send).Of(facts.Request|facts.TableWrite), isBetween) {
		p.note("If the message depends on later work that cannot join, mark the row as unfinished instead.",
			"After that work, clear the mark and insert the message in one transaction. Report rows that stay unfinished.")
	}
	code := quote(p.call())
	if own := p.ownOutbox(change, send); own != nil {
		p.stepAt(own.Pos, own.Text, own.Code)
	} else if enqueue := p.newOutbox(change, send); enqueue != "" {
		code = enqueue
	}
	p.stepAt(p.f.Pos, "Replace this publish by an insert in that transaction, after the writes whose IDs it needs, and under the same conditions. If the insert fails, roll back. Consumers may now get the message late or twice.",
		annotate(code,
			when(change.Precedes(send) && !change.AlwaysPrecedes(send), "Any path that publishes without "+change.At.Callee+" must store the message too."),
			when(slices.ContainsFunc(send.FramesFrom(facts.Operations{change, send}.Owner()), facts.Frame.IsGo), "The publish runs in a goroutine today, but the insert must not."),
			when(send.Statement != p.call(), "Store each message as "+p.call().Callee+" builds it, and keep any other work of that call."),
			"Run any fallback for a failed publish only for a message that will never be sent. If the code waits for a reply, commit first.",
			when(p.f.Category == category.InsideTx || p.f.Category == category.BeforeWrite, "Moving the publish below the commit is no repair: a crash would then lose it.")))
	p.sendReliably(send)
}

// sendReliably notes what a relay needs of today's publisher.
func (p *planner) sendReliably(send *facts.Operation) {
	confirm := libraries[send.Library].confirm
	p.note("The relay must get the error of each send, and wait for any confirmation." + when(confirm != "", " That takes "+confirm+"."))
}

// wiredOutbox returns the name of the package that scaffold outbox -wire has generated, or "".
func (p *planner) wiredOutbox() string {
	for _, withTx := range p.pkg.Module.Lookup("WithTx") {
		if ssax.IsWiredOutbox(withTx.Pkg()) {
			return withTx.Pkg().Name()
		}
	}
	return ""
}

// ownOutbox returns the step that names an outbox which the service has for a change, or nil.
func (p *planner) ownOutbox(change, send *facts.Operation) *finding.PlanStep {
	if relay, writers, ok := p.flow.OwnOutbox(); ok {
		step := &finding.PlanStep{Pos: relay.Pos, Text: "This relay sends the rows of " + relay.Table + ". Use that table, provided that it is in the database of " +
			cmp.Or(change.Table, "the write") + ", and make sure that the relay sends the message to the same place in the same form."}
		if len(writers) > 0 {
			isGenerated := writers[0].Pkg().Scope().Lookup("RunInOrder") != nil
			step.Code = annotate(listing(slicex.Map(writers, signature)), when(isGenerated, "If -fix has generated the outbox, run deliverylint scaffold outbox first."))
		}
		return step
	}
	switch { // These libraries can store a message in an SQL transaction.
	case !usesSQL(change):
	case p.pkg.Module.Imports("github.com/riverqueue/river"):
		return &finding.PlanStep{Text: "The module uses River, which is an outbox for its own database: insert a job with InsertTx, and let its worker send the message. Jobs run in any order."}
	case strings.HasPrefix(send.Library, "watermill"):
		return &finding.PlanStep{Text: "Watermill has an outbox for SQL databases: publish through watermill-sql on the transaction, and run its forwarder."}
	}
	return nil
}

// newOutbox adds the step that creates an outbox. It returns the call that stores the message there, or "".
func (p *planner) newOutbox(change, send *facts.Operation) (enqueue string) {
	lib := libraries[change.Library]
	relay := "Run its relay in a long-lived process. It must send each message with the destination, headers and options that " + p.cite(send.Statement) + " uses today."
	if !usesSQL(change) {
		p.step("Keep an outbox in the store of "+cmp.Or(change.Table, "the write")+". "+relay,
			annotate("", when(lib.recipe != "", "docs/recipes.md of deliverylint has an outbox for "+lib.recipe+".")))
		return ""
	}
	topic := "<topic>"
	if p.f.Topic != "" && !strings.ContainsAny(p.f.Topic, "{/") && len(p.atFinding()) == 1 { // one constant, without an exchange
		topic = strconv.Quote(p.f.Topic)
	}
	p.step("Generate an outbox, unless the service has one, and apply its migration. "+relay,
		"deliverylint scaffold outbox -broker custom -driver "+cmp.Or(lib.driver, "sql"))
	return "err = outbox.Enqueue(ctx, tx, outbox.Message{Topic: " + topic + ", Key: <the message's key, or the entity's ID>, Payload: <what " + p.call().Callee + " sends>})"
}

// mendRelay plans the repair of a relay that does not run, or marks a row before its work is done.
func (p *planner) mendRelay() {
	mark := p.ops.Of(facts.TableWrite | facts.OutboxWrite).Where(func(w *facts.Operation) bool {
		return slices.ContainsFunc(p.f.Flow, func(s finding.Step) bool { return s.Pos != p.f.Pos && w.IsBelow(s.Pos) })
	}).First()
	const retry = " Take a failed row again after a growing pause. After <limit> attempts, set it aside and alert."
	switch {
	case mark == nil:
	case p.f.Category == category.NoRelay:
		p.step("A relay will also send the old rows of "+tableName(mark)+", so first mark those that are obsolete or were sent in another way.", "")
		p.stepAt(mark.Statement.Pos, "Unless another program sends these rows, start a relay, and let its query select the rows as this statement stores them. It replaces any direct publish of these events.", statement(mark))
		p.step("Let it mark a row only after the broker has confirmed it."+retry, "")
	case p.f.Category != category.MarkBeforeConfirm:
	case mark.FollowsFinding():
		p.stepAt(mark.Statement.Pos, "Run this only for the ID of a row that the broker has confirmed in "+p.cite(p.call())+"."+retry, statement(mark))
	default: // the mark takes an event or a job before its work
		p.step("First make the work safe to repeat. Stop here if you cannot, if other code already recovers interrupted work, or if this write records a result and does not take a job.", "")
		p.changeStatement(mark, "Make this a lease: count the attempt, and set lease_until. Mark the row as sent, delete it or move its due time only after the work.", statement(mark),
			"lease_until is <now plus the longest time that a batch takes>; add the column unless the row has one like it.")
		p.step("Where the rows of "+tableName(mark)+" are taken for this work, also take those whose lease has ended. Keep the query's other filters.",
			annotate(when(usesSQL(mark), "WHERE <other filters> AND ((<today's test for a waiting row> AND lease_until IS NULL)\n"+
				"\tOR (<the row is still in the state that its claim set> AND lease_until < CURRENT_TIMESTAMP AND <attempts> < <limit>))"),
				"If the column exists, first clear it in finished rows, or they are taken again."))
		p.step("After a success, finish the row, and clear its lease and attempts. Also clear the lease wherever a row is cancelled or rescheduled. After a failure, let it run out. Alert on rows at the limit.", "")
	}
	if send := p.atFinding().Of(facts.Publish).Last(); send != nil && len(p.steps) > 0 {
		p.sendReliably(send)
	}
}
