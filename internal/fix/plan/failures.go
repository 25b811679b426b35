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
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file words the ways to handle failed work. [planner.failureHandling] chooses one.

// A handling is the way to deal with a failure. Each part may be "".
type handling struct {
	// summary names it in a lower-case clause.
	summary             string
	text, code, caution string
	// isDeadLetter reports whether a failed message is set aside, and not handled again.
	isDeadLetter bool
}

// Parts that several handlings share.
const (
	incurable     = "Do not retry an error that no retry can cure, such as an invalid message."
	senderRetries = "Check that the sender retries on an error status. An invalid request must keep today's answer."
	nextMessage   = "<go on to the next message, without an ack>"
)

// settleFailure shows the error branch of the call that does the work.
func (p *planner) settleFailure(work facts.Frame) {
	h := p.failureHandling(work)
	if h.text != "" {
		p.stepAt(work.Pos, h.text, h.code)
	}
	p.caution(h.caution, when(h.text != "" && !p.onlyKeepsFailures(work) && work.CallsValue(),
		"The other handlers of this consumer can now get a message twice too, so they must be safe to repeat."))
	if p.f.Category != category.OnFailure {
		p.caution(when(h.text != "" && work.Site() != nil && !work.HasError(), work.Callee+" must return the error of each read and write, so that a failed message is not acknowledged."))
		return
	}
	if h.summary != "" {
		p.summary = when(len(p.repeatedWrites()) > 0 && !h.isDeadLetter, "make the work safe to repeat; then ") + h.summary
	}
	p.caution(when(p.mayFailOnMissingRow(), missingRow))
	if s := p.call().Site(); s != nil && !exitsOnError(s) && !p.call().HandlesError() {
		if later := p.regularWork().Where((*facts.Operation).FollowsFinding).First(); later != nil {
			// A retry makes up for the work that an early return skips, but a dead letter does not.
			p.caution("If " + p.citeAll(later) + either(h.isDeadLetter, " runs today", " must run") +
				" although this call fails, save the error, and report it after the remaining work.")
		} else if s.InLoop() && p.call() != work {
			p.caution("If the other items of the loop must not wait for a retry, report the failure after the loop.")
		}
	}
}

// exitsOnError reports whether the function of s returns if its call fails.
func exitsOnError(s *edit.Site) bool {
	h := facts.WideHandling(s)
	return h != nil && (h.Returns() || h.Return != nil)
}

func storeRequest(work facts.Frame) handling {
	return handling{
		summary: "store the request before you answer, and handle it in a job, since its sender does not retry",
		text: "Store the verified request in a table before you answer. Let a worker make this call from the stored copy, " +
			"and mark the row only after a success. " + limitAttempts,
		code:    quote(work),
		caution: "Move the work that depends on that call too, and let the worker wait for any goroutine.",
	}
}

func refuseRequest(work facts.Frame) handling {
	return handling{
		summary: "answer a failure with status 500, so that the sender retries",
		text:    "If this call fails, answer with status 500 before any other response:",
		code:    errorBranch(work, refusal(work)),
		caution: senderRetries,
	}
}

// untilKept returns a loop that runs stmt, which keeps a failed message and sets err, until it succeeds.
// Going on would lose the message, and a stop would take the rest of the program down with the consumer.
func untilKept(stmt string) string {
	return "for {\n\t" + stmt + "\n\tif err == nil { break }\n" +
		"\tif ctx.Err() != nil { <leave the consumer, without a commit> }\n\t<log err, and sleep for a second>\n}"
}

const sendDeadLetter = "<publish the message to a dead-letter topic, and wait for the broker>"

// deadLetterOr returns the statements that publish a dead letter if work fails, and run lastResort if that fails too.
func deadLetterOr(work facts.Frame, lastResort string) string {
	return errorBranch(work, "if err := "+sendDeadLetter+"; err != nil {\n\t"+lastResort+"\n}")
}

// publishDeadLetter does not retry the work: that is safe only if all handlers of the consumer bear it, and a flow shows just one.
func (p *planner) publishDeadLetter(work facts.Frame) handling {
	broker, how := p.flow.Receiver()
	h := handling{
		summary: "publish a failed message to a dead-letter topic before the consumer goes on",
		text: "Keep a failed message as a dead letter, with its key, headers and body. Then go on to the next message." +
			when(takesList(work), " If this call handles a batch, keep each of its messages."),
		code:         errorBranch(work, untilKept("err := "+sendDeadLetter)),
		caution:      deadTopic,
		isDeadLetter: true,
	}
	switch {
	case how == facts.ByOffset:
	case broker == "nats":
		h.text += " Subscribe with manual acks, and acknowledge on every other path."
		h.code = deadLetterOr(work, "<return without an ack>")
		h.caution += " The option is nats.ManualAck, or stan.SetManualAckMode together with stan.DurableName."
	default: // nothing shows that the broker keeps messages for a consumer that waits
		h.code = deadLetterOr(work, "<log the whole message, and go on>")
		h.caution += " The check cannot confirm a repair without redelivery, so rely on your test."
	}
	if receive := p.ops.Of(facts.Receive | facts.Ack).First(); receive != nil {
		confirm := catalog.TraitsOf(receive.Library).Confirm
		h.caution += when(confirm != "", " To publish, use "+confirm+".")
	}
	return h
}

