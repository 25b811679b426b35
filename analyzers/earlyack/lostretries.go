package earlyack

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/query/settlement"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file finds the handlers that leave a failed message to a redelivery that cannot happen.
// The walk accepts both ways of asking for one: a negative acknowledgement, and none at all.
// Nor does it see a result that rejects the message.

// A lostRetry describes a request for a redelivery that has no effect.
type lostRetry struct {
	// asks reports whether the function of a call answers its failure with the request.
	asks          func(ir.Call) bool
	cause, remedy string
	// category is on-failure if it is "", and option the call that takes the effect away, if known.
	category string
	option   *ir.Node
}

// reportLostRetries reports the calls that rely on such a request.
func (c *checker) reportLostRetries() {
	report := func(handler, f *ir.Func, retry lostRetry) {
		for _, at := range f.CallSites() {
			isCheckedWork := at.Node.ErrResult && !at.Node.ErrIgnored && c.messages.DoesWork(at)
			if !isCheckedWork || onErrorPath(at) || !retry.asks(at) {
				continue
			}
			c.hasCandidate[handler] = true
			if site, why := (check.Site{Kind: verdict.Ack, At: at}), c.acceptedCall(at); why.IsValid() {
				c.pass.Add(site, why)
			} else {
				c.pass.Report(site, retry.finding(at))
			}
		}
	}
	for f := range c.p.IR.All() {
		if !c.pass.IsOwn(f) || !c.p.Handlers.Reaches(f.Symbol) || c.declaredLoss(f).IsValid() {
			continue
		}
		h, _ := c.p.Handlers.Root(f.Symbol)
		switch consumer := c.messages.WithoutAcks(f); {
		case h.NoRetry != nil && len(h.NoRetry.Ignores) > 0:
			asks := func(call ir.Call) bool {
				return c.p.Outcomes.FailureOf(call.Func, call.Node).LeadsTo(settlement.IsIgnoredBy(h.NoRetry))
			}
			for _, g := range c.messages.ResultFuncs(f) {
				report(f, g, lostRetry{asks: asks, cause: h.NoRetry.Cause, remedy: h.NoRetry.Remedy})
			}
		case c.losesFailed(f, h):
			retry := lostRetry{asks: c.failsDelivery, cause: h.NoRetry.Cause, remedy: h.NoRetry.Remedy, option: h.NoRetryCall.Node}
			if h.NoRetry.Failed == catalog.FateRejected {
				retry.category = givenUp
			}
			report(f, f, retry)
		case h.Broker == catalog.AMQPBroker && h.Ack == ir.AckReturn && f.ErrResult < 0 && f.Any(returnsDiscard) && c.p.Store.LosesRejected():
			const cause = "the handler's result rejects the delivery, although no queue has a dead letter exchange"
			report(f, f, lostRetry{asks: c.alwaysDiscards, cause: cause, category: givenUp})
		case !c.p.Summary.Reach(f.Symbol).Has(ir.Receives):
		case consumer != nil:
			report(f, f, lostRetry{asks: c.asksForRequeue, cause: consumer.Cause + ", even after a Nak", remedy: consumer.Remedy})
		case !takesFromList(f, h) && c.abandonsPending(f):
			report(f, f, lostRetry{asks: c.leavesPending, cause: "nothing reads the stream's pending entries again", remedy: reclaimRemedy})
		}
	}
}

// losesFailed reports whether the consumer of f never handles a failed message again, and nothing may keep it.
func (c *checker) losesFailed(f *ir.Func, h handlers.Handler) bool {
	switch {
	case h.NoRetry == nil, h.NoRetry.Failed == "", f.Synthetic:
		return false
	case c.p.Recovery.RetryPolicy(f).DeadLetter.IsValid(): // such as a poison queue
		return false
	}
	return h.NoRetry.Failed != catalog.FateRejected || !c.p.Store.NamesDeadLetterExchange()
}

