package earlyack

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
)

// This file computes a [settlement] by evaluating a handler under the assumption that one call fails.
//
// Package outcome follows each path after the failure. [delivery.watch] sets marks on the path for what
// happens to the message, such as refused for a requeue or copied for a dead letter; delivery.go defines
// them. Each path yields an ending with its marks, and the functions here sum up those endings.

// A scenario is a failure to evaluate.
type scenario struct {
	// path leads from the function that handles the message to the call that fails.
	path []ir.Call
	// setup, if not empty, leads to the start of path from a function that gives the consumer its options.
	setup []ir.Call
	// outcome is the way in which the call fails.
	outcome outcome.Outcome
	// abortsTx reports whether the failure also makes the commit of the open transaction fail.
	abortsTx bool
}

// settle returns what becomes of the message in the given scenario. All scenarios below one call of
// a handler share a budget of steps.
func (c *checker) settle(sc scenario) settlement {
	outOfReach := settlement{acked: outcome.Unknown, lost: outcome.Unknown, isOutOfReach: true}
	handler := c.innermostHandler(sc.path)
	if c.p.IR.Limits.Exceeds(limit.OutcomeHandlerSteps, c.steps[handler], handler.Func.Symbol) {
		return outOfReach
	}
	d := delivery{rule: c.rule, root: sc.path[0].Func, path: sc.path, attempts: c.endlessAttempts(sc.path)}
	d.handler, _ = c.p.Handlers.HandlerFor(d.root.Symbol)
	result := c.p.Outcomes.Ask(outcome.Question{
		Path:    slices.Concat(sc.setup, sc.path),
		Outcome: sc.outcome,
		Aborts:  sc.abortsTx,
		Part:    c.answerPart(d.root),
		Watch:   d.watch,
	})
	c.steps[handler] += result.Steps()
	if result.IsOutOfReach() {
		return outOfReach
	}
	if d.abandonsBatch(result) {
		return settlement{acked: outcome.Always, lost: outcome.Always, acksRegardless: true, abandonsBatch: true}
	}
	returnsResponse := d.root.Exchange.Result != ir.NoResult && c.p.Handlers.RespondsToWebhook(d.root)
	d.answersAsUsual = returnsResponse && !result.IsVisible()
	return c.sumUp(d, result)
}

// sumUp combines the endings of result into a settlement.
func (c *checker) sumUp(d delivery, result *outcome.Result) settlement {
	endings := result.Endings()
	anyMarked := func(marks outcome.Marks) bool {
		return slices.ContainsFunc(endings, func(e outcome.Ending) bool { return e.Marks&marks != 0 })
	}
	s := settlement{
		hearsRefusal:     result.HearsRejection(),
		mayDependOnError: !result.IsComplete() || result.IsExamined(),
		rejected:         anyMarked(givenBack),
		requeued:         anyMarked(refused),
		alwaysGivesUp:    result.IsComplete() && len(endings) > 0 && !slices.ContainsFunc(endings, mayRetry),
	}

	var loss outcome.Ending
	s.lost, loss = d.acksWithout(result, copied)
	if loss.How == outcome.Stops {
		s.at = loss.At.Path()
	}
	s.byLaterMessage = d.endsWithoutAck(loss)
	if s.lost == outcome.Never && d.mayLoseOtherwise(result) {
		s.lost = outcome.Unknown
	}

	s.acked, _ = d.acksWithout(result, 0)
	if s.acked == outcome.Never {
		return s
	}

	// The message may be acknowledged. Look for signs that the code still deals with the failure.
	s.hasFallback = anyMarked(copied | repaired)
	s.acksRegardless = slices.ContainsFunc(endings, func(e outcome.Ending) bool {
		return e.Marks&diverted == 0 && d.acks(e) != ir.No
	})
	isLossCertain := s.lost == outcome.Always && loss.IsUnconditional()
	s.kept = c.mayStall(d, result, loss) || slices.ContainsFunc(endings, func(e outcome.Ending) bool {
		if endsAtCheckpoint(e) {
			return true
		}
		// Beside a certain loss, other paths differ only in the size of a batch, as in failed == len(items).
		return d.leavesUnacked(e) && !isLossCertain && result.IsReaction(e)
	})
	return s
}

// acksWithout returns whether a path that has none of the given marks acknowledges the message.
// If some are known to, it also returns the ending of the most certain one.
func (d delivery) acksWithout(result *outcome.Result, marks outcome.Marks) (acked outcome.Answer, end outcome.Ending) {
	certain, end := result.Ends(func(e outcome.Ending) bool { return e.Marks&marks == 0 && d.acks(e) == ir.Yes })
	possible, _ := result.Ends(func(e outcome.Ending) bool { return e.Marks&marks == 0 && d.acks(e) == ir.Unknown })
	return max(certain, min(possible, outcome.Unknown)), end // a possible ack counts as unknown at most
}

// mayLoseOtherwise reports whether a message may be lost in a way that the endings of result do not show.
func (d delivery) mayLoseOtherwise(result *outcome.Result) bool {
	mayLose := func(e outcome.Ending) bool { return e.Marks&copied == 0 && d.acks(e) != ir.No }
	return d.mayBeResumed(result) || // a caller restarts the consumer, which reads on
		d.mayOmitFailures(result) || // other messages of the batch are neither handled nor listed
		result.MayEndOtherwise(mayLose) // the call fails at another time, such as during a shutdown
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
	returnsFinalError := e.Marks&failedForGood != 0 && e.Err != ir.No
	givesUp := e.Marks&givenBack != 0 || returnsFinalError
	return !givesUp || e.Marks&(refused|diverted) != 0
}

// endsAtCheckpoint reports whether the path commits only the messages before the failed one, and then ends:
//
//	if err != nil { r.CommitMessages(ctx, done...); return err }
func endsAtCheckpoint(e outcome.Ending) bool {
	return e.Marks&checkpointed != 0 && e.How != outcome.Stops && !e.HasMovedOn
}

// leavesUnacked reports whether the path that ends in e leaves the message with the broker for a redelivery.
func (d delivery) leavesUnacked(e outcome.Ending) bool {
	isOutOfMessages := e.How == outcome.Returns && e.HasMovedOn && d.root.Any(receivesMessage)
	switch {
	case d.acks(e) != ir.No, e.Marks&givenBack != 0: // the broker may forget it
		return false
	case isOutOfMessages && e.Marks == 0: // the end of the loop says nothing about the message that failed
		return false
	}
	return true
}

// mayStall reports whether the failure may set a variable that stops later commits. The path that ends in
// loss then goes on to the next message, but no commit covers the one that failed.
func (c *checker) mayStall(d delivery, result *outcome.Result, loss outcome.Ending) bool {
	switch loss.How {
	case outcome.Stops:
		return receivesMessage(loss.At.Node) && result.AssignsOutside() && c.stopsCommitting(d.path)
	case outcome.Returns: // the next call of the handler may test the variable
		return d.callerReadsOn() && c.p.Summary.Reach(d.root.Symbol).Has(ir.Receives) && result.AssignsOutside()
	}
	return false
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
