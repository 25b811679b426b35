package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/result/category"
)

// This file words the repairs that ack.go chooses.

// The sentences that several plans share.
const (
	mayComeTwice    = "A message can now come twice, so its work must be safe to repeat."
	limitAttempts   = "Limit the attempts, and keep a message that still fails."
	onePerPartition = "Give each partition to one worker, which handles and commits one message at a time."
	deadLetters     = "A rejected message is lost without a dead-letter exchange and a queue bound to that. " +
		"Add x-dead-letter-exchange to each declaration of the consumed queue. " + changedQueue
	changedQueue = "RabbitMQ refuses new arguments for a queue that exists, so drain and delete it when you deploy, or set the exchange by a policy instead."
	deadTopic    = "Use the service's dead-letter topic, or first create one that takes messages of the same size."
	missingRow   = "If the error only says that a row does not exist, handle it as today."
	lateJob      = "A job may run late or twice, so it must be safe to repeat, and must not overwrite newer state."
)

// prepareForRetries adds what must be done before a message may come again.
func (p *planner) prepareForRetries() {
	writes, outside := p.repeatedWrites(), p.repeatedWork().Of(facts.Outside)
	marks := p.regularWork().Of(facts.TableWrite).Where(p.mayHideRetry)
	switch {
	case len(marks) > 0 && p.f.Category == category.OnFailure && !p.call().HandlesError():
		p.stepAt(marks.First().At.Pos, "A retry may find this write done, and skip the rest. "+
			"Run it in one transaction with the writes that follow it, so that a failure undoes it.", "")
	case len(writes) > 0:
		p.step("A message can now come twice, so first make "+p.citeAll(writes...)+" safe to repeat: "+
			"insert the message's ID under a unique key in the same transaction, and skip the writes if it is there already.", "")
		p.caution("That ID must differ between messages. " + withoutID)
	case len(outside) == 0: // the handler may do work that the analysis does not see
		p.caution(mayComeTwice)
	}
	if len(outside) > 0 {
		p.caution("A redelivery may repeat " + p.citeAll(outside...) + ". If that does harm, first give it an idempotency key.")
	}
	inCall := p.atFinding().Of(facts.TableWrite | facts.Publish).Where(followsError).First()
	if stored := cmp.Or(p.deadLetterOf(p.call()), inCall); !p.call().HandlesError() && stored != nil && p.f.Category == category.OnFailure {
		p.caution("If " + p.citeAll(stored) + " keeps the failure for a replay, do not retry it as well.")
	}
	isUnguarded := func(op *facts.Operation) bool {
		copies := op.Kind == facts.TableWrite && !op.Inserts() && slices.ContainsFunc(op.Columns(), facts.SetColumn.IsFromMessage)
		return (setsState(op) || copies) && !op.IsConditional()
	}
	_, how := p.flow.Receiver()
	if states := p.regularWork().Where(isUnguarded); len(states) > 0 && !skipsFailures(how) {
		p.caution("A late retry of " + p.citeAll(states.First()) + " may follow a newer message. Make sure that it cannot overwrite the newer state.")
	}
	p.cautionAboutBuffer()
	p.cautionAboutTasks()
}

// cautionAboutReplay says when a dead letter may be handled again.
func (p *planner) cautionAboutReplay() {
	repeated := p.repeatedWrites()
	p.caution("Add a retry, or replay a dead letter, only if its work is safe to repeat." +
		when(len(repeated) > 0, " A second run may apply "+p.citeAll(repeated...)+" twice."))
	if mark := p.regularWork().Of(facts.TableWrite).Where(p.mayHideRetry).First(); mark != nil {
		p.caution("A replay may find " + p.citeAll(mark) + " done, and skip the work that failed.")
	}
	p.cautionAboutBuffer()
}

// cautionAboutDroppedErrors names the failures that the repair would miss, although the check covers them.
func (p *planner) cautionAboutDroppedErrors(settling facts.Frame) {
	if p.f.Category == category.OnFailure {
		settling = p.call()
	}
	if calls := p.droppedErrors(settling); len(calls) > 0 {
		places := distinct(slicex.Map(calls, func(f facts.Frame) string { return p.place(f.Pos) }))
		p.caution("The code also drops an error at " + strings.Join(places, ", ") +
			". Unless a retry or a dead letter covers it, return it after the remaining work, or the check cannot prove the repair.")
	}
}

// cautionAboutBuffer is for a call that fails for several messages at once.
func (p *planner) cautionAboutBuffer() {
	if pos, ok := p.flow.Buffer(); ok && p.f.Category == category.OnFailure {
		p.caution("If the list at " + p.place(pos) + " holds messages until a flush, acknowledge each only after its flush.")
	}
}

