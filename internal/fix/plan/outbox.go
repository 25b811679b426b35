package plan

import (
	"cmp"
	"fmt"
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
		p.stepAt(key.Statement.Pos, "Append the message to a stream in the same store, atomically with this write, and return a failure. In Redis, that is XADD in one MULTI or script:", statement(key))
		p.stepAt(p.f.Pos, "Move this call to a relay that reads the stream in order, and removes an entry only after the broker has confirmed it. After <limit> attempts, it sets the entry aside:", quote(p.call()))
		p.sendReliably(send)
	case change == nil:
	case p.f.Category == category.OutboxUncommitted, p.f.Category == category.OutboxErrorIgnored:
		p.stepAt(p.f.Pos, sentence(p.f.Advice())+" Both of these must be stored, or neither:", listing(p.describeAll(facts.Operations{change, send})))
	case p.f.IsDatabaseJob:
		p.insertJob(change, send)
	case p.f.Category == category.OutboxOutsideTx:
		writes := p.writesWith(change, send)
		p.join(writes, "")
		if helper := writes.Owner(); len(helper.OtherCallers(facts.Frame{})) > 1 {
			p.step("If a caller makes the change that the event announces, start the transaction there, and include that change:", p.otherCallers([]facts.Frame{{}, helper}))
		}
		p.stepOver("If the event cannot be stored, roll the change back. Today:", p.swallowed(send.FramesFrom(writes.Owner())))
	default:
		p.replacePublish(change, send)
	}
}

// insertJob plans how a job, whose queue is in the same database, commits with its change.
func (p *planner) insertJob(change, send *facts.Operation) {
	p.join(p.announcedWrites(change, send).Where(func(w *facts.Operation) bool { return w != send }), "the insert of the job")
	how := "Give that transaction to the statement that inserts the job"
	if name := heuristic.Unqualified(send.Statement.Callee); send.Kind == facts.Publish && slices.Contains([]string{"river", "gue"}, send.Library) {
		how = "Enqueue the job with " + name + "Tx and that transaction, in place of " + name
	}
	shared := when(send.Statement.Pos != p.f.Pos, " Add a variant of "+p.call().Callee+" that takes the transaction, so that its other callers stay as they are.")
	p.stepAt(p.f.Pos, how+", before the commit. If that fails, roll back."+shared, quote(p.call()))
}

// resumeJob plans the repair of a job that is handed to a goroutine, and not to a broker.
func (p *planner) resumeJob() {
	if w := p.regularWork().Of(facts.TableWrite).Where(func(w *facts.Operation) bool { return !w.FollowsFinding() && !w.IsAuxiliary() }).Last(); w != nil {
		p.stepAt(w.Statement.Pos, "In one transaction with this write, insert the job into a new table, with all that it needs, a count of attempts, and the time at which to try again.", statement(w))
		p.stepAt(p.f.Pos, "Keep this call, and let a periodic job repeat it for overdue jobs, up to <limit> times. The worker first deletes the job's row in the transaction of its work, and rolls back if it is gone. "+
			"Also delete it where the job is given up today. A call to another service needs an idempotency key.", quote(p.call()))
	}
}

// atFinding returns the work that the call of the finding does.
func (p *planner) atFinding() facts.Operations {
	return p.ops.Of(facts.Work).Where(func(op *facts.Operation) bool { return op.IsBelow(p.f.Pos) })
}

// call returns the call of the finding.
func (p *planner) call() facts.Frame { return p.flow.Frames[len(p.flow.Frames)-1] }

