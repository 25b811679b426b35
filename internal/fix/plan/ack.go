package plan

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file plans the repair of a message that is acknowledged although its work is not done. Each
// such repair causes redeliveries, so the plan starts by making the work bear them.

// The sentences that several plans share.
const (
	safeToRepeat    = "First make the work safe to repeat, since a message can now come twice."
	limitAttempts   = "Limit the attempts, and keep a message that still fails."
	keepBatches     = "If that is too slow, pass each message's acknowledgement along with it, and acknowledge only after its own work or batch, in order where offsets are committed. Flush a batch on a timer too."
	onePerPartition = "Give each partition to one worker, such as workers[partition % n], which handles and commits one message at a time."
	newReader       = "After a stop, close the consumer and open a new one: the old one would skip the message."
	deadLetters     = "Unless the queue has a dead-letter exchange with a bound queue, add one by a policy: an existing queue refuses new arguments."
	lateJob         = "A job may run late, so it must not overwrite newer state with what it has stored."
)

func (p *planner) ackAfterWork() {
	broker, how := p.flow.Receiver()
	switch {
	case p.f.Category == category.GivenUp && p.f.Remedy == "":
		p.step(cmp.Or(when(broker == "amqp", deadLetters), "Create a dead-letter queue or table, unless there is one."), "")
		p.stepAt(p.f.Pos, "If this call fails, "+cmp.Or(when(broker == "amqp", "reject the message, which then goes there."), "store the message there first, and leave it unacknowledged if that fails.")+
			" Replay it only once its work is safe to repeat.", quote(p.call()))
		return
	case p.f.Category == category.BeforeEffect && p.call().Pos != p.f.Pos: // at a buffer or a channel, whose reader is not in the flow
		return
	case p.f.Category == category.OutOfOrder:
		p.step(safeToRepeat, "")
		p.stepAt(p.f.Pos, "A commit covers all earlier offsets of its partition. "+onePerPartition, quote(p.call()))
		return
	case p.f.Category == category.OnFailure && p.f.Remedy == "" && p.retryAlone():
		return
	case p.f.Category == category.BeforeEffect && p.f.Remedy == "" && p.storeBackgroundWork(p.regularWork().Where(p.isAtFinding).Where(isBackground).First()):
		return
	}
	p.step(safeToRepeat+" No mark of a failed attempt may make the next one skip its work, and a late retry must not overwrite newer state.", "")
	p.note("That includes any mail, notification or payment. If you cannot, keep acknowledging, and store only the unfinished work as a job.",
		"If the code stores a failure and replays it, do not retry that failure as well.")
	if pos, ok := p.flow.Buffer(); ok && p.f.Category == category.OnFailure {
		p.note("If the list at " + p.place(pos) + " collects several messages, acknowledge each only after its flush.")
	}
	work := p.callsToWork()
	// The innermost function that settles the message decides about a failure.
	top := 0
	for i, f := range work {
		if f.Settles() || i > 0 && work[i-1].IsGo() && how != facts.ByResponse {
			top = i
		}
	}
	switch {
	case p.f.Remedy != "":
		p.stepAt(p.f.Pos, sentence(p.f.Remedy), quote(p.call()))
		p.step(limitAttempts, "")
		return
	case p.f.Category == category.AutoAck:
		p.turnOffAutoAck(broker, work[top])
	case p.flow.Sender().Retries == catalog.RetriesOnRequest: // the work moves to a job; see settleFailure
	case p.f.Category == category.BeforeEffect && how == facts.ByResponse:
		p.stepAt(p.f.Pos, "Finish "+p.cite(work[top])+" before the response, without a goroutine. If it can outlast the sender's timeout, store the verified request in a table before you answer, "+
			"and let a worker with limited attempts handle it.", "")
	case p.f.Category == category.BeforeEffect:
		p.stepAt(p.f.Pos, "Acknowledge the message only after "+p.cite(work[top])+" and the rest of its work, in the same goroutine."+
			cmp.Or(when(how == facts.ByOffset, " Handle a partition's messages one at a time; store work that must wait as a job."), " The broker's deadline must be longer than that work."), "")
	}
	p.settleFailure(work[top], broker, how)
	if i := slices.IndexFunc(work[:top], facts.Frame.IsGo); i >= 0 && how == facts.ByOffset && p.f.Category != category.BeforeEffect {
		p.note("Remove the goroutine at "+p.place(work[i].Pos)+", or the commit of a later message would cover an unfinished one.", onePerPartition)
	}
	below := work[top+1:]
	if p.f.Category != category.OnFailure {
		p.note("Any failed read or write that the message needs must end up here.")
	} else if len(below) > 0 {
		p.note("A failure of "+p.cite(p.call())+" must end up here, but only after any work that goes on in spite of it today.", otherCallers)
	}
	if i := slices.IndexFunc(below, facts.Frame.IsGo); i >= 0 {
		p.note("Wait for the goroutine at " + p.place(below[i].Pos) + ", or store its work as a job.")
	}
}

