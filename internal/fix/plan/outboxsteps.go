package plan

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/result/category"
)

// This file words the repairs that outbox.go chooses.

// appendToStream uses a stream as the outbox of a change to a key.
func (p *planner) appendToStream(key, send *facts.Operation) {
	call := p.shownCall(key)
	p.summary = "append the message to a stream together with the write, and let a relay send it from there"
	p.stepAt(call.Pos, "Append the message to a new stream, which serves as the outbox, in one MULTI or script with this write.",
		quote(call)+"\n<XADD the topic and the body, only if the write takes effect>")
	p.storeOthers(send, "Append them to the same stream, each with its write if it has one.")
	p.stepAt(p.f.Pos, "Move this call to one relay that sends the stream in ordered batches, "+
		"and removes only the entries that the broker has confirmed."+retryRow, quote(p.call()))
	p.caution("All that builds the message, or can still call it off, must come before that write.", otherChange, arrivesLater, unconfirmedOutbox)
	p.sendReliably(send)
}

// Parts that the plans for several kinds of outbox share.
const (
	arrivesLater = "The event may now come twice or late. If a consumer is not idempotent, send the stored message's ID, and let it " +
		"skip a known ID. Adapt any job that expires pending rows. Encrypt any secret in the event."
	unconfirmedOutbox = "The check may not be able to confirm an outbox in this store. Rely on your test then."
	keepOrder         = "Store each with its write. Only messages with one key stay in order."
)

// storeOthers extends the last step, which stores the message of send, to the publishes that could overtake that.
func (p *planner) storeOthers(send *facts.Operation, how string) {
	others := send.OtherPublishes()
	if len(others) == 0 {
		return
	}
	step := &p.steps[len(p.steps)-1]
	step.Text += " Store the publishes below too, or they overtake it."
	list := p.placeList("Also store:", others)
	step.Code = strings.TrimSpace(step.Code + "\n" + comment(list+"\nLeave out replies and error reports. "+how))
}

// otherChange is the caution for a finding that may have paired a message with the wrong write.
const otherChange = "If the message also describes other writes, put them into the transaction too. If it describes no write, accept the finding."