func (p *planner) replacePublish(change, send *facts.Operation) {
	before := p.beside(send).Where(func(op *facts.Operation) bool { return op.Precedes(send) && !op.IsAuxiliary() })
	owner := facts.Operations{change, send}.Owner()
	requests := before.Of(facts.Request).Where(func(r *facts.Operation) bool { // those whose failure prevents the publish
		frames := r.FramesFrom(owner)
		return frames != nil && stopsOnError(frames[:1])
	})
	// The message must not be stored before the outcome of a request, or a write that it needs: it may announce those.
	first, writes := change, p.announcedWrites(change, send)
	for _, w := range before.Of(facts.TableWrite).Where(first.Precedes) {
		storesOutcome := setsState(w) && slices.ContainsFunc(requests.Where(first.Precedes), func(r *facts.Operation) bool { return r.Precedes(w) })
		if storesOutcome || !slices.Contains(writes, w) && w.AlwaysPrecedes(send) && stopsOnError(w.FramesFrom(owner)) {
			change, writes = w, p.announcedWrites(w, send)
		}
	}
	if wired := p.wiredOutbox(); wired != "" {
		p.join(writes, "the publish")
		p.stepAt(send.At.Pos, "The module has a wired outbox. A client call that it wraps stores its message if it gets the context "+wired+
			".WithTx(ctx, tx). A call that it does not wrap is still sent at once, and needs a table and a relay of its own.", quote(send.At))
		return
	}
	own := p.ownOutbox(change)
	isCommitted := p.f.Category == category.AfterCommit || p.f.Category == category.DualWrite
	if own == nil && isCommitted && !slices.ContainsFunc(requests, change.Precedes) && p.resendFromRow(writes, send) {
		p.sendReliably(send)
		return
	}
	if needed := requests.Where(writes.Last().Precedes); len(needed) > 0 && p.f.Category != category.InsideTx {
		p.stepOver("The message is sent only if these calls succeed, so it must not be stored before them, and a transaction should not wait for them:", p.describeAll(needed))
		p.stepAt(change.Statement.Pos, "Mark the row as unfinished in this write. After those calls, record their answer, clear the mark and insert the message, in one transaction. "+
			"Let a periodic job report the rows that stay unfinished. It may complete them, a limited number of times, only if those calls have an idempotency key.", "")
	} else {
		p.join(writes, "the insert of the message")
	}
	if !slices.Contains(writes, first) {
		p.step("This earlier write still commits by itself. If it must not stand without the message, have it mark its row as unfinished, clear the mark with the insert, and report the rows that keep it:", p.describe(first))
	}
	branches := p.ops.Of(facts.TableWrite).Where(func(w *facts.Operation) bool {
		return w.HasTableOf(change) && w.Precedes(send) && !w.Accompanies(change) && !w.IsAlternativeTo(change)
	})
	p.stepOver("Where one of these other branches leads to the publish, it must store its message in the same way:",
		slicex.Map(branches, func(w *facts.Operation) string { return p.cite(facts.Operations{w, change}.Owner()) }))
	if own != nil {
		p.steps = append(p.steps, *own)
	} else {
		p.newOutbox(change, send)
	}
	text := "Replace this publish by that insert, under the same conditions and as often as today. If the insert fails, roll back." +
		when(writes[0].Precedes(send) && !writes[0].AlwaysPrecedes(send), " A path that publishes without "+writes[0].At.Callee+" must store the message too.") +
		when(slices.ContainsFunc(send.FramesFrom(owner), facts.Frame.IsGo), " It runs in a goroutine today, but the insert must not.") +
		when(p.f.Category == category.InsideTx || p.f.Category == category.BeforeWrite, " Moving the call below the commit is no repair: a crash would then lose the message.")
	p.stepAt(p.f.Pos, text+when(len(p.atFinding()) > 1, " Treat any other message of this call alike, and keep the rest of its work."), quote(p.call()))
	p.stepOver("The relay may send the message as soon as it is committed, and its result is not known here. Check that this later work needs neither that result nor to come first:",
		p.describeAll(p.ops.Of(facts.TableWrite).Where(func(w *facts.Operation) bool {
			isNear := w.FramesFrom(p.call()) != nil && (send.Precedes(w) || w.Precedes(send))
			return isNear && !slices.Contains(writes, w) && writes.Last().Precedes(w) && !w.IsAuxiliary()
		})))
	p.sendReliably(send)
}

// stopsOnError reports whether there are calls, and each passes on its error.
func stopsOnError(calls []facts.Frame) bool {
	return calls != nil && !slices.ContainsFunc(calls, func(f facts.Frame) bool { return !f.HasError() || f.IsGo() || f.SwallowsError() })
}

// announcedWrites returns change and the writes that must commit with it and with the message.
func (p *planner) announcedWrites(change, send *facts.Operation) facts.Operations {
	all, owner := p.writesWith(change, send), facts.Operations{change, send}.Owner()
	calls := p.beside(send).Of(facts.Publish | facts.Request).Where(change.Precedes)
	return all.Where(func(w *facts.Operation) bool {
		if w == change || w.CommitsWith(change) {
			return true
		}
		top := w.FramesFrom(owner)[0]
		switch {
		case !w.Precedes(send), top.SwallowsError(): // the message does not depend on it
			return false
		case w.Precedes(change): // the message is also about a row that the change completes or needs
			isNeeded := w.AlwaysPrecedes(change) && stopsOnError([]facts.Frame{facts.Operations{w, change}.Owner()})
			return w.Inserts() && (w.HasTableOf(change) || isNeeded)
		default: // the transaction must not span a call to another system
			intervenes := func(c *facts.Operation) bool { return c != send && (c.Precedes(w) || c.IsBelow(top.Pos)) }
			return !slices.ContainsFunc(calls, intervenes)
		}
	})
}