// callsToWork returns the calls that lead from the handler to the work that may be lost.
func (p *planner) callsToWork() []facts.Frame {
	if p.f.Category == category.OnFailure { // other findings are at the ack or the receive
		return p.flow.Frames
	}
	work := p.regularWork()
	if below := work.Where(p.isAtFinding); len(below) > 0 && p.f.Category == category.BeforeEffect {
		work = below.Where(isBackground) // the call has finished the rest when it returns
	}
	if op := cmp.Or(work.Cited().First(), work.First()); op != nil {
		return upTo(op.Frames(), op.Statement)
	}
	return p.flow.Frames
}

// regularWork returns the work that is done while nothing fails.
func (p *planner) regularWork() facts.Operations {
	return p.ops.Of(facts.Work).Where(func(op *facts.Operation) bool { return !followsError(op) })
}

func followsError(op *facts.Operation) bool {
	return slices.ContainsFunc(op.Frames(), facts.Frame.HandlesError)
}

// retryAlone plans a job for a failed call to another service, if a redelivery would repeat or skip the
// handler's earlier work. It reports whether that is so.
func (p *planner) retryAlone() bool {
	failed := p.atFinding()
	if len(failed) == 0 || len(failed.Of(facts.Publish|facts.Request)) < len(failed) || p.call().HandlesError() {
		return false
	}
	done := p.ops.Of(facts.Work).Where(func(op *facts.Operation) bool {
		return op.Precedes(failed[0]) && !slices.Contains(failed, op) && (op.Inserts() || isRepeated(op) || p.mayHideRetry(op))
	})
	if len(done) == 0 {
		return false
	}
	p.step("Do not fail the whole message. A redelivery may repeat the earlier work, or stop because that is done.", "")
	p.stepAt(p.f.Pos, "Store this call as a job or an outbox row instead, in the transaction of that work if there is one:", quote(p.call()))
	p.note("Move any code that needs its result into the job too.", when(len(p.flow.Frames) > 1, otherCallers))
	p.step("Let a worker make the call. If a repeat does harm, prevent that, as with an idempotency key. "+limitAttempts, "")
	p.note(lateJob)
	return true
}

func isBackground(op *facts.Operation) bool {
	return slices.ContainsFunc(op.Frames(), facts.Frame.IsGo)
}