// joinChange is like join for the change that a message describes. A new transaction also takes the writes
// that the code needs before the message, but it never spans a call to another service.
func (p *planner) joinChange(change, send *facts.Operation) (tx string) {
	isOther := func(op *facts.Operation) bool { return !p.isAtFinding(op) }
	calls, writes := p.callsBetween(change, send).Where(isOther), facts.Operations{change}
	var later facts.Operations
	for _, w := range p.between(change, send, facts.TableWrite) {
		mayJoin := len(calls) == 0 && !change.InTx() && !w.InTx() && w.Library == change.Library
		if mayJoin && !w.At.DropsError() && !isBackground(w) {
			writes = append(writes, w)
		} else if !w.CommitsWith(change) {
			later = append(later, w)
		}
	}
	// A write that completes the row after the publish would race with the consumers, and the check covers it.
	for _, w := range p.workAfter(send).Of(facts.TableWrite).Where(change.HasTableOf) {
		isApart := len(calls) > 0 || len(p.callsBetween(send, w).Where(isOther)) > 0 || isBackground(w) || isPerItem(w, send)
		isNear := w.Library == change.Library && len(w.FramesFrom(p.call())) > 0
		if isNear && !isApart && !change.InTx() && !w.InTx() && send.Kind == facts.Publish && !slices.Contains(writes, w) {
			writes = append(writes, w)
		}
	}
	tx = p.joinAround(send, writes...)

	others := p.beside(send).Of(facts.TableWrite).Where(func(w *facts.Operation) bool {
		isJoined := slices.Contains(writes, w) || w.CommitsWith(change) || p.shownCall(w) == p.shownCall(change)
		isAcrossRequest := len(p.callsBetween(w, send).Of(facts.Request)) > 0 // the transaction would wait for it
		return w != send && !w.IsAuxiliary() && !isJoined && !isAcrossRequest
	})
	reads := p.between(change, send, facts.TableRead).Where(func(r *facts.Operation) bool {
		isPartOfChange := r.InTx() || r.IsBelow(facts.Operations{change, send}.Owner().Pos) || followsError(r)
		return !usesRedis(r) && !isPartOfChange
	})
	if len(reads) > 0 {
		p.caution("Run " + p.citeAll(reads...) + " in the transaction if the message needs it, and otherwise after the commit.")
	}
	if earlier := calls.Of(facts.Publish); len(earlier) > 0 {
		p.caution("Store the message of " + p.citeAll(earlier...) + " in the same way, so that nothing is published inside the transaction.")
	}
	switch sameTable, requests := later.Where(change.HasTableOf), calls.Of(facts.Request); {
	case len(requests) > 0:
		p.caution("Keep " + p.citeAll(requests...) + " out of the transaction. " +
			"If the message may only follow that call, store a job in its place, which makes the call and then publishes.")
	case len(sameTable) > 0 && !change.InTx():
		p.caution("Pass the transaction to " + p.citeAll(sameTable...) + " too, or it may wait for the transaction's locks. " +
			"If its failure is ignored today, it needs a savepoint.")
	case slices.ContainsFunc(later, usesRedis):
		p.caution("Run " + p.citeAll(later.Where(usesRedis)...) + " after the commit. Consumers may get the message before that.")
	case len(later) > 0:
		p.caution("If the message depends on the work of " + p.citeAll(later...) + ", make that work part of the transaction too.")
	case len(others) > 0:
		p.caution("If the message also describes " + p.citeAll(others...) + ", put that into the transaction too, " +
			"unless slow work such as an upload lies in between." +
			when(!send.InLoop() && slices.ContainsFunc(others, (*facts.Operation).InLoop), " Sort the items of a loop by their key first, or two transactions may deadlock."))
	case isGuessed(change):
		p.caution(otherChange)
	}
	return tx
}

// announceItems is for a message beside a loop whose items commit one by one.
func (p *planner) announceItems(change *facts.Operation) {
	p.summary = "store an event with the change of each item, and keep their transactions apart"
	p.stepAt(p.f.Pos, "If this message only reports on the run as a whole, or describes other work than "+p.cite(p.shownCall(change))+
		", accept the finding and stop here.", "")
	p.stepAt(change.Statement.Pos, "Otherwise replace it by an outbox row for each item, in one transaction with this write. "+
		"Its consumers must accept a message for a single item.", "")
	p.caution("Do not put the loop into one transaction: one failing item would undo all the others.")
}

// commitBoth is for an outbox row that may be lost although it is in the transaction.
func (p *planner) commitBoth(change, send *facts.Operation) {
	if p.f.Category == category.OutboxUncommitted {
		p.stepAt(p.f.Pos, "Commit the transaction after "+p.citeAll(change, send)+", and return the error of the commit.", "")
	} else {
		p.stepAt(p.f.Pos, "If this call fails, roll the transaction back and return the error:", errorBranch(p.call(), "return err"))
	}
}

// joinOutboxRow moves the insert of an outbox row into the transaction of its change.
func (p *planner) joinOutboxRow(change, send *facts.Operation) {
	tx, call := p.joinChange(change, send), p.shownCall(send)
	p.stepAt(call.Pos, "Let this call insert its row in "+tx+" too. Commit only if that succeeds.", quote(call))
}

// storeJob stores a job with the write w, so that it can be resumed.
func (p *planner) storeJob(w *facts.Operation) {
	p.summary = "store the job in the transaction of the change, and let a periodic job resume it"
	p.stepAt(p.shownCall(w).Pos, "Insert the job into a new table in "+p.join(w)+
		", with all that it needs, a count of attempts, and the time at which to try again.", "")
	p.stepAt(p.f.Pos, "Keep this call, and let a periodic job repeat it for overdue jobs, up to <limit> times.", quote(p.call()))
	p.step("Let the worker first delete the job's row in the transaction of its work, and roll back if it is gone. "+
		"Make any other work safe to repeat.", "")
}

