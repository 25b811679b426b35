// Package earlyackfix repairs the findings of earlyack.
//
// It makes a dropped failure lead to another attempt. A function that acks the message hands it back
// instead, and one that answers a webhook answers 500. Any other returns the error, for which it may
// first get an error result. The same then applies to its callers, up to code or a library that retries.
package earlyackfix

import (
	"errors"
	"go/ast"
	"regexp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/rewrite"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// Fix returns the fix for f, which has the message handled again if its work fails. It repairs only
// findings of the category [category.OnFailure], and declines the others with a reason.
func Fix(p *edit.Package, f *finding.Finding, rules facts.Rules) []finding.Fix {
	switch {
	case f.Remedy != "":
		return fix.Decline("this needs a change to how the consumer works, and the automatic fix only adds the handling of an error")
	case f.Category == category.OutOfOrder:
		return fix.Decline("the fix does not change which goroutine handles a message")
	case f.Category == category.GivenUp:
		return fix.Decline("the queue needs a dead-letter exchange, " +
			"and the broker refuses to declare an existing queue with other arguments")
	case f.Category != category.OnFailure:
		return fix.Decline("the fix cannot show that the work is idempotent, which a later acknowledgement requires")
	}
	s := p.CallAt(f.Pos)
	if s == nil || s.Call == nil {
		return nil
	}
	how, err := facts.RetriesOf(s)
	if err != nil {
		return fix.Declined(err)
	}
	if !canFail(s) {
		return fix.Decline(s.CalleeName(s.Call) + " has no error as its last result")
	}
	if err := facts.MayRepeat(s, rules); err != nil {
		return fix.Declined(err)
	}
	r := &repair{change: s.Change(), rules: rules, how: how, visited: map[*ast.CallExpr]bool{}}
	if err := r.report(s); err != nil {
		return fix.Declined(err)
	}
	if r.change.IsEmpty() {
		return fix.Declined(unreported(s))
	}
	if err := facts.MayReturnError(s); err != nil {
		return fix.Declined(err)
	}
	return r.change.Unsafe("have the message handled again if "+s.CalleeName(s.Call)+" fails",
		"the handler changes nothing that `deliverylint effects` does not list", assumptions[how])
}

// assumptions says, for each kind of retries, what the user must check before accepting the fix.
var assumptions = map[facts.Retries]string{
	facts.BySender:       "the sender repeats a request that is answered with an error, for a limited time",
	facts.ByJobQueue:     "the job is enqueued with retries, and someone looks at the jobs that use them up",
	facts.ByBroker:       "someone replays the messages that reach the delivery limit",
	facts.OnlyDeadLetter: "the dead-letter exchange leads to another queue, whose messages someone replays",
}

// A repair collects the edits of one fix.
type repair struct {
	change *edit.Change
	rules  facts.Rules
	// how says who retries a message whose handler reports a failure.
	how facts.Retries
	// visited holds the calls that report has seen.
	visited map[*ast.CallExpr]bool
}

// report makes a failure of the call at s lead to another attempt. If the function of s cannot start
// that attempt itself, it must return the error, and report goes on with its callers.
func (r *repair) report(s *edit.Site) error {
	if r.visited[s.Call] {
		return nil
	}
	r.visited[s.Call] = true
	if rewrite.DropsError(s) {
		return r.reportDropped(s)
	}
	return r.reportHandled(s)
}

// reportDropped is report for a call whose error the code drops. It adds the missing exit.
func (r *repair) reportDropped(s *edit.Site) error {
	switch ack := ackAfter(s); {
	case ack != nil: // save(m); m.Ack()
		return r.skipAck(s, ack)
	case isInLoop(s):
		return errInLoop(s)
	case rewrite.Responder(s) != nil && isHandler(s): // save(m); w.WriteHeader(200)
		return r.answerFailure(s)
	}
	return r.returnError(s)
}

// reportHandled is report for a call whose error the code handles already. It leaves that code as it is,
// and checks that it leads to a retry.
func (r *repair) reportHandled(s *edit.Site) error {
	switch ack := ackAfter(s); {
	case endsAbruptly(s):
		return errors.New("after an error of " + s.CalleeName(s.Call) +
			", the code may end the program or skip a cleanup")
	case facts.HandsBack(s, r.how): // if err != nil { m.Nak(); return }
		return nil
	case ack != nil: // the function settles the message, but is not shown to hand it back
		return unreported(s)
	case isInLoop(s):
		return errInLoop(s)
	case facts.PassesOn(s): // if err != nil { return err }
		return r.reportToCallers(s)
	}
	return unreported(s)
}

func isInLoop(s *edit.Site) bool { return s.Innermost() != s.Function() }

func errInLoop(s *edit.Site) error {
	return errors.New(s.CalleeName(s.Call) + " is in a loop, whose other iterations a failure would skip")
}

// unreported declines the fix because the existing error handling of s is not shown to lead to a retry.
func unreported(s *edit.Site) error {
	return errors.New("the code has its own reaction to an error of " + s.CalleeName(s.Call) +
		", which is not shown to lead to a limited retry")
}

// endsAbruptly reports whether the error branch of s exits, or keeps a lock or a transaction. The branch
// may never have run, since the callee has dropped its errors so far.
func endsAbruptly(s *edit.Site) bool {
	h := facts.WideHandling(s)
	if h == nil || h.OnError == nil {
		return false
	}
	exits := func(call *ast.CallExpr) bool { return facts.NeverReturns(s.Package, call) }
	skipsCleanup := slices.ContainsFunc(s.Behind(), edit.IsCleanup) &&
		!slices.ContainsFunc(h.OnError.List, edit.IsCleanup)
	endsTx := func(step facts.Step) bool { return step.Effects.Any(facts.Transacts) }
	tx := facts.OpenTx(s)
	keepsTx := tx != nil && tx.Begin != nil && !slices.ContainsFunc(facts.AfterFailure(s).Steps, endsTx)
	return edit.Contains(h.OnError, exits) || skipsCleanup || keepsTx
}

// reportToCallers is like report for an error that the function of s returns.
func (r *repair) reportToCallers(s *edit.Site) error {
	notRetried := errors.New("an error returned after " + s.CalleeName(s.Call) +
		" would not have the message delivered again")
	callers, _ := facts.HandlerCalls(s)
	errorStartsRetry := r.how == facts.ByJobQueue || r.how == facts.BySender // a broker needs a nack instead
	if len(callers) == 0 && !errorStartsRetry {
		return notRetried
	}
	for _, caller := range callers {
		switch {
		case caller.Call == nil:
			return notRetried
		case edit.Encloses(caller.Call, s.Call) && !canFail(caller): // g.Go(func() error { ... })
			return notRetried
		}
		if err := r.report(caller); err != nil {
			return err
		}
	}
	return nil
}

// failWith makes the code leave after each failure of s that is worth a retry; see [rewrite.FailWith].
// exit returns the statements that leave, given the expression for the error.
func (r *repair) failWith(s *edit.Site, exit func(err string) string) (replaced ast.Stmt, err error) {
	if isIntended(s) {
		return nil, errors.New("a comment suggests that the error is ignored on purpose")
	}
	failure := rewrite.Failure{Exit: exit}
	// A callee without an error result gets one from this fix, which has checked the calls inside it already.
	if canFail(s) {
		if err := facts.MayRepeat(s, r.rules); err != nil {
			return nil, err
		}
		if failure.Except, err = facts.ExpectedErrors(s); err != nil {
			return nil, err
		}
	}
	return rewrite.FailWith(r.change.In(s.File), s, failure)
}

// successStatus matches the mention of an HTTP success in a comment, such as "200" or "2xx".
var successStatus = regexp.MustCompile(`\b2(0\d|xx)\b`)

// isIntended reports whether a comment says that the error of s is ignored on purpose. The comment must be
// at the call or its error check, or else further down in the function and mention a 2xx status:
//
//	// Always answer 200, so that the sender does not retry.
func isIntended(s *edit.Site) bool {
	own := edit.SpanOf(facts.WideHandling(s).Stmts())
	first, last := s.Fset.Position(own.Pos()).Line, s.Fset.Position(own.End()).Line
	opposesRetry := func(text string) bool {
		return heuristic.IgnoredErrorComment.Matches(text) || heuristic.RetryComment.Matches(text)
	}
	return slices.ContainsFunc(s.Syntax.Comments, func(group *ast.CommentGroup) bool {
		switch text, line := group.Text(), s.Fset.Position(group.End()).Line; {
		case strings.HasPrefix(text, "TODO"), strings.HasPrefix(text, "FIXME"): // the author wants it changed
			return false
		case line < first-1, !edit.Encloses(s.Body(), group): // the comment is about other code
			return false
		case line <= last:
			return opposesRetry(text)
		default:
			return opposesRetry(text) && successStatus.MatchString(text)
		}
	})
}

// isHandler reports whether a library calls the function of s with the message.
func isHandler(s *edit.Site) bool {
	callers, exclusive := facts.HandlerCalls(s)
	return exclusive && len(callers) == 0
}

// canFail reports whether the call at s returns an error, either as its last result or inside a *gorm.DB.
func canFail(s *edit.Site) bool {
	return edit.EndsInError(s.ResultsOf(s.Call)) || facts.IsGormResult(s)
}
