package earlyack

import (
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/crash"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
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

// isAckedAt reports whether the code picks out the given end of a context, and acknowledges the message.
// A library may disregard what a handler returns during a shutdown, so that takes a call.
func (s step) isAckedAt(end outcome.ErrorKind) bool {
	after := s.messages.AtContextEnd(s.failure.Path, end)
	return after.IsShown && after.IsSingledOut && (end == outcome.Timeout || len(after.At) > 0)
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