// storeBackgroundWork plans a job if late, which may be nil, runs in a goroutine that the handler starts
// after it has done some work itself. It reports whether that is so. Waiting for the goroutine would not
// do: a redelivery may find that work done, and stop.
//
//	if err := markPaid(order); err != nil { return err }; go notifyMerchant(order)
func (p *planner) storeBackgroundWork(late *facts.Operation) bool {
	if late == nil || !isBackground(late) {
		return false
	}
	frames := late.Frames()
	start := frames[slices.IndexFunc(frames, facts.Frame.IsGo)]
	changes := p.regularWork().Of(facts.TableWrite).Where(func(op *facts.Operation) bool {
		return !isBackground(op) && !op.IsAuxiliary() && op.Precedes(late)
	})
	if len(changes) == 0 {
		return false
	}
	p.stepAt(start.Pos, "Replace this goroutine by a job or an outbox row. Waiting for it is not enough if a redelivery finds the earlier work done, and stops.", annotate("go "+quote(start), "If it stores a row that a worker retries, use that row and that worker."))
	p.step("Insert that row in one transaction with the change that it is about, under the conditions on which the goroutine starts today.", "")
	p.step("Let a worker do what the goroutine does, and make that safe to repeat. "+limitAttempts, "")
	p.note(lateJob)
	return true
}

// mayHideRetry reports whether op leaves a mark that the handler looks for, and later work can fail without undoing it.
func (p *planner) mayHideRetry(op *facts.Operation) bool {
	reads := p.ops.Of(facts.TableRead).Where(op.HasTableOf)
	lookup := reads.Where(func(read *facts.Operation) bool { return read.Precedes(op) }).Last()
	later := p.ops.Of(facts.Work | facts.TableRead).Where(func(later *facts.Operation) bool {
		return op.Precedes(later) && (p.f.Category != category.OnFailure || later.IsBelow(p.f.Pos))
	}).Last()
	switch {
	case later == nil, op.CommitsWith(later):
		return false
	case op.Inserts() && slices.ContainsFunc(reads.Where(op.Precedes), followsError): // it asks whether the insert has met a duplicate
		return true
	case op.GatesByRowCount(later):
		return true
	}
	return op.Claims() && op.Stops(later) || lookup != nil && (isTestedState(op) || op.Inserts() && lookup.Stops(later))
}

func (p *planner) turnOffAutoAck(broker string, work facts.Frame) {
	text := "Turn automatic acknowledgement off, and acknowledge each message after " + p.cite(work) + " and the rest of its work. Also acknowledge the messages that the code skips, such as undecodable ones."
	at, code := p.call(), quote(p.call())
	var notes []string
	if receive := p.ops.Of(facts.Receive).First(); receive != nil {
		at, code = receive.Statement, quote(receive.Statement)
		notes = append(notes, when(receive.IsWrapped(), "This wraps "+cmp.Or(receive.Library, "the client")+", so use the wrapper's way to fetch without acknowledging."))
	}
	const autoAck = 2 // the index of that parameter
	switch s := at.Site(); {
	case s == nil:
	case s.Is(s.Call, "github.com/segmentio/kafka-go", "Reader", "ReadMessage"):
		_, method := s.Method(s.Call)
		notes = append(notes, when(at.Func != work.Func, at.Func+" must return the kafka.Message for that."))
		code = fmt.Sprintf("msg, err := %s.FetchMessage(%s) // ReadMessage commits\n...\nerr = %[1]s.CommitMessages(%[2]s, msg) // after the work", s.Source(method.X), s.Source(s.Call.Args[0]))
	case broker == "amqp" && heuristic.Unqualified(at.Callee) == "Consume" && len(s.Call.Args) > autoAck && s.Source(s.Call.Args[autoAck]) == "true":
		notes = append(notes, "Bound the unacknowledged messages with Qos.")
		code = rewritten(s, func(e *edit.Edits) { e.Replace(s.Call.Args[autoAck], "false") })
	}
	p.stepAt(at.Pos, text, annotate(code, notes...))
}

