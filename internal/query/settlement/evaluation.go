package settlement

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/model"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/settle"
)

// This file computes a [Settlement] by evaluating a handler under the assumption that one call fails.
//
// Package outcome follows each path after the failure. [delivery.watch] sets marks on the path for what
// happens to the message, such as [settle.Refused] for a requeue or copied for a dead letter.
// Each path yields an ending with its marks, and the functions here sum up those endings.

// A Scenario is a failure to evaluate.
type Scenario struct {
	// Path leads from the function that handles the message to the call that fails.
	Path []ir.Call
	// Setup, if not empty, leads to the start of Path from a function that gives the consumer its options.
	Setup []ir.Call
	// Outcome is the way in which the call fails.
	Outcome outcome.Outcome
	// Error narrows the outcome Fails.
	Error outcome.ErrorKind
	// AbortsTx reports whether the failure also makes the commit of the open transaction fail.
	AbortsTx bool
}

// Evaluate returns what becomes of the message in the given scenario. All scenarios below one call of
// a handler share a budget of steps.
func (c *Evaluator) Evaluate(sc Scenario) Settlement {
	handler := c.innermostHandler(sc.Path)
	if c.p.IR.Limits.Exceeds(limit.OutcomeHandlerSteps, c.steps[handler], handler.Func.Symbol) {
		return outOfReach()
	}
	key := scenarioKey{PathKey(sc.Path), PathKey(sc.Setup), sc.Outcome, sc.Error, sc.AbortsTx}
	known := memo.Get(&model.Shared[evaluations](c.p).byScenario, key, func(scenarioKey) evaluation {
		s, steps := c.evaluate(sc)
		s.At, s.copies = slices.Clip(s.At), slices.Clip(s.copies) // rules run concurrently
		return evaluation{s, steps}
	})
	c.steps[handler] += known.steps // also if another rule has taken them, or the budget would depend on their order
	return known.Settlement
}

// evaluations holds the results that the evaluators of a program share.
type evaluations struct {
	byScenario memo.Map[scenarioKey, evaluation]
}

// A scenarioKey identifies a [Scenario].
type scenarioKey struct {
	path, setup string // see PathKey
	outcome     outcome.Outcome
	err         outcome.ErrorKind
	abortsTx    bool
}

type evaluation struct {
	Settlement
	steps int
}

func outOfReach() Settlement {
	return Settlement{Acked: outcome.Unknown, Lost: outcome.Unknown, IsOutOfReach: true}
}

// evaluate computes the settlement for sc, and counts the steps that it takes.
func (c *Evaluator) evaluate(sc Scenario) (_ Settlement, steps int) {
	d := delivery{Evaluator: c, root: sc.Path[0].Func, path: sc.Path, attempts: c.endlessAttempts(sc.Path), copies: new([][]ir.Call)}
	d.undone = sc.Path[len(sc.Path)-c.undoneCalls(sc):]
	d.handler, _ = c.p.Handlers.HandlerFor(d.root.Symbol)
	result := c.p.Outcomes.Ask(outcome.Question{
		Path:    slices.Concat(sc.Setup, sc.Path),
		Outcome: sc.Outcome,
		Error:   sc.Error,
		Aborts:  sc.AbortsTx,
		Undone:  len(d.undone),
		Part:    c.AnswerPart(d.root),
		Watch:   d.watch,
	})
	steps = result.Steps()
	if result.IsOutOfReach() {
		return outOfReach(), steps
	}
	if d.abandonsBatch(result) {
		return Settlement{Acked: outcome.Always, Lost: outcome.Always, AcksRegardless: true, AbandonsBatch: true}, steps
	}
	returnsResponse := d.root.Exchange.Result != ir.NoResult && c.p.Handlers.RespondsToWebhook(d.root)
	d.answersAsUsual = returnsResponse && !result.IsVisible()
	return c.sumUp(d, result), steps
}