// cautionAboutTasks is for periodic work, whose ticks often share a task ID. A task that is retried or kept holds that ID.
func (p *planner) cautionAboutTasks() {
	p.caution(when(p.flow.RunsJobs(), "If a later task redoes this work or reuses this task's unique ID, accept the finding instead: "+
		"a task that is retried or kept would block it."))
}

// workBeforeHandoff is for a message that is acknowledged while it waits in a buffer or a channel.
func (p *planner) workBeforeHandoff() {
	p.summary = "do the work before the message is acknowledged, and do not leave it in memory"
	p.stepAt(p.f.Pos, "Instead of handing the message on, call the code that takes it today, and acknowledge the message only if that succeeds. "+
		limitAttempts, "")
	p.caution(mayComeTwice+" It may also run concurrently, so lock any state that it shares.",
		"If that is too slow, pass the acknowledgement along with the message, and call it after the work or its batch.")
}

// commitInOrder keeps concurrent workers from committing past an unfinished message.
func (p *planner) commitInOrder() {
	p.summary = "handle and commit the messages of a partition one at a time"
	p.prepareForRetries()
	p.stepAt(p.f.Pos, "A commit covers all earlier messages of its partition, so handle and commit each one in the receive loop, without a goroutine. "+
		"For more throughput, run more consumers in the group.", "")
}

// retryFallback is for a dead letter that may fail itself. A second dead-letter topic would only move the loss.
func (p *planner) retryFallback() {
	p.summary = "retry this call, which stores a failed message, until it succeeds, and only then commit"
	call, _ := assignError(p.call())
	p.stepAt(p.f.Pos, "If this call fails, the message is neither handled nor kept. Repeat it in place:", untilKept(call))
	p.caution("The partition waits meanwhile, so make sure that the call is configured, and accepts an invalid or a large message too.")
}

// keepWithoutRetry is for a failure after which a redelivery would make the calls in sent again.
func (p *planner) keepWithoutRetry(sent facts.Operations) {
	p.summary = "keep the message as a dead letter if this call fails, and do not run its work again"
	p.stepAt(p.f.Pos, "A redelivery would repeat "+p.citeAll(sent.First())+". So pass the message down to here, "+
		"keep it as a dead letter, and then go on as today:",
		deadLetterOr(p.call(), "<fail the delivery, without an ack>"))
	p.caution(deadTopic+" To replay a dead letter, repeat only the work that has failed.",
		when(p.mayFailOnMissingRow(), missingRow))
}

// retryAsJob retries only the call of the finding, and not the whole message.
func (p *planner) retryAsJob() {
	p.summary = "store this call as a job in the transaction of the earlier work, and let a worker retry it"
	p.stepAt(p.f.Pos, "A redelivery would repeat the earlier work, or find it done and skip this call. "+
		"So replace this call by the insert of a job or an outbox row, in the transaction of that work:", quote(p.call()))
	p.step("If that insert fails, roll back and return the error, so that the message is not acknowledged.", "")
	p.step("Let a worker make the call, and mark the row only after a success. "+limitAttempts, "")
	p.caution(lateJob, "Move any code that needs the call's result into the job too.")
	p.cautionAboutTasks()
}

// replaceGoroutine stores the work of the first goroutine on the way to late as a job.
func (p *planner) replaceGoroutine(late *facts.Operation) {
	frames := late.Frames()
	start := frames[slices.IndexFunc(frames, facts.Frame.IsGo)]
	p.summary = "replace the goroutine by a job that is stored with the change"
	p.stepAt(start.Pos, "Replace this goroutine by the insert of a job or an outbox row, in the transaction of the earlier write. "+
		"Waiting for it is not enough, since a redelivery may stop at that write.", "go "+quote(start))
	p.step("Let a worker do what the goroutine does, and mark the row only after a success. "+limitAttempts, "")
	p.caution(lateJob)
}

// passErrorUp lets the failure of the finding's call reach the function that settles the message.
// below are the calls in between, and that of the finding.
func (p *planner) passErrorUp(settling facts.Frame, below []facts.Frame) {
	if !slices.ContainsFunc(below, func(f facts.Frame) bool { return !f.ReturnsError() }) {
		return
	}
	p.stepAt(p.f.Pos, "Return this error, and pass it up to the call at "+p.place(settling.Pos)+":", errorBranch(p.call(), "return err"))
	if s := p.call().Site(); s != nil && facts.CallersOf(s).Others {
		p.caution("Other code calls " + p.call().Func + " too. Keep the new error from changing what that code does.")
	}
}

