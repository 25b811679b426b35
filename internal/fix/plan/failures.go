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
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file words the ways to handle failed work. [planner.failureHandling] chooses one.

// A handling is the text and the code of the step that deals with a failure.
type handling struct{ text, code string }

// Parts that several handlings share.
const (
	incurable      = " An error that no retry can cure, such as an invalid message, "
	nextMessage    = "<go on to the next message, without an ack>"
	logAndGoOn     = "<log the failure, and do any work that must go on in spite of it>\n"
	anyError       = "err != nil"
	retryableError = "err != nil && <err is retryable>"
)

// settleFailure shows the error branch of the call that does the work.
func (p *planner) settleFailure(work facts.Frame) {
	h := p.failureHandling(work)
	p.stepAt(work.Pos, h.text, h.code)
	if h.code != "" && p.f.Category == category.OnFailure && p.mayFailOnMissingRow() {
		p.note("A missing row is no such failure: handle it as today.")
	}
}

func storeRequest(work facts.Frame) handling {
	return handling{
		text: "This sender does not retry by itself. Store the verified request before you answer, " +
			"and let a worker do the work of this call from the stored copy, with a limited number of attempts:",
		code: annotate(assignError(work),
			"Move the work that depends on it too. The worker must wait for any goroutine that this work starts."),
	}
}

func refuseRequest(work facts.Frame) handling {
	return handling{
		text: when(work.IsGo(), "Wait for this call. ") + "Answer a failure with status 500, " +
			"before any other response, and check that the sender retries on that." + incurable + "keeps today's answer.",
		code: errorBranch(work, retryableError, logAndGoOn+refusal(work)),
	}
}

func stopConsumer(work, fallback facts.Frame) handling {
	return handling{
		text: "If " + fallback.Callee + " is what keeps a failed message, stop without a commit when it fails, " +
			"and restart the consumer after a pause. After <limit> restarts, stay stopped and alert.",
		code: annotate(errorBranch(work, "<the message is neither handled nor kept>", "<return from the receive loop>"),
			newReader),
	}
}

func retryInPlace(work facts.Frame, how facts.Settling) handling {
	const loop = `%[1]s
for attempt := 1; err != nil && <err is retryable> && attempt < <limit>; attempt++ {
	<wait; on shutdown, stop without an ack or commit>
	%[1]s
}
if err != nil {
	<store the dead letter, and skip the rest of its work; if that fails, stop the consumer without an ack or commit>
}`
	why := either(how == facts.ByOffset, "Committing a later offset would skip a failed message",
		"The library acknowledges even after a failure")
	return handling{
		text: why + ", so retry in place, and then keep the message in a dead-letter topic or table." +
			incurable + "goes there at once.",
		code: annotate(fmt.Sprintf(loop, assignError(work)),
			"If the code has retries or dead letters of its own, pass the failure to those instead.",
			when(how == facts.ByOffset, newReader)),
	}
}

func keepBranch(work facts.Frame, broker string) handling {
	return handling{
		text: "If " + work.Func + " hands a failed message back, keep that branch." +
			incurable + "must not reach it. " + limitAttempts,
		code: annotate("", "If that branch discards the message, first make it keep a dead letter.",
			when(broker == "amqp", "A Nack or Reject without requeueing discards it. "+deadLetters)),
	}
}

func returnError(work facts.Frame) handling {
	return handling{
		text: "Make sure that the library retries with a delay and a limit, and keeps a message that still fails. " +
			"Only then return the error." + incurable + "is not retried.",
		code: errorBranch(work, retryableError, logAndGoOn+"return err"),
	}
}

func rejectToExchange(work facts.Frame, reject string) handling {
	return handling{
		text: deadLetters + " Then reject a failed message, and replay it from there. Keep today's retries.",
		code: errorBranch(work, anyError, cmp.Or(reject, "<reject the message, without requeueing it>")+"\n"+nextMessage),
	}
}

func nakWithDelay(work facts.Frame, nak string) handling {
	return handling{
		text: "This needs a durable JetStream consumer with explicit acks and a MaxDeliver. " +
			"Watch its MAX_DELIVERIES advisories. Then hand a failed message back." + incurable + "ends its deliveries.",
		code: errorBranch(work, retryableError, nak+"\n"+nextMessage),
	}
}

func leavePending(work facts.Frame) handling {
	return handling{
		text: "Leave a failed entry pending. Redis does not deliver it again by itself: run XAUTOCLAIM periodically, " +
			"and move an entry to a dead-letter stream once XPENDING counts <limit> deliveries.",
		code: errorBranch(work, anyError, nextMessage),
	}
}

func handBack(work facts.Frame) handling {
	return handling{
		text: "Make sure that deliveries are limited, and end in a dead-letter queue. Then hand a failed message back." +
			incurable + "goes to that queue at once.",
		code: errorBranch(work, anyError, "<reject the message, or leave it unacknowledged>\n"+nextMessage),
	}
}

// errorBranch returns the call of work, followed by an if statement.
func errorBranch(work facts.Frame, test, body string) string {
	return assignError(work) + "\nif " + test + " {\n\t" + strings.ReplaceAll(body, "\n", "\n\t") + "\n}"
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