func keepBranch(broker string) handling {
	return handling{
		summary: "return the error, so that the consumer hands the message back",
		caution: "Check that the consumer limits the attempts, and keeps a message that still fails." +
			when(broker == "amqp", " Without a dead-letter exchange, a Nack or Reject that does not requeue discards it."),
	}
}

// keepFallback is for a consumer that passes a failed message to a dead-letter call of its own.
func keepFallback(fallback string) handling {
	return handling{
		summary: "return the error, so that the consumer keeps the message as a dead letter",
		caution: "Check that " + fallback + " keeps the message, and that the consumer does not commit if that fails.",
	}
}

func returnError(work facts.Frame) handling {
	return handling{
		summary: "return the error from the handler, so that the message comes again",
		text:    "Return the error from the handler:",
		code:    errorBranch(work, "return err"),
		caution: "Check that the library retries with a delay and a limit, and keeps a message that still fails. " + incurable,
	}
}

func rejectToExchange(work facts.Frame, reject string) handling {
	return handling{
		summary: "reject a failed message into a dead-letter queue",
		text:    "Reject a failed message, which moves it to the queue's dead-letter exchange. Keep any retries that the code has.",
		code:    errorBranch(work, cmp.Or(reject, "<reject the message, without requeueing it>")+"\n"+nextMessage),
		caution: deadLetters,

		isDeadLetter: true,
	}
}

func nakWithDelay(work facts.Frame, nak string) handling {
	return handling{
		summary: "hand a failed message back with NakWithDelay",
		text:    "Hand a failed message back:",
		code:    errorBranch(work, nak+"\n"+nextMessage),
		caution: "This needs a durable JetStream consumer with explicit acks and a MaxDeliver. " + incurable,
	}
}

func leavePending(work facts.Frame) handling {
	return handling{
		summary: "leave a failed entry pending, and claim it again later",
		text: "Leave a failed entry pending. Run XAUTOCLAIM periodically to get it again, " +
			"and move it to a dead-letter stream once XPENDING counts <limit> deliveries.",
		code: errorBranch(work, nextMessage),
	}
}

func handBack(work facts.Frame) handling {
	return handling{
		summary: "hand a failed message back to the broker",
		text:    "Hand a failed message back:",
		code:    errorBranch(work, "<reject the message, or leave it unacknowledged>\n"+nextMessage),
		caution: "Check that the deliveries are limited, and end in a dead-letter queue. " + incurable,
	}
}

// errorBranch returns the statements that run body if work fails.
func errorBranch(work facts.Frame, body string) string {
	call, keepsResults := assignError(work)
	test := either(keepsResults, call+"\nif err != nil", "if "+call+"; err != nil")
	if body == "return err" {
		return test + " { return " + otherResults(work) + "err }"
	}
	return test + " {\n\t" + strings.ReplaceAll(body, "\n", "\n\t") + "\n}"
}

// otherResults returns a blank for what the function of f returns besides an error, or "".
func otherResults(f facts.Frame) string {
	s := f.Site()
	return when(s != nil && s.Signature().Results().Len() > 1, "<zero values>, ")
}

// onMessage returns the call of a method on the handler's message, or "" if that lacks it. One broker
// has several clients, and a service may hide its client behind a type of its own.
func (p *planner) onMessage(work facts.Frame, method, args string) string {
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
	return ""
}

// assignError returns a statement that makes a call and puts its error into err. keepsResults reports
// whether it sets other variables too, which the code after it needs.
func assignError(f facts.Frame) (stmt string, keepsResults bool) {
	s, call := f.Site(), quote(f)
	if s == nil {
		return "err := " + call, false
	}
	if method, ok := s.Around[1].(*ast.SelectorExpr); ok && method.Sel.Name == "Scan" { // it returns the error of QueryRow
		if scan, ok := s.Around[2].(*ast.CallExpr); ok {
			return "err := " + call + ".Scan(" + strings.Join(slicex.Map(scan.Args, types.ExprString), ", ") + ")", false
		}
	}
	results := s.ResultsOf(s.Call)
	switch n := results.Len(); {
	case n == 0:
		return "err := " + call + " /* give it an error result */", false
	case facts.IsGormResult(s):
		return "err := " + call + ".Error", false
	case !edit.IsError(results.At(n - 1).Type()): // such as a bool, or a command of go-redis
		return "err := <the failure of " + call + ">", false
	}
	if assign, ok := s.Around[1].(*ast.AssignStmt); ok {
		others := slicex.Map(assign.Lhs[:len(assign.Lhs)-1], types.ExprString)
		if slices.ContainsFunc(others, func(name string) bool { return name != "_" }) {
			return strings.Join(others, ", ") + ", err " + assign.Tok.String() + " " + call, true
		}
	}
	return strings.Repeat("_, ", results.Len()-1) + "err := " + call, false
}

// refusals holds the statements that answer with status 500, by the type of the handler's parameter.
var refusals = map[string]string{
	"http.ResponseWriter": "%s.WriteHeader(http.StatusInternalServerError)\nreturn",
	"gin.Context":         "%s.AbortWithStatus(http.StatusInternalServerError)\nreturn",
	"echo.Context":        "return %s.NoContent(http.StatusInternalServerError)",
	"fiber.Ctx":           "return %s.SendStatus(fiber.StatusInternalServerError)",
}

// refusal returns the statements that answer with status 500 in the function of f.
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