// cautionAboutGoroutines names the goroutines and callbacks above and below the call whose failure is settled.
func (p *planner) cautionAboutGoroutines(above, below []facts.Frame, how facts.Settling) {
	needsOrder := how == facts.ByOffset && p.f.Category != category.BeforeEffect // delayAck has asked for it otherwise
	if i := slices.IndexFunc(above, facts.Frame.IsGo); i >= 0 && needsOrder {
		p.caution("Remove the goroutine at " + p.place(above[i].Pos) +
			", or the commit of a later message would cover an unfinished one. " + onePerPartition)
	}
	if i := slices.IndexFunc(above, facts.Frame.IteratesRecords); i >= 0 {
		p.caution("Replace " + p.cite(above[i]) + " by a for loop, since a return from its callback does not stop the consumer.")
	}
	if i := slices.IndexFunc(below, facts.Frame.IsGo); i >= 0 {
		p.caution("Wait for the goroutine at " + p.place(below[i].Pos) + ", or store its work as a job.")
	}
}

// applyRemedy gives the repair that the finding itself names.
func (p *planner) applyRemedy() {
	p.prepareForRetries()
	p.stepAt(p.f.Pos, sentence(p.f.Remedy), quote(p.call()))
	p.caution(limitAttempts)
}

// keepDeadLetter keeps a message that the code gives up.
func (p *planner) keepDeadLetter() {
	if broker, _ := p.flow.Receiver(); broker == "amqp" {
		p.step("Declare an exchange for dead letters, and bind a queue to it. Then pass these arguments wherever the consumed queue is declared, also in a producer:",
			`amqp.Table{"x-dead-letter-exchange": <the exchange for dead letters>}`)
		p.caution(changedQueue)
	} else {
		p.stepAt(p.f.Pos, "If this call fails, store the message in a dead-letter queue or table. "+
			"Leave it unacknowledged if that fails too.", quote(p.call()))
	}
	p.cautionAboutTasks()
}

// delayAck moves the acknowledgement or the response behind work.
func (p *planner) delayAck(work facts.Frame, how facts.Settling) {
	wait := "Finish " + p.cite(work) + " and the rest of the work" + when(slices.ContainsFunc(p.ops, isBackground), ", without a goroutine,") + " before "
	switch how {
	case facts.ByResponse:
		p.summary = "answer the request only after its work"
		p.stepAt(p.f.Pos, wait+"you answer.", "")
		p.caution("If the work can outlast the sender's timeout, store the request in a table instead, and let a worker handle it.")
	case facts.ByOffset:
		p.summary = "commit the message only after its work"
		p.stepAt(p.f.Pos, wait+"you commit the message.", "")
	default:
		p.summary = "acknowledge the message only after its work"
		p.stepAt(p.f.Pos, wait+"the message is acknowledged.", "")
		p.caution("The broker's deadline for the acknowledgement must be longer than the work.")
	}
}

// turnOffAutoAck shows the receive without automatic acknowledgement, if it knows the client.
func (p *planner) turnOffAutoAck(broker string, work facts.Frame) {
	const skipped = " Also acknowledge a message that the code skips, such as an undecodable one."
	p.summary = "turn automatic acknowledgement off, and acknowledge each message after its work"
	text := "Turn automatic acknowledgement off, and acknowledge each message after " + p.cite(work) + " has succeeded."
	at, code := p.call(), quote(p.call())
	if receive := p.ops.Of(facts.Receive).First(); receive != nil {
		at, code = receive.Statement, quote(receive.Statement)
		p.caution(when(receive.IsWrapped(), at.Callee+" wraps "+cmp.Or(receive.Library, "the client")+
			", so use the wrapper's way to fetch without acknowledging."))
	}
	isConsume := broker == "amqp" && heuristic.Unqualified(at.Callee) == "Consume"
	const autoAck = 2 // the index of that parameter
	switch s := at.Site(); {
	case s == nil:
	case s.Is(s.Call, "github.com/segmentio/kafka-go", "Reader", "ReadMessage"):
		_, method := s.Method(s.Call)
		p.summary = "read with FetchMessage, and call CommitMessages after the work"
		text = "Replace ReadMessage, which commits at once, and commit each message after " + p.cite(work) + "."
		code = fmt.Sprintf("msg, err := %s.FetchMessage(%s)\n<the work>\nerr = %[1]s.CommitMessages(%[2]s, msg)", s.Source(method.X), s.Source(s.Call.Args[0]))
		p.caution(when(at.Func != work.Func, at.Func+" must pass the kafka.Message on for that."))
	case isConsume && len(s.Call.Args) > autoAck && s.Source(s.Call.Args[autoAck]) == "true":
		p.caution("Bound the unacknowledged messages with Qos, give each handler a timeout, and cancel a consumer that is no longer read: "+
			"RabbitMQ closes the channel if an ack takes 30 minutes.",
			"An exclusive or auto-delete queue vanishes in a crash. Make it durable first, or accept the finding.")
		code = rewritten(s, func(e *edit.Edits) { e.Replace(s.Call.Args[autoAck], "false") })
	}
	p.stepAt(at.Pos, text+skipped, code)
}
