package facts

import (
	"errors"
	"iter"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/settle"
)

// This file checks that a message is retried if a call that a fix adds, such as Begin, fails.
//
// The error of such a call comes straight from the driver. Code that retries only the errors which it has
// wrapped itself would therefore lose the message:
//
//	if errors.Is(err, errTemporary) { m.Nak() } else { m.Ack() }
//
// The added call does not exist yet, so the evaluator lets an existing call fail with an outage, which is
// a plain error of a driver. [MayAddErrors] uses the call of the edited function, and [MayFailLike] the call
// whose error branch the fix copies. answers.go tells what each path then answers the sender.

// MayAddErrors returns an error unless the function of s may return the errors of added calls.
func MayAddErrors(s *edit.Site) error {
	if err := MayReturnError(s); err != nil {
		return err
	}
	return MayRetryErrors(s)
}

// MayRetryErrors is the part of [MayAddErrors] that concerns messages, whose senders must retry those errors.
func MayRetryErrors(s *edit.Site) error {
	if !edit.EndsInError(s.Results()) { // no error reaches the callers
		return nil
	}
	p := Of(s.Package)
	chains, err := p.redeliveredChains(s)
	if err != nil {
		return err
	}
	for _, chain := range chains {
		callers := chain.Path[:len(chain.Path)-1]
		if len(callers) == 0 { // the function is the handler itself
			continue
		}
		if err := p.checkRetried(&chain.Handler, callers); err != nil {
			return err
		}
	}
	return nil
}

// MayFailLike returns an error unless added calls may share the error handling of the call at s.
func MayFailLike(s *edit.Site) error {
	p := Of(s.Package)
	chains, err := p.redeliveredChains(s)
	if err != nil {
		return err
	}
	for _, chain := range chains {
		if err := p.checkRetried(&chain.Handler, chain.Path); err != nil {
			return err
		}
	}
	return nil
}

// MayReturnError returns an error if the function of s, or a caller, may answer an outage with a 4xx status.
// It covers all HTTP endpoints, not only those that are known to handle messages.
func MayReturnError(s *edit.Site) error {
	p := Of(s.Package)
	for c := range p.receiversOfError(s) {
		if p.mayBlameSender(c) {
			return errors.New("the fix cannot show that a failure of " + describeCall(c) + " gets a 5xx status, which makes the sender retry")
		}
	}
	return nil
}

// MayBlameSender reports whether the function of s itself may answer an outage at s with a 4xx status.
func MayBlameSender(s *edit.Site) bool {
	return slices.ContainsFunc(operationOf(s), Of(s.Package).mayBlameSender)
}

// RejectsAfter reports whether the function of s may reject its message for good after an outage at s.
func RejectsAfter(s *edit.Site) bool {
	return slices.ContainsFunc(operationOf(s), func(c ir.Call) bool {
		return Of(s.Package).ownAnswers(c)&(discarded|blamed) != 0
	})
}

// CallerExaminesError reports whether the function of s, or a caller that gets its error, may act on the kind of an error from s.
func CallerExaminesError(s *edit.Site) bool {
	p := Of(s.Package)
	for c := range p.receiversOfError(s) {
		if c.Node.ErrResult && memo.Get(&p.reactions, [2]ir.Call{c}, p.reactionsTo).isExamined {
			return true
		}
	}
	return false
}

// receiversOfError yields the call of s, and the calls above it that may get an error from its function.
func (p *Program) receiversOfError(s *edit.Site) iter.Seq[ir.Call] {
	callers := func(c ir.Call) []ir.Call {
		if c.Func.ErrResult < 0 {
			return nil
		}
		return p.errorReceivers(c.Func)
	}
	return cfg.Reachable(callers, operationOf(s)...)
}

// mayBlameSender reports whether the function of c may answer an outage at c with a 4xx status.
func (p *Program) mayBlameSender(c ir.Call) bool {
	given := p.ownAnswers(c)
	if given&blamed != 0 {
		return true
	}
	return given&unknownAnswer != 0 && classify.CanRespond(c.Func)
}

// ownAnswers returns the answers that the function of c gives because of an outage at that call.
func (p *Program) ownAnswers(c ir.Call) outcome.Marks {
	return memo.Get(&p.answers, c, func(c ir.Call) (all outcome.Marks) {
		after := p.untilAnswer([]ir.Call{c}, outcome.Outage)
		if !after.IsComplete() {
			return unknownAnswer
		}
		for _, end := range after.Endings() {
			if after.IsReaction(end) {
				all |= end.Marks & anyAnswer
			}
		}
		return all
	})
}

