package earlyack

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/settle"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/query/settlement"
)

// This file holds the exemptions for a failure, s.First, that no redelivery follows.

// keptMessage applies if the evaluator, which follows more than errors and bools, contradicts the walk:
//
//	switch handle(m) { case Done: m.Ack(); case Retry: m.Nack() }
//	if err != nil && attempts < 3 { m.Nack(); return }; m.Ack()
//
// In the second form, giving up is likely deliberate. The condition is not verified.
func (c *checker) keptMessage(s *paths.Candidate) verdict.Reason {
	if !isFailureLoss(s) {
		return verdict.Reason{}
	}
	switch after := c.settlementOf(s.First); {
	case c.messages.ExpectsRedelivery(s.Second.Path[0].Func): // no way of settling the message has an effect
	case isNack(s.Second) && after.Rejected && !after.Requeued:
	case after.Rejected && (after.Requeued || after.Acked != outcome.Never):
		return optionalCall(s.First, "only some paths requeue the message after a failure of %s")
	case after.Acked == outcome.Never:
		return verdict.AckAfterEffects.Reason()
	case after.Kept, after.Lost == outcome.Unknown && c.keepsSomeErrors(s):
		return optionalCall(s.First, "only some paths requeue the message after a failure of %s")
	case after.HasFallback && !after.AcksRegardless:
		return optionalCall(s.First, "another write or message follows, and may make up for the failure of %s")
	case after.IsOutOfReach && c.returnsFailure(s.ReportedFrame()):
		return verdict.FailureUnproven.With(s.ReportedFrame().Func.Name + " returns the error")
	}
	return verdict.Reason{}
}

// keepsSomeErrors reports whether some errors of the call that a finding would name cause a
// redelivery. That takes no evaluation of its callees, which may be too large:
//
//	if err := handle(m); isTemporary(err) { m.Nack(); return }; m.Ack()
func (c *checker) keepsSomeErrors(s *paths.Candidate) bool {
	i := slices.Index(s.First.Path, s.ReportedFrame())
	if i < 0 {
		return false
	}
	after := c.settlementOf(paths.Witness{Path: s.First.Path[:i+1]})
	return after.Kept || after.Rejected && after.Requeued
}

// returnsFailure reports whether the function that appears to drop the error of a call always fails
// after it, and leaves the message to its callers. The walk does not follow an error through a list.
func (c *checker) returnsFailure(at ir.Call) bool {
	f := at.Func
	if f.ErrResult < 0 || c.p.Summary.Reach(f.Symbol).Has(ir.Receives) || classify.CanRespond(f) {
		return false
	}
	return c.p.Outcomes.After([]ir.Call{at}, outcome.Fails).Succeeds() == outcome.Never
}

// compensatedFailure applies if another effect succeeds after the failure on some path:
//
//	if err := save(order); err != nil { return park(order) }
//
// The other effect is likely a fallback, or the real work. Nothing shows that it keeps the message.
func compensatedFailure(s candidate) verdict.Reason {
	if isFailureLoss(s.Candidate) && s.compensated[s.ReportedFrame().Node] {
		return optionalCall(s.First, "another write or message follows, and may make up for the failure of %s")
	}
	return verdict.Reason{}
}

// discardedError applies if the code drops this error but checks that of other work:
//
//	_ = touch(order); return save(order)
//
// The contrast makes the step likely to be optional. A retry or dead letter never is.
func discardedError(s candidate) verdict.Reason {
	failure := s.First
	if !failure.Dropped || settlement.IsDeadLetter(failure) || republishes(failure) {
		return verdict.Reason{}
	}
	if s.isOnlyWork(failure) {
		return verdict.Reason{} // there is no contrast
	}
	return verdict.ErrorIgnored.Reason()
}

// failedSetup applies if the call fails before the consumer is started, and so concerns no message:
//
//	func main() { backfill(); consumer.Run(ctx) }
func failedSetup(s candidate) verdict.Reason {
	isInDelivery := func(at ir.Call) bool { return s.p.IsHandler(at.Func) || at.Func.Any(settle.Receives) }
	switch root := s.First.Path[0]; {
	case slices.ContainsFunc(s.First.Path, isInDelivery), s.p.Handlers.Reaches(root.Func.Symbol):
	case slices.ContainsFunc(s.Second.Path, isInDelivery):
		return optionalCall(s.First, "%s precedes the consumer")
	}
	return verdict.Reason{}
}

