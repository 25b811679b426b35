package settlement

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file reduces a [Settlement] to one word, for the rules that only need to know if the message comes again.

// A Fate is what becomes of a message after a failure. Of several routes to a call, the greatest counts.
type Fate uint8

// The fates.
const (
	// Redelivered means that the sender still has the message, and is not told to give it up at the first attempt.
	Redelivered Fate = iota + 1
	// Forwarded means that the code has published the message to another queue, as for a retry.
	Forwarded
	// Unknown covers all that is not shown to be one of the others.
	Unknown
	// DeadLettered means that the message is rejected, and the broker moves it to a dead-letter queue.
	DeadLettered
	// Discarded means that the broker is told to give the message up.
	Discarded
	// Acknowledged means that the broker may be told of a success.
	Acknowledged
)

// IsRepeated reports whether the message is known to come again.
func (f Fate) IsRepeated() bool { return f == Redelivered || f == Forwarded }

// IsFinal reports whether the message is known not to come again by itself, on some path.
func (f Fate) IsFinal() bool { return f > Unknown }

// After returns the fate of the message if the last call of path has the given outcome. The path starts
// in a handler or an endpoint; [Evaluator.AfterFailure] takes any path.
func (c *Evaluator) After(path []ir.Call, o outcome.Outcome) Fate {
	clear(c.steps) // the answer must not depend on how much earlier questions have cost
	w := paths.Witness{Path: path}
	if effects := w.Leaf().Effects; len(effects) > 0 {
		w.Effect = &effects[0]
	}
	fate := c.fateOf(w, c.Of(w, o))
	if fate == Unknown && o == outcome.Fails {
		return c.localFate(path)
	}
	return fate
}

// fateOf returns the fate that s, the settlement for w, shows.
func (c *Evaluator) fateOf(w paths.Witness, s Settlement) Fate {
	level := slices.IndexFunc(w.Path, func(at ir.Call) bool { return c.isHandler(at.Func) })
	at := w.Path[max(level, 0)]
	h, isHandler := c.p.Handlers.HandlerFor(at.Func.Symbol)
	acceptsFirst := func(n *ir.Node) bool { return AcceptsRequest(n) && cfg.GraphOf(at.Func).Precedes(n, at.Node) }
	switch {
	case len(s.copies) > 0 && s.Lost == outcome.Never:
		return c.fateOfCopies(s.copies)
	case s.discardsSome && !c.recovery.KeepsRejected(at.Func).IsSafe():
		return Unknown
	case s.givesUp:
		return c.fateOfRejected(at.Func)
	case isHandler && !c.CanBeRedelivered(at.Func, h): // its code does not show how the message is settled
		return Unknown
	case s.AbandonsBatch, s.mayStall: // this message may come again, although the loop acknowledges others
		return Unknown
	case s.Acked >= outcome.Sometimes && !s.mayAckByUntracedError, at.Func.Any(acceptsFirst):
		return Acknowledged
	case s.Acked != outcome.Never, s.Lost != outcome.Never, c.MayDiscard(at.Func, s):
		return Unknown
	}

	// The code keeps the message. It remains to ask whether the sender does.
	switch {
	case !isHandler && !s.Requeued && at.Func.ErrResult < 0: // nothing tells its caller of the failure
		return Unknown
	case !isHandler:
		return Redelivered
	case h.MayAckEarly, ModeDoubt(h).IsValid():
		return Unknown
	case h.Sender().Retries == catalog.RetriesOnRequest && w.Effect != nil && c.StoresEvent(w.Effect):
		return Redelivered // no receiver can do more for a sender that retries only on request
	case c.NeverRedelivers(at.Func, h):
		return Unknown
	}
	return Redelivered
}

// Unanswered returns the fate of a message of h on one path that neither acknowledges nor rejects it.
// It serves callers that follow the paths themselves, from the last call of path until the handler ends or takes
// its next message. Their question must track [Evaluator.AnswerPart]; their marks are ignored.
func (c *Evaluator) Unanswered(h *handlers.Handler, path []ir.Call, end outcome.Ending) Fate {
	d := delivery{Evaluator: c, root: path[0].Func, handler: *h, path: path}
	end.Marks = 0
	if end.How == outcome.Stops {
		end.Marks, _ = h.Mode().Watch(end.At, 0)
	}
	endsConsumer := end.How == outcome.Exits || end.How == outcome.Returns && h.Loop != nil
	needsAck := h.Ack == ir.AckExplicit && !h.Cumulative && c.p.Handlers.AcksIndividually(d.root)
	switch acks := d.acks(end); {
	case acks == ir.Yes && !endsConsumer && !needsAck:
		return Acknowledged
	case acks != ir.No:
		return Unknown

	// The code has not acknowledged the message. It remains to ask whether that brings it back.
	case endsConsumer, needsAck:
		return Redelivered
	case end.How == outcome.Stops, end.Err != ir.Yes && !h.PartialBatch:
		return Unknown
	case end.Err == ir.Yes && (h.OnError == ir.Skip || h.OnError == ir.Drop): // the library goes on in spite of the error
		return Acknowledged
	}
	return Redelivered
}