// storeBackgroundJob keeps the work of the finding's goroutine out of the transaction of change.
func (p *planner) storeBackgroundJob(change *facts.Operation) {
	p.summary = "replace the goroutine by a job that is stored with the change"
	p.stepAt(p.f.Pos, "In place of this goroutine, insert its arguments into a table of jobs, in "+p.join(change)+".", "go "+quote(p.call()))
	p.step("Let a worker make the call outside any transaction, and mark the row only after a success. "+limitAttempts, "")
	p.caution(lateJob)
}

// startWiredOutbox is for a fix that lacks only the lines which start the outbox.
func (p *planner) startWiredOutbox() {
	p.summary = "start the outbox that scaffold has generated, and apply the fix"
	p.step("Add the lines that scaffold printed to the program's startup. It must call outbox.Start with its pool, defer outbox.Stop, "+
		"and pass its client and the route of the wrapped call to the outbox's Use function for that client.", "")
	p.step(applyFix, p.f.Command("-fix -unsafe-fixes"))
}

// useWiredOutbox stores the message through the client calls that scaffold has wrapped.
func (p *planner) useWiredOutbox(change, send *facts.Operation) {
	p.summary = "give the publish a context with the transaction of the write, so that the outbox stores it"
	p.stepAt(send.At.Pos, "Make this call in "+p.joinChange(change, send)+", before the commit, with the context "+p.wiredOutbox()+".WithTx(ctx, tx).", quote(send.At))
	p.storeOthers(send, "Give each such a context, unless it has one.")
	p.caution("A client call that scaffold has not wrapped is still sent at once, and needs a table and a relay of its own.", arrivesLater)
}

// insertJob plans how a job, whose queue is in the same database, commits with its change.
func (p *planner) insertJob(change, send *facts.Operation) {
	how := "Insert the job in " + p.joinChange(change, send)
	hasTxVariant := send.Library == "river" || send.Library == "gue"
	if send.Kind == facts.Publish && hasTxVariant {
		name := heuristic.Unqualified(send.Statement.Callee)
		how += ", with " + name + "Tx in place of " + name
	}
	p.stepAt(p.f.Pos, how+". If that fails, roll back and return the error.", quote(p.call()))
	p.caution(when(send.Statement.Pos != p.f.Pos, "Add a variant of "+p.call().Callee+" that takes the transaction, and keep the old one for its other callers."))
}

// replacePublish stores the message in the service's outbox, or in a new one.
func (p *planner) replacePublish(change, send *facts.Operation) {
	outbox := cmp.Or(p.ownOutbox(change, send), p.recipeOutbox(change), p.newOutbox(change))
	p.summary = when(outbox.name != "", "store the event in "+outbox.name+" in the same transaction as the write, and publish it from there")
	if outbox.create.Text != "" {
		p.steps = append(p.steps, outbox.create)
	}
	p.stepAt(p.f.Pos, "Instead of publishing, "+outbox.store+" in "+p.joinChange(change, send)+
		", under the same conditions. Roll back on an error.", outbox.code)
	p.storeOthers(send, keepOrder)
	if outbox.relay.Text != "" {
		p.steps = append(p.steps, outbox.relay)
	}
	p.caution(outbox.caution)

	maySkipChange := change.Precedes(send) && !change.AlwaysPrecedes(send)
	inGoroutine := slices.ContainsFunc(send.FramesFrom(facts.Operations{change, send}.Owner()), facts.Frame.IsGo)
	listed := send.OtherPublishes()
	others := p.beside(send).Of(facts.Publish).Where(func(op *facts.Operation) bool { // those of another client
		return !p.isAtFinding(op) && !slices.ContainsFunc(listed, op.IsBelow)
	})
	p.caution(when(maySkipChange, "Any path that publishes without that write must store the message too."),
		when(inGoroutine, "Do not start a goroutine for the insert."),
		when(len(p.atFinding()) > 1, "Store each message that "+p.call().Callee+" sends, and leave its other work until after the commit."),
		when(len(others) > 0, "The message can be overtaken by "+p.citeAll(others...)+". If their order matters, store both in the outbox."),
		when(send.Kind == facts.Request, "If the code needs the reply at once, accept the finding instead."))
	if s := p.call().Site(); s != nil {
		_, hasFallback := facts.FallbackOf(s)
		p.caution(when(hasFallback, "The code has a fallback for a failed publish. Run it only if the relay gives up on the message."))
	}
	p.caution(arrivesLater)
	if outbox.relay.Text != "" {
		p.sendReliably(send)
	}
}

