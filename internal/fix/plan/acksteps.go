package plan

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/result/category"
)

// This file words the repairs that ack.go chooses.

// The sentences that several plans share.
const (
	safeToRepeat  = "first make the work safe to repeat, since a message can now come twice."
	limitAttempts = "Limit the attempts, and keep a message that still fails."
	keepBatches   = "If that is too slow, pass each message's acknowledgement along with it, " +
		"and acknowledge only after its own work or batch, in order where offsets are committed. " +
		"Flush a batch on a timer too."
	onePerPartition = "Give each partition to one worker, " +
		"such as workers[partition % n], which handles and commits one message at a time."
	newReader   = "After a stop, close the consumer and open a new one: the old one would skip the message."
	deadLetters = "Unless the queue has a dead-letter exchange with a bound queue, " +
		"add one by a policy: an existing queue refuses new arguments."
	lateJob = "A job may run late, so it must not overwrite newer state with what it has stored."
)

// unlessRedone adds the first step of a plan that retries or keeps a message. action completes "Otherwise".
// For periodic work such a plan does harm: ticks often share a task ID, which a kept task holds.
func (p *planner) unlessRedone(action, code string) {
	p.step("Stop and accept the finding if a later message or tick redoes this work. Otherwise "+action, code)
	p.note("A task that is retried or kept can block others with its unique ID. Stop too if later tasks reuse that ID.")
}

// prepareForRetries adds the step that must precede any redelivery.
func (p *planner) prepareForRetries() {
	p.unlessRedone(safeToRepeat, "")
	p.note("Make any mail, notification or payment safe to repeat too. "+
		"If you cannot, keep acknowledging, and store only the unfinished work as a job.",
		"No mark of a failed attempt may make the next one skip its work, and a late retry must not overwrite newer state.",
		"If the code stores a failure and replays it, do not retry that failure as well.")
	if pos, ok := p.flow.Buffer(); ok && p.f.Category == category.OnFailure {
		p.note("If the list at " + p.place(pos) + " holds messages until a flush stores them, " +
			"acknowledge each only after its flush.")
	}
}

// commitInOrder keeps concurrent workers from committing past an unfinished message.
func (p *planner) commitInOrder() {
	p.unlessRedone(safeToRepeat, "")
	p.stepAt(p.f.Pos, "A commit covers all earlier offsets of its partition. "+onePerPartition, quote(p.call()))
}

// retryAsJob retries only the call of the finding, and not the whole message.
func (p *planner) retryAsJob() {
	p.unlessRedone("retry only this call, in case a redelivery would repeat earlier work, or stop because that is done.", "")
	p.stepAt(p.f.Pos,
		"If this call only inserts a job into your database, make it in the transaction of that work. "+
			"Otherwise store it as a job or an outbox row, in that transaction if there is one:",
		quote(p.call()))
	p.note("If that insert fails, roll back and fail the message. Without a transaction, retry the insert a few times, then alert.",
		"Move any code that needs its result into the job too.", when(len(p.flow.Frames) > 1, otherCallers))
	p.step("Let a worker run the job. If a repeat does harm, prevent that, as with an idempotency key. "+limitAttempts, "")
	p.note(lateJob)
}

// replaceGoroutine stores the work of the first goroutine on the way to late as a job.
func (p *planner) replaceGoroutine(late *facts.Operation) {
	frames := late.Frames()
	start := frames[slices.IndexFunc(frames, facts.Frame.IsGo)]
	p.unlessRedone("store it. Waiting for it is not enough if a redelivery finds the earlier work done, and stops.", "")
	p.stepAt(start.Pos, "Replace this goroutine by a job or an outbox row. "+
		"Insert that row in one transaction with the change that it is about, "+
		"under the conditions on which the goroutine starts today.", "go "+quote(start))
	p.note("If it stores a row that a worker retries, use that row and that worker.")
	p.step("Let a worker do what the goroutine does, and make that safe to repeat. "+limitAttempts, "")
	p.note(lateJob)
}

