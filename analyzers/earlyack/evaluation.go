package earlyack

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
)

// settle evaluates the failure o of the last call of path, which aborts the open transaction if aborts is set.
// setup, if not empty, leads to the first function of path from one that gives the consumer its options.
func (c *checker) settle(setup, path []ir.Call, o outcome.Outcome, aborts bool) (s settlement) {
	outOfReach := settlement{acked: outcome.Unknown, lost: outcome.Unknown, isOutOfReach: true}
	handler := c.innermostHandler(path)
	if c.p.IR.Limits.Exceeds(limit.OutcomeHandlerSteps, c.steps[handler], handler.Func.Symbol) {
		return outOfReach
	}
	d := delivery{rule: c.rule, root: path[0].Func, path: path, attempts: c.endlessAttempts(path)}
	d.handler, _ = c.p.Handlers.HandlerFor(d.root.Symbol)
	result := c.p.Outcomes.Ask(outcome.Question{Path: slices.Concat(setup, path), Outcome: o, Aborts: aborts, Part: c.answerPart(d.root), Watch: d.watch})
	acked := func(unless outcome.Marks) (outcome.Answer, outcome.Ending) {
		certain, end := result.Ends(func(e outcome.Ending) bool { return e.Marks&unless == 0 && d.acks(e) == ir.Yes })
		possible, _ := result.Ends(func(e outcome.Ending) bool { return e.Marks&unless == 0 && d.acks(e) == ir.Unknown })
		return max(certain, min(possible, outcome.Unknown)), end
	}
	if c.steps[handler] += result.Steps(); result.IsOutOfReach() {
		return outOfReach
	}
	if d.abandonsBatch(result) {
		return settlement{acked: outcome.Always, lost: outcome.Always, unanswered: true, abandonsBatch: true}
	}
	d.answersAsUsual = d.root.Exchange.Result != ir.NoResult && c.p.Handlers.RespondsToWebhook(d.root) && !result.IsVisible()
	s.isHeard = result.HearsRejection()
	s.mayDependOnError = !result.IsComplete() || result.IsExamined()
	s.rejected = slices.ContainsFunc(result.Endings(), func(e outcome.Ending) bool { return e.Marks&givenBack != 0 })
	s.requeued = slices.ContainsFunc(result.Endings(), func(e outcome.Ending) bool { return e.Marks&refused != 0 })
	s.alwaysGivesUp = result.IsComplete() && len(result.Endings()) > 0 && !slices.ContainsFunc(result.Endings(), mayRetry)
	var loss outcome.Ending
	if s.lost, loss = acked(copied); loss.How == outcome.Stops {
		s.at = loss.At.Path()
	}
	s.byLaterMessage = d.endsWithoutAck(loss)
	mayLose := func(e outcome.Ending) bool { return e.Marks&copied == 0 && d.acks(e) != ir.No }
	if s.lost == outcome.Never && (d.mayBeResumed(result) || d.mayOmitFailures(result) || result.MayEndOtherwise(mayLose)) {
		s.lost = outcome.Unknown
	}
	if s.acked, _ = acked(0); s.acked == outcome.Never {
		return s
	}
	for _, e := range result.Endings() {
		s.answered = s.answered || e.Marks&(copied|repaired) != 0
		s.unanswered = s.unanswered || e.Marks&diverted == 0 && d.acks(e) != ir.No
	}
	readsOn := loss.How == outcome.Stops && receivesMessage(loss.At.Node)
	stalls := readsOn && result.AssignsOutside() && c.stopsCommitting(path) // no later commit covers the message
	if d.callerReadsOn() && c.p.Summary.Reach(d.root.Symbol).Has(ir.Receives) && loss.How == outcome.Returns {
		stalls = result.AssignsOutside() // the next call may see that
	}
	isCertain := s.lost == outcome.Always && loss.IsUnconditional()
	s.kept = stalls || slices.ContainsFunc(result.Endings(), func(e outcome.Ending) bool { return d.keepsMessage(result, e, isCertain) })
	return s
}

// innermostHandler returns the last call of path that a handler makes, or else the first.
func (c *checker) innermostHandler(path []ir.Call) ir.Call {
	for _, at := range slices.Backward(path) {
		if c.p.IsHandler(at.Func) {
			return at
		}
	}
	return path[0]
}

// mayRetry reports whether the message may get another attempt after the path that ends in e.
func mayRetry(e outcome.Ending) bool {
	givesUp := e.Marks&givenBack != 0 || e.Marks&failedForGood != 0 && e.Err != ir.No
	return !givesUp || e.Marks&(refused|diverted) != 0
}

// keepsMessage reports whether the failure causes a redelivery on the path that ends in e. isCertain
// reports whether another path loses the message without having made any choice.
func (d delivery) keepsMessage(result *outcome.Result, e outcome.Ending, isCertain bool) bool {
	isOutOfMessages := e.How == outcome.Returns && e.HasMovedOn && d.root.Any(receivesMessage)
	switch {
	case e.Marks&checkpointed != 0 && e.How != outcome.Stops && !e.HasMovedOn: // it commits the earlier messages, and ends
		return true
	case d.acks(e) != ir.No, e.Marks&givenBack != 0: // the broker may forget it
		return false
	case isCertain: // only the size of a batch tells the paths apart, as in failed == len(items)
		return false
	case isOutOfMessages && e.Marks == 0: // the end of the loop says nothing about the message that failed
		return false
	}
	return result.IsReaction(e)
}

// stopsCommitting reports whether a failure of the last call of path also prevents the commit of the
// next message:
//
//	if save(m) != nil { c.stalled = true }; if !c.stalled { commit(m) }
func (c *checker) stopsCommitting(path []ir.Call) bool {
	commits := func(o outcome.Outcome) outcome.Answer {
		watch := func(e outcome.Event, _ outcome.Marks) (outcome.Marks, bool) { return 0, e.Does(catalog.Ack) }
		after := c.p.Outcomes.Ask(outcome.Question{Path: path, Outcome: o, Watch: watch})
		answer, _ := after.Ends(func(e outcome.Ending) bool { return e.How == outcome.Stops })
		return answer
	}
	return commits(outcome.Fails) == outcome.Never && commits(outcome.Succeeds) == outcome.Always
}