// sumUp combines the endings of result into a settlement.
func (c *Evaluator) sumUp(d delivery, result *outcome.Result) Settlement {
	endings := result.Endings()
	anyMarked := func(marks outcome.Marks) bool {
		return slices.ContainsFunc(endings, func(e outcome.Ending) bool { return e.Marks&marks != 0 })
	}
	s := Settlement{
		HearsRefusal:      result.HearsRejection(),
		mayDependOnError:  !result.IsComplete() || result.IsExamined(),
		mayTellContextEnd: result.MayTellContextEnd(),
		endsContext:       result.EndsContext(),
		isExamined:        result.IsComplete() && result.IsExamined(),
		Rejected:          anyMarked(settle.GivenBack),
		Requeued:          slices.ContainsFunc(endings, func(e outcome.Ending) bool { return settle.AsksAgain(e.Marks) }),
		AsksAgain:         slices.ContainsFunc(endings, d.asksAgain),
		givesUp:           result.IsComplete() && len(endings) > 0 && !slices.ContainsFunc(endings, mayRetry),
	}
	s.readsAgain = s.endsContext && result.Reacts(func(c ir.Call) bool {
		return c.Node.HasEffect(func(e *ir.Effect) bool { return e.Kind == catalog.Read })
	})
	s.AlwaysGivesUp = s.givesUp && !anyMarked(diverted)
	s.discardsSome = anyMarked(settle.ByError) || !s.givesUp && slices.ContainsFunc(endings, func(e outcome.Ending) bool {
		return e.Marks&settle.GivenBack != 0 && e.IsDoubtful()
	})
	endsWithoutCopy := func(e outcome.Ending) bool { return e.Marks&resent == 0 && (d.acks(e) != ir.No || !mayRetry(e)) }
	if !slices.ContainsFunc(endings, endsWithoutCopy) {
		s.copies = *d.copies
	}

	var loss outcome.Ending
	s.Lost, loss = d.acksWithout(result, copied)
	if loss.How == outcome.Stops {
		s.At = loss.At.Path()
	}
	s.ByLaterMessage = d.endsWithoutAck(loss)
	mayLose := func(e outcome.Ending) bool { return e.Marks&copied == 0 && d.acks(e) != ir.No }
	switch { // a message may be lost in a way that the endings do not show
	case s.Lost != outcome.Never:
	case d.mayBeResumed(result): // a caller restarts the consumer, which reads on
		s.Lost = outcome.Unknown
	case d.mayOmitFailures(result): // other messages of the batch are neither handled nor listed
		s.Lost = outcome.Unknown
	case result.MayEndOtherwise(mayLose):
		s.Lost, s.losesAtOtherTime = outcome.Unknown, true
	case c.mayEndRetryEarly(d.undone): // the evaluator has assumed that each attempt takes the same way
		s.Lost = outcome.Unknown
	}

	s.Acked, _ = d.acksWithout(result, 0)
	if s.Acked == outcome.Never {
		return s
	}

	// The message may be acknowledged. Look for signs that the code still deals with the failure.
	s.HasFallback = anyMarked(copied | repaired)
	s.AcksRegardless = slices.ContainsFunc(endings, func(e outcome.Ending) bool {
		return e.Marks&diverted == 0 && d.acks(e) != ir.No
	})
	s.acksOnEveryPath = !slices.ContainsFunc(endings, func(e outcome.Ending) bool { return d.acks(e) != ir.Yes })
	isLossCertain := s.Lost == outcome.Always && loss.IsUnconditional()
	s.mayAckByUntracedError = s.Acked == outcome.Sometimes && slices.ContainsFunc(result.Conditions(), func(b outcome.Branch) bool {
		return b.Func.Blocks[b.Block].If.TestsError()
	})
	s.callsPermanent = s.isExamined && result.Reacts(func(c ir.Call) bool { return catalog.PermanentErrors.HasInAnyVersion(c.Node.Static) })
	s.mayStall = c.mayStall(d, result, loss)
	s.Kept = s.mayStall || slices.ContainsFunc(endings, func(e outcome.Ending) bool {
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

// innermostHandler returns the last call of path that a handler makes, or else the first.
func (c *Evaluator) innermostHandler(path []ir.Call) ir.Call {
	for _, at := range slices.Backward(path) {
		if c.isHandler(at.Func) {
			return at
		}
	}
	return path[0]
}

// mayRetry reports whether the message may get another attempt after the path that ends in e.
func mayRetry(e outcome.Ending) bool {
	returnsFinalError := e.Marks&settle.FailedForGood != 0 && e.Err != ir.No
	givesUp := e.Marks&settle.GivenBack != 0 || returnsFinalError
	return !givesUp || settle.AsksAgain(e.Marks)
}

// asksAgain is the test for [Settlement.AsksAgain].
func (d delivery) asksAgain(e outcome.Ending) bool {
	errorRequeues := d.handler.Ack == ir.AckReturn && d.handler.OnError == ir.Redeliver
	returnsError := e.How == outcome.Returns && e.Err == ir.Yes && e.Marks&(settle.Forgotten|settle.FailedForGood) == 0
	return !e.IsDoubtful() && (settle.AsksAgain(e.Marks) || errorRequeues && returnsError)
}

// endsAtCheckpoint reports whether the path commits only the messages before the failed one, and then ends:
//
//	if err != nil { r.CommitMessages(ctx, done...); return err }
func endsAtCheckpoint(e outcome.Ending) bool {
	return e.Marks&checkpointed != 0 && e.How != outcome.Stops && !e.HasMovedOn
}

// leavesUnacked reports whether the path that ends in e leaves the message with the broker for a redelivery.
func (d delivery) leavesUnacked(e outcome.Ending) bool {
	isOutOfMessages := e.How == outcome.Returns && e.HasMovedOn && d.root.Any(settle.Receives)
	switch {
	case d.acks(e) != ir.No, e.Marks&settle.GivenBack != 0: // the broker may forget it
		return false
	case isOutOfMessages && e.Marks == 0: // the end of the loop says nothing about the message that failed
		return false
	}
	return true
}

// mayStall reports whether the failure may set a variable that stops later commits. The path that ends in
// loss then goes on to the next message, but no commit covers the one that failed.
func (c *Evaluator) mayStall(d delivery, result *outcome.Result, loss outcome.Ending) bool {
	switch loss.How {
	case outcome.Stops:
		return settle.Receives(loss.At.Node) && result.AssignsOutside() && c.stopsCommitting(d.path)
	case outcome.Returns: // the next call of the handler may test the variable
		return d.callerReadsOn() && c.p.Summary.Reach(d.root.Symbol).Has(ir.Receives) && result.AssignsOutside()
	}
	return false
}

// stopsCommitting reports whether a failure of the last call of path also prevents the commit of the
// next message:
//
//	if save(m) != nil { c.stalled = true }; if !c.stalled { commit(m) }
func (c *Evaluator) stopsCommitting(path []ir.Call) bool {
	commits := func(o outcome.Outcome) outcome.Answer {
		watch := func(e outcome.Event, _ outcome.Marks) (outcome.Marks, bool) { return 0, e.Does(catalog.Ack) }
		after := c.p.Outcomes.Ask(outcome.Question{Path: path, Outcome: o, Watch: watch})
		answer, _ := after.Ends(func(e outcome.Ending) bool { return e.How == outcome.Stops })
		return answer
	}
	return commits(outcome.Fails) == outcome.Never && commits(outcome.Succeeds) == outcome.Always
}