// acceptedRequest applies if an ordinary endpoint answers 201 or 202 after a failure
// other than that of a known publish:
//
//	if err := save(upload); err != nil { log.Print(err) }; w.WriteHeader(202)
//
// That may be a bug, but it is likely not about a message.
func acceptedRequest(s candidate) verdict.Reason {
	e, response := s.First.Effect, s.Second
	if response.Node().Response != ir.ResponseAccepted || s.answersWebhook(response.Path[0].Func) {
		return verdict.Reason{}
	}
	if e != nil && e.Kind == catalog.Publish && !e.ByName {
		return s.resending() // the request was to become this message
	}
	return optionalCall(s.First, "the request for which %s may fail is not a message")
}

// resending returns a reason if a poller repeats the failed publish for a row that is always written before it.
func (s candidate) resending() (why verdict.Reason) {
	for q := range s.p.Recovery.EffectsBefore(s.Candidate) {
		leavesRow := q.Effect.Kind == catalog.Write && q.Effect.Op != catalog.Delete
		if !why.IsSafe() && leavesRow && cfg.GraphOf(s.Func).AlwaysPrecedes(q.Path[0].Node, s.First.Node()) {
			why = cmp.Or(s.p.Recovery.Resending(paths.Witness{Path: q.Path, Effect: q.Effect}, s.First.Path), why)
		}
	}
	return why
}

// failedLog applies if the call that failed is named like a log or telemetry:
//
//	if err := LogEvent(m); err != nil { m.Ack() }
//
// A name makes the loss only likely to be acceptable.
func failedLog(s candidate) verdict.Reason {
	return s.loggingName(s.First).Reason(verdict.TelemetryName)
}

// failedRecord applies if only the record of a processed message failed:
//
//	if seen(id) { ... }; process(m); if err := markSeen(id); err != nil { log.Print(err) }
//
// The work is likely done, and a redelivery would repeat it.
// This is the only source of the code record-failure.
func failedRecord(s candidate) verdict.Reason {
	if s.onlyMarksProcessed(s.First) {
		return verdict.RecordFailure.Reason()
	}
	return verdict.Reason{}
}

// publishAfterWork applies if a publish fails that always follows other work of its function:
//
//	if err := save(o); err != nil { return err }; if err := announce(o); err != nil { log.Print(err) }
//
// The candidate is a path on which that work changed nothing. publishoutsidetx judges the others.
func publishAfterWork(s candidate) verdict.Reason {
	switch e := s.First.Effect; {
	case e == nil, e.Kind != catalog.Publish:
		return verdict.Reason{}
	case settlement.IsDeadLetter(s.First), republishes(s.First): // it is what keeps the message
		return verdict.Reason{}
	case s.First.Depth() == 0: // the function that acknowledges saw the failure
		return verdict.Reason{}
	}
	if s.hasCheckedWork(s.ReportedFrame(), (*cfg.Graph).AlwaysPrecedes) {
		return optionalCall(s.First, "the publish by %s follows the work")
	}
	return verdict.Reason{}
}

// unusedRead applies if no effect depends on the read that failed:
//
//	if name, err := lookup(id); err == nil { log.Print(name) }; m.Ack()
//
// Nothing is likely to be lost, unless an effect outside the catalog needs the result.
func unusedRead(s candidate) verdict.Reason {
	read := s.First
	if read.Effect == nil || read.Effect.Kind != catalog.Read {
		return verdict.Reason{}
	}
	leadsToEffect := func(at ir.Call) bool { return s.checks.HasEffectAfter(at.Func, at.Node) }
	if read.Depth() == 0 && read.Node().CallsParameter() && !s.handlesMissingRow(read.ReportedFrame()) {
		return verdict.Reason{} // the handler has returned the error, so it needed the result
	}
	if s.handlesMissingRow(read.ReportedFrame()) || !slices.ContainsFunc(read.Path[read.Depth():], leadsToEffect) {
		return optionalCall(read, "no effect depends on the read by %s")
	}
	return verdict.Reason{}
}

// handlesMissingRow reports whether the function tests for a kind of error of the read, and
// does work on its error path. A missing row may then be what the walk took for a failure.
func (r rule) handlesMissingRow(read ir.Call) bool {
	f := read.Func
	return r.checks.TestsErrorKind(f, read.Node) && f.Any(func(n *ir.Node) bool {
		return r.messages.DoesWork(ir.Call{Func: f, Node: n}) && cfg.HandlesErrorOf(read, n)
	})
}