// sendReliably adds what a relay needs of today's publisher and consumers.
func (p *planner) sendReliably(send *facts.Operation) {
	frames := send.FramesFrom(p.call())
	lines := p.swallowed(frames[min(1, len(frames)):])
	if why := send.Unconfirmed(); why != "" {
		lines = append(lines, p.place(send.Statement.Pos)+": "+why+libraries[send.Library].confirm)
	}
	p.stepOver("A lost message must not count as sent, so send through a call that waits for the broker's confirmation and returns its error. Today:", lines)
	p.step("The message can now come late or twice, so its consumers must skip a duplicate. A message about the same entity that is still published directly may overtake it.", "")
}

// waitingState returns the state in which op leaves its row, if that is one such as pending.
func (p *planner) waitingState(op *facts.Operation) (facts.SetColumn, bool) {
	state, ok := stateOf(op)
	if t := facts.Of(p.pkg).Table(op.Table); !ok && t != nil && op.Inserts() {
		if i := slices.IndexFunc(t.Columns, heuristic.StateColumn.Matches); i >= 0 {
			state = facts.SetColumn{Name: t.Columns[i], Values: []string{t.Defs[t.Columns[i]].Literal}}
		}
	}
	values := distinct(state.Values)
	isWaiting := func(s string) bool { return slices.ContainsFunc(heuristic.Words(s), heuristic.WaitingState.Matches) }
	return state, len(values) == 1 && isWaiting(values[0])
}