// failsDelivery reports whether the handler answers a failure of the call with an error or a negative acknowledgement.
func (c *checker) failsDelivery(call ir.Call) bool {
	return c.p.Outcomes.PropagatesOutage(call.Func, call.Node) || c.p.Outcomes.FailureOf(call.Func, call.Node).Causes(rejects)
}

// alwaysDiscards reports whether the handler answers each failure of the call with a result that rejects
// the message, and does no other work that may keep it:
//
//	if err := save(d); err != nil { return rabbitmq.NackDiscard }
func (c *checker) alwaysDiscards(call ir.Call) bool {
	mayKeep := func(n *ir.Node) bool {
		return n.Kind == ir.NodeReturn && !returnsDiscard(n) || n != call.Node && c.messages.DoesWork(ir.Call{Func: call.Func, Node: n})
	}
	after := c.p.Outcomes.FailureOf(call.Func, call.Node)
	return after.LeadsTo(returnsDiscard) && !after.MayLeadTo(mayKeep)
}

// returnsDiscard reports whether n returns a result that rejects the message, such as NackDiscard.
func returnsDiscard(n *ir.Node) bool { return n.FinalError() == catalog.Nack }

func (c *checker) asksForRequeue(call ir.Call) bool {
	return c.p.Outcomes.FailureOf(call.Func, call.Node).LeadsTo(func(n *ir.Node) bool {
		return n.HasEffect(func(e *ir.Effect) bool { return e.Kind == catalog.Requeue })
	})
}

// abandonsPending reports whether the module reads the Redis streams of f in a group, and only ever
// asks for new entries. Redis keeps an unacknowledged entry, but does not send it again.
func (c *checker) abandonsPending(f *ir.Func) bool {
	var own []ir.Text
	for n := range f.Calls() {
		own = append(own, n.Streams()...)
	}
	found := false
	for _, at := range c.callsOf(catalog.Receive) {
		switch n := at.Node; {
		case areOtherStreams(own, n.Streams()):
		case n.Mode().SkipsPending:
			found = true
		case mayReadPending(n):
			return false
		}
	}
	return found && c.p.IR.Whole
}

// areOtherStreams reports whether a and b are known, and have no stream in common.
func areOtherStreams(a, b []ir.Text) bool {
	for _, x := range a {
		for _, y := range b {
			first, isFirstKnown := x.Const()
			second, isSecondKnown := y.Const()
			if !isFirstKnown || !isSecondKnown || first == second {
				return false
			}
		}
	}
	return len(a) > 0 && len(b) > 0
}

// leavesPending reports whether a Redis acknowledgement follows the call only if it succeeds,
// and nothing else keeps the message.
func (c *checker) leavesPending(call ir.Call) bool {
	f := call.Func
	acksEntry := func(e *ir.Effect) bool { return acks(e) && e.Broker == catalog.RedisBroker }
	wrapsAck := func(n *ir.Node) bool {
		return !c.messages.DoesWork(ir.Call{Func: f, Node: n}) && slices.ContainsFunc(c.pass.Callees(n), func(g *ir.Func) bool { return settles(c.p, g, acksEntry) })
	}
	isAck := func(n *ir.Node) bool { return n != call.Node && (n.HasEffect(acksEntry) || wrapsAck(n)) }
	follows := func(n *ir.Node) bool { return isAck(n) && cfg.GraphOf(f).Before(call.Node, n) }
	path := []ir.Call{call}
	return f.Any(follows) && c.settlementOf(paths.Witness{Path: path}).Acked == outcome.Never &&
		!c.p.Outcomes.After(path, outcome.Fails).Reacts(c.messages.DoesWork)
}

func (r lostRetry) finding(at ir.Call) finding.Finding {
	f := check.NewFinding(at, Name, cmp.Or(r.category, onFailure), at.Node.Text+" may fail, and "+r.cause+": the message is lost",
		check.Step(at.Node, "fails"), check.Crash(at.Node.Pos, "the message is not delivered again"))
	if r.option != nil {
		f.Flow = slices.Insert(f.Flow, 0, check.Step(r.option, "keeps a failed message from being handled again"))
	}
	f.Remedy = r.remedy
	return f
}