// settleFailure shows the error branch of the call that does the work.
func (p *planner) settleFailure(work facts.Frame, broker string, how facts.Settling) {
	const hopeless = " An error that no retry can cure, such as an invalid message, "
	const leave = "<go on to the next message, without an ack>"
	const asToday = "<log the failure, and do any work that must go on in spite of it>\n"
	const failed, retryable = "err != nil", "err != nil && <err is retryable>"
	attempt := assignError(work)
	branch := func(test, body string) string {
		return attempt + "\nif " + test + " {\n\t" + strings.ReplaceAll(body, "\n", "\n\t") + "\n}"
	}
	var text, code string
	switch {
	case p.flow.Sender().Retries == catalog.RetriesOnRequest:
		text = "This sender does not retry by itself. Store the verified request before you answer, and let a worker do the work of this call from the stored copy, with a limited number of attempts:"
		code = annotate(attempt, "Move the work that depends on it too. The worker must wait for any goroutine that this work starts.")
	case how == facts.ByResponse:
		text = when(work.IsGo(), "Wait for this call. ") + "Answer a failure with status 500, before any other response, and check that the sender retries on that." + hopeless + "keeps today's answer."
		code = branch(retryable, asToday+refusal(work))
	case how == facts.ByOffset && p.f.Category == category.OnFailure && p.call().HandlesError():
		text = "If " + p.call().Callee + " is what keeps a failed message, stop without a commit when it fails, and restart the consumer after a pause. After <limit> restarts, stay stopped and alert."
		code = annotate(branch("<the message is neither handled nor kept>", "<return from the receive loop>"), newReader)
	case how == facts.ByOffset, how == facts.ByReturn:
		text = cmp.Or(when(how == facts.ByOffset, "Committing a later offset would skip a failed message"), "The library acknowledges even after a failure") +
			", so retry in place, and then keep the message in a dead-letter topic or table." + hopeless + "goes there at once."
		code = fmt.Sprintf("%s\nfor attempt := 1; "+retryable+" && attempt < <limit>; attempt++ {\n\t<wait; on shutdown, stop without an ack or commit>\n\t%[1]s\n}\n"+
			"if err != nil {\n\t<store the dead letter, and skip the rest of its work; if that fails, stop the consumer without an ack or commit>\n}", attempt)
		code = annotate(code, "If the code has retries or dead letters of its own, pass the failure to those instead.", when(how == facts.ByOffset, newReader))
	case p.f.Category == category.OnFailure && work != p.call() && work.RefusesOnError(): // other handlers may rely on that branch
		text = work.Func + " hands a failed message back already, so keep that branch." + hopeless + "must not reach it. " + limitAttempts
	case how == facts.ByResult:
		text = "Make sure that the library retries with a delay and a limit, and keeps a message that still fails. Only then return the error." + hopeless + "is not retried."
		code = branch(retryable, asToday+"return err")
	case broker == "amqp":
		text = deadLetters + " Then reject a failed message, and replay it from there. Keep today's retries."
		code = branch(failed, p.onMessage(work, "Reject", "false", "<reject the message, without requeueing it>")+"\n"+leave)
	case broker == "nats" && p.onMessage(work, "NakWithDelay", "", "") != "": // NATS Streaming has no such method
		text = "This needs a durable JetStream consumer with explicit acks and a MaxDeliver. Watch its MAX_DELIVERIES advisories. Then hand a failed message back." + hopeless + "ends its deliveries."
		code = branch(retryable, p.onMessage(work, "NakWithDelay", "<delay>", "")+"\n"+leave)
	case broker == catalog.RedisBroker:
		text = "Leave a failed entry pending. Redis does not deliver it again by itself: run XAUTOCLAIM periodically, and move an entry to a dead-letter stream once XPENDING counts <limit> deliveries."
		code = branch(failed, leave)
	default:
		text = "Make sure that deliveries are limited, and end in a dead-letter queue. Then hand a failed message back." + hopeless + "goes to that queue at once."
		code = branch(failed, "<reject the message, or leave it unacknowledged>\n"+leave)
	}
	reads := p.ops.Of(facts.TableRead).Where(p.isAtFinding)
	onlyReads := len(reads) > 0 && len(p.atFinding()) == 0
	returnsRow := slices.ContainsFunc(p.atFinding(), func(op *facts.Operation) bool {
		return op.At == p.call() && returning.MatchString(op.SQL()) && !op.Inserts()
	})
	if (onlyReads || returnsRow) && p.f.Category == category.OnFailure && code != "" {
		code = annotate(code, "A missing row is no such failure: handle it as today.")
	}
	p.stepAt(work.Pos, text, code)
}