// sendReliably says what a relay needs of today's publisher.
func (p *planner) sendReliably(send *facts.Operation) {
	confirm := catalog.TraitsOf(send.Library).Confirm
	if s, method := methodCall(send); method != nil && send.Library == "nats.go" && !s.Is(s.Call, "github.com/nats-io/nats.go", "Conn", method.Sel.Name) {
		confirm = "" // it uses JetStream already
	}
	if confirm == "" && send.IsTransient() {
		p.caution("The broker drops a message while no subscriber is connected, so start the relay after the subscribers. Only a stream closes that gap.")
	}
	p.caution(when(confirm != "", "The relay may lose a message unless it uses "+confirm+"."),
		when(send.Library == "asynq", "Give the task today's options, and store a delay as the time at which it ends. "+
			"If the task has Unique or TaskID, treat the error for a duplicate as a success; the check may not confirm that."))
}

// retryRow ends a step that leaves a failed row unmarked.
const retryRow = " Take a failed one again after a pause, and set it aside after <limit> attempts."

// startRelay is for an outbox whose rows nothing sends.
func (p *planner) startRelay(insert *facts.Operation) {
	p.stepAt(insert.Statement.Pos, "Start a relay in main that selects the rows which this statement stores, and publishes each.", statement(insert))
	p.step("Let it mark a row only after the broker has confirmed it."+retryRow, "")
	p.caution("If another program sends these rows, accept the finding instead.",
		"The relay also sends the old rows of "+tablePhrase(insert)+", so first mark those that are obsolete or were sent in another way.")
}

// markAfterConfirm is for a relay that marks a row whether or not it was sent.
func (p *planner) markAfterConfirm(mark *facts.Operation) {
	p.stepAt(p.f.Pos, "Do not run "+p.citeAll(mark)+" for a row whose send has failed."+retryRow,
		errorBranch(p.call(), "<leave the row unmarked, and end the batch>"))
}

// leaseRow turns a mark that precedes the work into a lease.
func (p *planner) leaseRow(mark *facts.Operation) {
	p.summary = "let this write take the row only for a limited time, and finish the row after its work has succeeded"
	p.changeStatement(mark, "Set a new column lease_until to now plus "+longestWork+", and count the attempt. "+
		"Do not finish, delete or reschedule the row.", statement(mark))
	p.step("Where the rows of "+tablePhrase(mark)+" are selected, also take those whose lease has ended. Keep the query's other filters.",
		when(usesSQL(mark), "(<today's test for a waiting row> AND lease_until IS NULL)\n"+
			"OR (<the row is still in the state that its claim set> AND lease_until < CURRENT_TIMESTAMP AND <attempts> < <limit>)"))
	p.step("After a success, finish the row and clear its lease. Clear it also where a row is cancelled or rescheduled.", "")
	p.caution("The work can now run twice, so it must be safe to repeat.",
		"If other code already recovers interrupted work, or this write records a result, accept the finding instead.")
}