// fateOfCopies returns the fate of a message that the given calls send to another queue. They may fail too.
func (c *Evaluator) fateOfCopies(copies [][]ir.Call) Fate {
	fate := Forwarded
	for _, path := range copies {
		switch lost := c.Of(paths.Witness{Path: path}, outcome.Fails).Lost; {
		case lost >= outcome.Sometimes:
			return Acknowledged
		case lost != outcome.Never:
			fate = Unknown
		}
	}
	return fate
}

// fateOfRejected returns the fate of a message that f gives up. Only AMQP sends it to a dead-letter queue.
func (c *Evaluator) fateOfRejected(f *ir.Func) Fate {
	switch policy := c.recovery.RetryPolicy(f); {
	case policy.Broker != catalog.AMQPBroker, !policy.DeadLetter.IsValid():
		return Discarded
	case c.recovery.KeepsRejected(f).IsSafe():
		return DeadLettered
	}
	return Unknown
}

// localFate returns what single functions on path show, where the evaluation of the whole handler has shown
// nothing. It follows the error upwards, as far as the first function that could settle the message.
// A failure that is hidden on the way looks like a success to that function.
func (c *Evaluator) localFate(path []ir.Call) Fate {
	mayWait := func(at ir.Call) bool { return at.Func.Any((*ir.Node).MayAwaitTask) }
	for i, at := range slices.Backward(path) {
		maySettle := c.p.Summary.Reach(at.Func.Symbol).Has(ir.Receives) || classify.CanRespond(at.Func)
		runsClosure := i+1 < len(path) && path[i+1].Func.Parent != "" // it may leave the error in a variable
		switch n := at.Node; {
		case n.StartsGoroutine() && !slices.ContainsFunc(path[:i+1], mayWait): // go publish(o)
			return Acknowledged
		case n.Kind != ir.NodeCall, !n.ErrResult, runsClosure: // the failure does not come back as an error
		case n.ErrIgnored: // _ = publish(o)
			return Acknowledged
		case c.p.Outcomes.StopsRedelivery(at.Func, n): // return fmt.Errorf("%w", asynq.SkipRetry)
			return Discarded
		case i > 0 && !maySettle && c.hidesFailure(at):
			return Acknowledged
		}
		if maySettle {
			break
		}
	}
	return Unknown
}

// hidesFailure reports whether the function of a call may return as usual after its failure, and does
// no work to make up for it:
//
//	if err := publish(o); err != nil { log.Print(err) }; return nil
func (c *Evaluator) hidesFailure(at ir.Call) bool {
	f, after := at.Func, c.p.Outcomes.After([]ir.Call{at}, outcome.Fails)
	reportsOnlyByError := len(f.Results) == 1 && f.ErrResult == 0 && !after.AssignsOutside()
	return after.Succeeds() >= outcome.Sometimes && (reportsOnlyByError || !after.IsVisible()) && !after.Reacts(c.DoesWork)
}

// AfterFailure returns the worst fate of a message if the last call of path fails, for all the routes
// on which handlers reach its first function.
func (c *Evaluator) AfterFailure(path []ir.Call) Fate {
	routes := 0
	var ascend func(route []ir.Call) Fate
	ascend = func(route []ir.Call) (worst Fate) {
		if routes++; routes > limit.CallChains.Max() {
			return Unknown
		}
		for _, caller := range c.settlingCallers(route[0].Func) {
			if worst != Acknowledged && !slices.Contains(route, caller) { // a recursive call is followed once
				worst = max(worst, ascend(slices.Concat([]ir.Call{caller}, route)))
			}
		}
		if worst != 0 {
			return worst
		}
		fate := c.After(route, outcome.Fails)
		if fate == Redelivered && c.mayBeIgnoredByDispatcher(route[0].Func) {
			return Unknown
		}
		return fate
	}
	return ascend(path)
}

// mayBeIgnoredByDispatcher reports whether f is a handler that reports a failure only to its callers, and
// one of them ends the delivery all the same. The mode of f is that of only one dispatcher.
func (c *Evaluator) mayBeIgnoredByDispatcher(f *ir.Func) bool {
	if _, isRoot := c.p.Handlers.Root(f.Symbol); isRoot || c.p.Summary.Reach(f.Symbol).Has(ir.Receives) {
		return false
	}
	return slices.ContainsFunc(c.chains.HandlerCallers(f), func(at ir.Call) bool {
		return at.Node.ErrResult && c.After(c.FromSettler([]ir.Call{at}), outcome.Fails).IsFinal()
	})
}

// AcceptsRequest reports whether n tells a client that its request is going to be processed.
func AcceptsRequest(n *ir.Node) bool { return n.Response == ir.ResponseAccepted }

// MayDiscard reports whether f rejects a message for good, and no dead-letter queue is known to take it.
func (c *Evaluator) MayDiscard(f *ir.Func, s Settlement) bool {
	switch {
	case !s.Rejected, c.recovery.KeepsRejected(f).IsSafe():
		return false
	case s.Requeued: // d.Nack(false, !d.Redelivered) gives up only after a retry
		return c.p.Store.LosesRejected()
	}
	return true
}