// noteFailurePath notes what must change in the calls above and below the one whose failure is settled.
func (p *planner) noteFailurePath(above, below []facts.Frame, how facts.Settling) {
	needsOrder := how == facts.ByOffset && p.f.Category != category.BeforeEffect // delayAck has asked for it otherwise
	if i := slices.IndexFunc(above, facts.Frame.IsGo); i >= 0 && needsOrder {
		p.note("Remove the goroutine at "+p.place(above[i].Pos)+
			", or the commit of a later message would cover an unfinished one.", onePerPartition)
	}
	if p.f.Category != category.OnFailure {
		p.note("Any failed read or write that the message needs must end up here.")
	} else if len(below) > 0 {
		p.note("A failure of "+p.cite(p.call())+" must end up here, "+
			"but only after any work that goes on in spite of it today.", otherCallers)
	}
	if i := slices.IndexFunc(below, facts.Frame.IsGo); i >= 0 {
		p.note("Wait for the goroutine at " + p.place(below[i].Pos) + ", or store its work as a job.")
	}
}

// applyRemedy gives the repair that the finding itself names.
func (p *planner) applyRemedy() {
	p.prepareForRetries()
	p.stepAt(p.f.Pos, sentence(p.f.Remedy), quote(p.call()))
	p.step(limitAttempts, "")
}

// keepDeadLetter keeps a message that the code gives up.
func (p *planner) keepDeadLetter() {
	var how string
	keep := "store the message there first, and leave it unacknowledged if that fails."
	if broker, _ := p.flow.Receiver(); broker == "amqp" {
		how = deadLetters
		keep = "reject the message, which then goes there."
	}
	p.unlessRedone("create a dead-letter queue or table, unless there is one.", annotate("", how))
	p.stepAt(p.f.Pos, "If this call fails, "+keep+" Replay it only once its work is safe to repeat.", quote(p.call()))
}

// delayAck moves the acknowledgement or the response behind work.
func (p *planner) delayAck(work facts.Frame, how facts.Settling) {
	if how == facts.ByResponse {
		p.stepAt(p.f.Pos, "Finish "+p.cite(work)+" before the response, without a goroutine. "+
			"If it can outlast the sender's timeout, store the verified request in a table before you answer, "+
			"and let a worker with limited attempts handle it.", "")
		return
	}
	limit := " The broker's deadline must be longer than that work."
	if how == facts.ByOffset {
		limit = " Handle a partition's messages one at a time; store work that must wait as a job."
	}
	p.stepAt(p.f.Pos,
		"Acknowledge the message only after "+p.cite(work)+" and the rest of its work, in the same goroutine."+limit, "")
}

// turnOffAutoAck shows the receive without automatic acknowledgement, if it knows the client.
func (p *planner) turnOffAutoAck(broker string, work facts.Frame) {
	text := "Turn automatic acknowledgement off, and acknowledge each message after " + p.cite(work) +
		" and the rest of its work. Also acknowledge the messages that the code skips, such as undecodable ones."
	at, code := p.call(), quote(p.call())
	var notes []string
	if receive := p.ops.Of(facts.Receive).First(); receive != nil {
		at, code = receive.Statement, quote(receive.Statement)
		notes = append(notes, when(receive.IsWrapped(), "This wraps "+
			cmp.Or(receive.Library, "the client")+", so use the wrapper's way to fetch without acknowledging."))
	}
	isConsume := broker == "amqp" && heuristic.Unqualified(at.Callee) == "Consume"
	const autoAck = 2 // the index of that parameter
	switch s := at.Site(); {
	case s == nil:
	case s.Is(s.Call, "github.com/segmentio/kafka-go", "Reader", "ReadMessage"):
		_, method := s.Method(s.Call)
		notes = append(notes, when(at.Func != work.Func, at.Func+" must return the kafka.Message for that."))
		code = fmt.Sprintf("msg, err := %s.FetchMessage(%s) // ReadMessage commits\n...\n"+
			"err = %[1]s.CommitMessages(%[2]s, msg) // after the work", s.Source(method.X), s.Source(s.Call.Args[0]))
	case isConsume && len(s.Call.Args) > autoAck && s.Source(s.Call.Args[autoAck]) == "true":
		notes = append(notes, "Bound the unacknowledged messages with Qos.")
		code = rewritten(s, func(e *edit.Edits) { e.Replace(s.Call.Args[autoAck], "false") })
	}
	p.stepAt(at.Pos, text, annotate(code, notes...))
}