// forwarded marks a path on which the failure has caused a publish of the message, as to a dead-letter topic.
const forwarded = firstFreeMark

// untilAnswer follows a failure of the last call of path until the sender is answered.
func (p *Program) untilAnswer(path []ir.Call, kind outcome.ErrorKind) *outcome.Result {
	watch := func(e outcome.Event, marks outcome.Marks) (_ outcome.Marks, stop bool) {
		switch answer := p.answerOf(e); {
		case answer != 0, settle.TakesMessage(e):
			marks = withAnswer(marks, answer, e.Node)
			return marks, isAnswered(marks) || settle.TakesMessage(e)
		case e.Func == path[0].Func && yieldsClientError(e):
			return marks | blamed, true
		case e.Does(catalog.Publish) && e.IsNew() && !e.LacksOwnItem():
			return marks | forwarded, false
		}
		return marks, false
	}
	part := p.messages().AnswerPart(path[0].Func)
	return p.prog.Outcomes.Ask(outcome.Question{Path: path, Outcome: outcome.Fails, Error: kind, Part: part, Watch: watch})
}

// yieldsClientError reports whether e leaves a 4xx status for a framework to send:
//
//	return http.StatusConflict, err
func yieldsClientError(e outcome.Event) bool {
	return e.Node.Kind == ir.NodeReturn && settle.AnswerOfStatus(e) == settle.Blame
}

// checkRetried returns nil if an outage at the last call of path cannot lose a message of the handler h:
// the message is either retried, or kept for a replay.
func (p *Program) checkRetried(h *handlers.Handler, path []ir.Call) error {
	subject := describeCall(lastInSource(path))
	after := p.untilAnswer(path, outcome.Outage)
	if !after.IsComplete() {
		return errors.New("not all that follows a failure of " + subject + " could be evaluated, " +
			"so one of the added statements may not be retried")
	}
	notShown := errors.New("the fix cannot show that the message comes again if " + subject + " or an added statement fails")

	isRetried := func(end outcome.Ending) bool { return p.finalAnswer(h, path, end) == retried }
	mayBeRetried := func(end outcome.Ending) bool { return p.finalAnswer(h, path, end)&(retried|unknownAnswer) != 0 }
	isInDoubt := func(end outcome.Ending) bool {
		return !isRetried(end) && (end.IsDoubtful() || p.finalAnswer(h, path, end) == unknownAnswer)
	}
	switch ends := after.Endings(); {
	case slices.ContainsFunc(ends, isInDoubt): // a path may give up because of the kind of error
		return notShown
	case slices.ContainsFunc(ends, isRetried): // other paths give up for reasons such as the number of attempts
		return nil
	case after.Repeats() && !after.TakesNextItem(): // the code has a retry loop of its own
		return nil
	case slices.ContainsFunc(p.untilAnswer(path, outcome.AnyError).Endings(), mayBeRetried):
		return errors.New("the code retries only certain errors of " + subject +
			", and would give up after a failure of the added statements")
	case allHaveMark(ends, forwarded): // the code itself keeps the message for a replay
		return nil
	case catalog.ExchangeBrokers.Has(h.Broker) && allHaveMark(ends, forwarded|discarded):
		return p.checkDeadLettered(path[0].Func, subject)
	}
	return notShown
}

// allHaveMark reports whether there are paths, and each has one of the marks.
func allHaveMark(ends []outcome.Ending, marks outcome.Marks) bool {
	lacksMark := func(end outcome.Ending) bool { return end.Marks&marks == 0 }
	return len(ends) > 0 && !slices.ContainsFunc(ends, lacksMark)
}

// checkDeadLettered returns nil if the queue of a handler is shown to keep the messages that it
// rejects. subject describes the call whose failure leads to the rejection.
func (p *Program) checkDeadLettered(handler *ir.Func, subject string) error {
	switch why := p.prog.Recovery.KeepsRejected(handler); {
	case why.IsSafe():
		return nil
	case why.IsValid():
		return errors.New("a failure of " + subject + " rejects the message, and no binding of its dead-letter exchange " +
			"is known to take it, so one of the added statements could lose it")
	}
	return errors.New("a failure of " + subject + " rejects the message, and no dead-letter exchange was found " +
		"for its queue, so one of the added statements could lose it")
}

// lastInSource returns the last call of path that is not in a synthetic wrapper.
func lastInSource(path []ir.Call) ir.Call {
	for _, c := range slices.Backward(path) {
		if c.Node.Pos.Line > 0 {
			return c
		}
	}
	return path[0]
}

// describeCall names c and its position in a message to the user.
func describeCall(c ir.Call) string { return Forgiver{c.Node.Text, c.Node.Pos.Start()}.String() }