// onMessage returns the call of a method on the handler's message, if that has the method. One broker
// has several clients, and a service may hide its client behind a type of its own.
func (p *planner) onMessage(work facts.Frame, method, args, otherwise string) string {
	// An AMQP channel has such a method too, but that also takes the tag of the message.
	hasMethod := func(t types.Type) bool {
		member, _, _ := types.LookupFieldOrMethod(t, true, nil, method)
		fn, ok := member.(*types.Func)
		return ok && (fn.Signature().Params().Len() == 1 || fn.Signature().Variadic()) && ssax.HasMember(t, "Ack")
	}
	if ack := p.ops.Of(facts.Ack).First(); ack != nil {
		if s, call := methodCall(ack); call != nil && hasMethod(s.Info.TypeOf(call.X)) {
			return s.Source(call.X) + "." + method + "(" + args + ")"
		}
	}
	for _, frame := range append([]facts.Frame{work}, p.flow.Frames...) { // a consumer that acknowledges automatically has no ack
		if s := frame.Site(); s != nil {
			for _, v := range s.Vars(s.Call.Pos()) {
				if hasMethod(v.Type()) {
					return v.Name() + "." + method + "(" + args + ")"
				}
			}
		}
	}
	return otherwise
}

// assignError returns a statement that makes a call and keeps its error.
func assignError(f facts.Frame) string {
	s := f.Site()
	if s == nil {
		return "err = " + quote(f)
	}
	if method, ok := s.Around[1].(*ast.SelectorExpr); ok && method.Sel.Name == "Scan" { // it returns the error of QueryRow
		if scan, ok := s.Around[2].(*ast.CallExpr); ok {
			return "err = " + quote(f) + ".Scan(" + strings.Join(slicex.Map(scan.Args, types.ExprString), ", ") + ")"
		}
	}
	results := s.ResultsOf(s.Call)
	switch n := results.Len(); {
	case n == 0:
		return "err = " + quote(f) + " // give it an error result"
	case facts.IsGormResult(s):
		return "err = " + quote(f) + ".Error"
	case !edit.IsError(results.At(n - 1).Type()): // such as a bool, or a command of go-redis
		return "err = <the failure of " + quote(f) + ">"
	}
	others := slices.Repeat([]string{"_"}, results.Len()-1)
	if assign, ok := s.Around[1].(*ast.AssignStmt); ok {
		others = slicex.Map(assign.Lhs[:len(assign.Lhs)-1], types.ExprString)
	}
	return strings.Join(append(others, "err"), ", ") + " = " + quote(f)
}

// refusals holds the statements that answer with status 500, by the type of the handler's parameter.
var refusals = map[string]string{
	"http.ResponseWriter": "%s.WriteHeader(http.StatusInternalServerError)\nreturn",
	"gin.Context":         "%s.AbortWithStatus(http.StatusInternalServerError)\nreturn",
	"echo.Context":        "return %s.NoContent(http.StatusInternalServerError)",
	"fiber.Ctx":           "return %s.SendStatus(fiber.StatusInternalServerError)",
}

func refusal(f facts.Frame) string {
	if s := f.Site(); s != nil {
		for _, v := range s.Vars(s.Call.Pos()) {
			if format, ok := refusals[finding.ShortSymbol(edit.TypeName(v.Type()))]; ok {
				return fmt.Sprintf(format, v.Name())
			}
		}
	}
	return "<answer with status 500, and return>"
}
