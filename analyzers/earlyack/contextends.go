package earlyack

import (
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/crash"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/settle"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/query/settlement"
)

// This file finds the handlers that retry a failure, unless it is a timeout or a shutdown:
//
//	if errors.Is(err, context.Canceled) { m.Ack(); return }
//	if err != nil { m.Nak(); return }

// reportContextEnds reports the main writes after whose timeout or cancellation the message is acknowledged.
func (c *checker) reportContextEnds() {
	for f := range crash.Each(c.redeliverable(), func(f *ir.Func) string { return f.Symbol }) {
		for _, w := range c.subjectsOf(f) {
			s := step{checker: c, Call: w.Path[0], path: w.Path[:1], failure: w, write: w}
			if !s.mayLoseWrite() {
				continue
			}
			if i := slices.IndexFunc(settlement.ContextEnds[:], s.isAckedAt); i >= 0 && !sideStep(s).IsValid() {
				c.judged[s.Node] = true
				s.report(fmt.Sprintf("%s may be cut short by %s, and the message is then acked: this write is lost",
					check.CallName(s.Node), settlement.NameOf(settlement.ContextEnds[i])))
			}
		}
	}
}

// mayLoseWrite reports whether s, a call of a handler, makes a write for its message that nothing has judged yet.
func (s step) mayLoseWrite() bool {
	isAssessedAlone := func(at ir.Call) bool { return s.followsFailedWork(at) || s.runsDetached(at) }
	switch path := s.failure.Path; {
	case !isWrite(s.failure), settlement.IsOnlyQueued(s.failure), !s.p.IR.Own[s.Func.Package], s.isAckedFirst():
		return false
	case slices.ContainsFunc(path, func(at ir.Call) bool { return s.isJudged(at, s.failure) }):
		return false
	case slices.ContainsFunc(path[1:], func(at ir.Call) bool { return s.p.IsHandler(at.Func) }):
		return false
	default:
		return !slices.ContainsFunc(path, isAssessedAlone) && s.concernsMessage(s.Call)
	}
}

// isAckedAt reports whether the code picks out the given end of a context, and only acknowledges the message.
//
// A timeout counts only if the handler sets it with context.WithTimeout. A shutdown counts only if the call gets
// its context from outside the handler, without context.WithCancel. Otherwise the site is unknown.
func (s step) isAckedAt(end outcome.ErrorKind) bool {
	switch after := s.messages.AtContextEnd(s.failure.Path, end); {
	case !after.IsShown, !after.IsSingledOut:
		return false
	case end == outcome.Shutdown && len(after.At) == 0: // a library may disregard what a handler returns by then
		return false
	case end == outcome.Shutdown && slices.ContainsFunc(s.failure.Path, mayCancel): // a user may have cancelled the job
		return false
	case end == outcome.Timeout && s.repeatsWrite(): // the timeout may be the budget of a purge
		return false
	}
	return !s.reactsTo(end) // it may tell its caller, or keep the message in a file
}

// mayCancel reports whether the function of a call derives a context whose only use is to be cancelled.
func mayCancel(at ir.Call) bool {
	return at.Func.Any(func(n *ir.Node) bool { return catalog.CancelableContexts.Has(n.Static) })
}

// repeatsWrite reports whether a loop makes the write again after its success, with the same operands.
func (s step) repeatsWrite() bool {
	watch := func(e outcome.Event, _ outcome.Marks) (_ outcome.Marks, stop bool) { return 0, settle.TakesMessage(e) }
	after := s.p.Outcomes.Ask(outcome.Question{Path: s.failure.Path, Outcome: outcome.Succeeds, Watch: watch})
	return after.StaysAtFirstItem()
}

// reactsTo reports whether the given end of a context causes a call, or changes its operands, other than
// one that logs or acknowledges.
func (s step) reactsTo(end outcome.ErrorKind) bool {
	const reacted outcome.Marks = 1
	watch := func(e outcome.Event, _ outcome.Marks) (_ outcome.Marks, stop bool) {
		switch {
		case settle.TakesMessage(e), e.ForOtherItem:
			return 0, true
		case !e.Node.IsCall(), e.Node.IsBuiltin(), e.IsPure(), settle.AnswerOf(e) == settle.Accept, !e.IsReaction():
			return 0, false
		}
		return reacted, true
	}
	after := s.p.Outcomes.Ask(outcome.Question{Path: s.messages.FromSettler(s.failure.Path), Outcome: outcome.Fails, Error: end, Watch: watch})
	return slices.ContainsFunc(after.Endings(), func(e outcome.Ending) bool { return e.Marks == reacted })
}

// unprovenContextEnd returns a reason if a timeout or a shutdown in the last call of w loses the message,
// although its other failures do not.
func (c *checker) unprovenContextEnd(w paths.Witness) verdict.Reason {
	if onlyPreparesWork(w) {
		return verdict.Reason{}
	}
	for _, end := range settlement.ContextEnds {
		detail, pos := settlement.NameOf(end)+" in "+w.Node().Text+" is not retried", w.Node().Pos.Start()
		switch c.messages.AtContextEnd(w.Path, end).Fate {
		case settlement.Discarded:
			return verdict.Rejected.With(detail).At(pos)
		case settlement.Acknowledged:
			return verdict.ErrorUnfollowed.With(w.Node().Text).At(pos)
		}
	}
	return verdict.Reason{}
}