// optionalHelper applies if a helper swallows the error, and its callers have other work
// whose errors they check:
//
//	func place(o Order) error { remind(o); return save(o) } // remind only logs its error
//
// The helper is only likely to be optional. A dead letter never is.
func optionalHelper(s candidate) verdict.Reason {
	if !settlement.IsDeadLetter(s.First) && !s.isResponsible(s.First, s.First.Depth()) {
		return optionalCall(s.First, "a helper does not return the error of %s")
	}
	return verdict.Reason{}
}

// unconfirmedResponse applies if an endpoint that confirms requests by its body returns
// without doing so:
//
//	if err := save(p); err != nil { return }; w.Write([]byte("success"))
//
// The sender is likely a gateway that resends until it gets that body.
func unconfirmedResponse(s candidate) verdict.Reason {
	end := s.Second.Path[0]
	if end.Node.Kind == ir.NodeReturn && end.Func.Any(settle.ConfirmsByBody) {
		return optionalCall(s.First, "after a failure of %s, the sender waits for a body that reports success")
	}
	return verdict.Reason{}
}

// failureInBody applies if an endpoint of no known provider never sends an error status, and
// reports the failure in the body:
//
//	if err := save(p); err != nil { c.JSON(200, gin.H{"ok": false}); return }
//
// Its sender is likely to read the body rather than the status.
func failureInBody(s candidate) verdict.Reason {
	f := s.Second.Path[0].Func
	h, _ := s.p.Handlers.Root(f.Symbol)
	if s.Second.Leaf().FailureBody() && h.Broker == catalog.AnySender && !f.Any(s.mayRefuse) {
		return optionalCall(s.First, "the body reports the failure of %s")
	}
	return verdict.Reason{}
}

// rejectedToDeadLetter applies if an AMQP delivery is rejected, and the module does not
// show that its queue lacks a dead-letter exchange:
//
//	if err != nil { d.Reject(false) }
//
// Unless the declaration of its queue says so, the broker is only likely to keep the message.
func rejectedToDeadLetter(s candidate) verdict.Reason {
	if isNack(s.Second) && s.Second.Effect.Broker == catalog.AMQPBroker && !s.p.Store.LosesRejected() {
		return cmp.Or(s.p.Recovery.KeepsRejected(s.Func), rejected(s.Second))
	}
	return verdict.Reason{}
}

// explicitReject applies if the code tells the broker to give up the message:
//
//	if err != nil { m.Term() }
//
// That is likely intended, unless it was a dead letter that failed. An AMQP reject
// directly after the failure is the category given-up instead.
// The clients document that such a call ends redelivery.
func explicitReject(s candidate) verdict.Reason {
	if !isNack(s.Second) || settlement.IsDeadLetter(s.First) {
		return verdict.Reason{}
	}
	if s.Second.Effect.Broker == catalog.AMQPBroker && s.Category == givenUp {
		return verdict.Reason{}
	}
	return rejected(s.Second)
}

func rejected(nack paths.Witness) verdict.Reason {
	return verdict.Rejected.With(nack.Node().Text).At(nack.Node().Pos.Start())
}

// isFailureLoss reports whether s is a failure that is not followed by a
// redelivery.
func isFailureLoss(s *paths.Candidate) bool { return s.Category == onFailure || s.Category == givenUp }

// isNack reports whether w rejects the message.
func isNack(w paths.Witness) bool { return w.Effect != nil && w.Effect.Kind == catalog.Nack }

// settles reports whether f has a matching effect, directly or through wrappers of the
// library that do nothing durable.
func settles(p *engine.Result, f *ir.Func, which func(*ir.Effect) bool) bool {
	return cfg.Reaches(func(g *ir.Func) bool { return hasEffect(g, which) }, func(g *ir.Func) (wrappers []*ir.Func) {
		for n := range g.Calls() {
			for _, s := range p.Calls.Resolve(n).Symbols {
				if p.Summary.Reach(s)&(settlement.DurableKinds|ir.Receives) == ir.Receives {
					wrappers = append(wrappers, p.IR.Funcs[s])
				}
			}
		}
		return wrappers
	}, f)
}

func hasEffect(f *ir.Func, which func(*ir.Effect) bool) bool {
	return f.Any(func(n *ir.Node) bool { return n.HasEffect(which) })
}