// resendFromRow plans a job that sends the message again from a row that waits for its consumer. It
// reports whether the writes leave such a row before the publish.
func (p *planner) resendFromRow(writes facts.Operations, send *facts.Operation) bool {
	for _, w := range slices.Backward(writes) {
		state, ok := p.waitingState(w)
		movesOn := func(later *facts.Operation) bool { return w.Precedes(later) && later.HasTableOf(w) && setsState(later) }
		isOnePerMessage := w.InLoop() == send.InLoop() && (w.InLoop() || w.AlwaysPrecedes(send))
		if !ok || !isOnePerMessage || slices.ContainsFunc(p.beside(send), movesOn) {
			continue
		}
		// The state alone would also select the rows that wait for a person, or for a slow consumer.
		value, table, column := literals(state.Values), tableName(w), columnName(state.Name)
		timestamp := cmp.Or(when(p.isMySQL(w), "DATETIME"), "TIMESTAMPTZ")
		p.stepAt(w.At.Pos, w.At.Callee+" leaves "+qualified(w, state)+" at "+value+", so that row can serve as the outbox. Add two fields. In the same statement ("+p.place(w.Statement.Pos)+
			"), set resend_at to <now plus a minute> whenever this message is to follow. Old rows and those of other writers have none, and are not sent.",
			when(usesSQL(w), "ALTER TABLE "+table+" ADD COLUMN resend_at "+timestamp+";\nALTER TABLE "+table+" ADD COLUMN send_attempts INT NOT NULL DEFAULT 0;"))
		p.stepAt(p.f.Pos, "Keep this call, and clear resend_at once the broker has confirmed it. Its failure then need not fail the caller, who might repeat the write.", quote(p.call()))
		query := fmt.Sprintf("SELECT * FROM %s WHERE %s = %s AND resend_at < CURRENT_TIMESTAMP AND send_attempts < <limit> ORDER BY resend_at LIMIT 100", table, column, value)
		if w.Library == mongo {
			query = fmt.Sprintf(`bson.M{%q: %q, "resend_at": bson.M{"$lt": time.Now()}, "send_attempts": bson.M{"$lt": <limit>}}`, column, state.Values[0])
		}
		p.step("Start a periodic job in main. For each of these rows, it builds the same message, calls "+p.call().Callee+
			", and clears resend_at on success. After a failure it counts the attempt and postpones resend_at. Store in the row whatever else the message needs, and alert on rows at the limit. Omit the test of "+column+" if the message is due even after the row has moved on.", query)
		return true
	}
	return false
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
func (p *planner) ownOutbox(change *facts.Operation) *finding.PlanStep {
	if relay, writers, ok := p.flow.OwnOutbox(); ok {
		step := &finding.PlanStep{Pos: relay.Pos, Text: "This relay sends the rows of " + relay.Table + ". Store the message there, provided that the table is in the database of " +
			cmp.Or(change.Table, "the write") + ", and make sure that the relay sends it to the same place in the same form."}
		if len(writers) > 0 {
			step.Text += when(writers[0].Pkg().Scope().Lookup("RunInOrder") != nil, " If -fix has generated it, run `deliverylint scaffold outbox` first.") + " To store it, call:"
			step.Code = listing(slicex.Map(writers, signature))
		}
		return step
	}
	switch { // These libraries can store a message in an SQL transaction.
	case !usesSQL(change):
	case p.pkg.Module.Imports("github.com/riverqueue/river"):
		return &finding.PlanStep{Text: "The module uses River, which is an outbox for its own database: insert a job with InsertTx, and let its worker send the message. Jobs run in any order."}
	case p.pkg.Module.Imports("github.com/ThreeDotsLabs/watermill"):
		return &finding.PlanStep{Text: "The module uses Watermill, which has an outbox for SQL databases: publish through watermill-sql on the transaction, and run its forwarder."}
	}
	return nil
}

func (p *planner) newOutbox(change, send *facts.Operation) {
	lib := libraries[change.Library]
	sender := "passes each stored message to " + p.cite(send.Statement) + " with today's destination, headers, options and delay, and returns its error."
	if !usesSQL(change) {
		p.step("The service has no outbox. Keep one in the store of "+cmp.Or(change.Table, "the write")+when(lib.recipe != "", "; docs/recipes.md of deliverylint has one for "+lib.recipe)+
			". Start its relay in main, with a function that "+sender, "")
		return
	}
	topic := "<topic>"
	if p.f.Topic != "" && !strings.ContainsAny(p.f.Topic, "{/") && len(p.atFinding()) == 1 { // one constant, without an exchange
		topic = strconv.Quote(p.f.Topic)
	}
	p.step("The service has no outbox. Generate one, apply its migration, and start its relay in main, with a function that "+sender,
		"deliverylint scaffold outbox -broker custom -driver "+cmp.Or(lib.driver, "sql"))
	p.step("Build the message before the commit, after the writes whose IDs it needs, and store it. If it holds a secret, encrypt that, and let the relay decrypt it:",
		"err = outbox.Enqueue(ctx, tx, outbox.Message{Topic: "+topic+", Key: <today's key>, Payload: <what "+p.call().Callee+" sends>})")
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
		p.stepAt(mark.Statement.Pos, "A relay will also send the old rows of "+tableName(mark)+", so first mark those that are obsolete or were sent in another way. Then start the relay in main, and let its query select the rows as this statement stores them. "+
			"It replaces any direct publish of these events, and marks a row only after the broker has confirmed it."+retry, statement(mark))
	case p.f.Category != category.MarkBeforeConfirm:
	case mark.FollowsFinding():
		p.stepAt(mark.Statement.Pos, "Run this only for the ID of a row that the broker has confirmed in "+p.cite(p.call())+"."+retry, statement(mark))
	default: // the mark takes an event or a job before its work
		p.step("A row will be taken again after a crash. First make its work safe to repeat, with the row's ID as an idempotency key or a message ID. A row that recurs needs its due time in that key.", "")
		p.stepAt(mark.Statement.Pos, "Make this a lease. In the same statement, count the attempt and set lease_until, a new column unless the row has one like it, to <now plus the longest time that a batch takes>. "+
			"If it marks the row as sent, deletes it or moves its due time, do that after the work instead."+p.whereToEdit(mark), statement(mark))
		query := cmp.Or(p.ops.Of(facts.TableRead).Where(mark.HasTableOf).Where(func(r *facts.Operation) bool { return r.Precedes(mark) }).Last(), mark)
		p.stepAt(query.Statement.Pos, "Also take the rows of "+tableName(mark)+" whose lease has ended, here and in any condition of that statement. If the column exists, first clear it in finished rows, or they are taken again.",
			when(usesSQL(mark), "WHERE (<today's condition> AND lease_until IS NULL) OR (lease_until < CURRENT_TIMESTAMP AND <attempts> < <limit>)"))
		p.step("After the work has succeeded, finish the row, and clear its lease and attempts. Also clear the lease wherever a row is cancelled, rescheduled or rejected for good. After any other failure, let it run out. Alert on rows at the limit.", "")
	}
	if send := p.atFinding().Of(facts.Publish).Last(); send != nil && len(p.steps) > 0 {
		p.sendReliably(send)
	}
}
