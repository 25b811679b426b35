package settlement

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file says how a library, a dispatcher or a sender treats a handler that makes no call to settle its message.

// ReturnAcks reports whether a normal return of f acknowledges its message.
func (c *Evaluator) ReturnAcks(f *ir.Func) bool {
	h, _ := c.p.Handlers.Root(f.Symbol)
	switch {
	case len(f.Results) == 1 && f.ErrResult == 0:
		return h.Ack == ir.AckReturn || c.p.Handlers.RespondsToWebhook(f) || c.AckedByDispatcher(f)
	case len(f.Results) == 0:
		// A JetStream callback can ask for a redelivery; an MQTT callback, for one, cannot.
		return (h.Ack == ir.AckReturn && h.Broker == catalog.NATSBroker) || c.p.Handlers.RespondsToWebhook(f) || c.ExpectsRedelivery(f)
	}
	isAwaited := h.Discovery == handlers.ByWebhook && !c.p.Handlers.RespondsToWebhook(f)
	return c.p.Handlers.ResultUse(f) == handlers.ResultIgnored && !isAwaited // other data may report the failure
}

// AckedByDispatcher reports whether f is called by a handler that has failed messages
// redelivered, and leaves the acknowledgement to it. Only the error of f tells it of a failure.
func (c *Evaluator) AckedByDispatcher(f *ir.Func) bool {
	h, ok := c.p.Handlers.Dispatched(f.Symbol)
	return ok && h.OnError == ir.Redeliver && h.Ack != "" && !c.p.Summary.Reach(f.Symbol).Has(ir.Receives)
}

// ExpectsRedelivery reports whether f acknowledges the messages of a NATS subscription without acks.
// That has no effect, so the messages that f does not acknowledge are lost too.
func (c *Evaluator) ExpectsRedelivery(f *ir.Func) bool {
	acks := func(e *ir.Effect) bool { return e.Kind == catalog.Ack }
	return c.WithoutAcks(f) != nil && f.Any(func(n *ir.Node) bool { return n.HasEffect(acks) })
}

// WithoutAcks describes the NATS subscription of the handler f if it has no acknowledgements.
// Otherwise it returns nil.
func (c *Evaluator) WithoutAcks(f *ir.Func) *catalog.NoRetry {
	switch h, _ := c.p.Handlers.Root(f.Symbol); {
	case h.Broker != catalog.NATSBroker, h.Ack != ir.AckAuto, h.AcksEarly:
		return nil
	case h.NoRetry != nil:
		return h.NoRetry
	}
	return &catalog.NoRetry{Cause: "core NATS does not redeliver", Remedy: "subscribe through JetStream, with a stream that holds the subject"}
}

// AcksEarlierDeliveries reports whether h is a callback whose acknowledgement also covers the messages of its earlier calls.
func AcksEarlierDeliveries(h handlers.Handler) bool {
	return h.Cumulative && h.Ack == ir.AckExplicit && h.Discovery == handlers.ByRegistration
}

// CanBeRedelivered reports whether the handler f could keep a message whose work fails.
func (c *Evaluator) CanBeRedelivered(f *ir.Func, h handlers.Handler) bool {
	switch {
	case h.Discovery == handlers.ByWebhook:
		return c.p.Handlers.RespondsToWebhook(f)
	case h.Presumed:
		return h.Ack == ir.AckReturn || c.p.Handlers.AcksIndividually(f)
	case h.Queue != "" && h.Ack == ir.AckExplicit:
		return false // its acknowledgement is an update of the job's row, which this rule does not follow
	case h.Ack == ir.AckAuto, h.Ack == ir.AckNone:
		return false
	}
	return paths.Redelivered(&h)
}

// ResultFuncs returns the handler f and the callees that may choose its first result.
func (c *Evaluator) ResultFuncs(f *ir.Func) []*ir.Func {
	choosers := func(g *ir.Func) (out []*ir.Func) {
		for n := range g.Calls() {
			for _, callee := range c.callees(n) {
				if len(f.Results) > 0 && len(callee.Results) > 0 && callee.Results[0] == f.Results[0] {
					out = append(out, callee)
				}
			}
		}
		return out
	}
	return slices.Collect(cfg.Reachable(choosers, f))
}

// returnsIgnoredResult reports whether the handler f may return a constant that its consumer disregards.
func (c *Evaluator) returnsIgnoredResult(f *ir.Func) bool {
	h, _ := c.p.Handlers.Root(f.Symbol)
	return h.NoRetry != nil && slices.ContainsFunc(c.ResultFuncs(f), func(g *ir.Func) bool { return g.Any(IsIgnoredBy(h.NoRetry)) })
}

// IsIgnoredBy returns a test for the returns that ask the consumer for a redelivery in vain.
func IsIgnoredBy(consumer *catalog.NoRetry) func(*ir.Node) bool {
	return func(n *ir.Node) bool { return slices.Contains(consumer.Ignores, n.RetryResult()) }
}

// ModeDoubt returns a reason if the options of the consumer may lose messages that h handles correctly.
func ModeDoubt(h handlers.Handler) verdict.Reason {
	if h.NoRetry != nil && h.NoRetry.Failed != "" {
		return verdict.AtMostOnce.With("a failed message is not handled again")
	}
	switch h.Doubt {
	case catalog.DoubtUnresolved:
		return verdict.AckModeUnresolved.Reason()
	case catalog.DoubtVolatile:
		return verdict.AtMostOnce.With("the subscription is not durable")
	}
	return verdict.Reason{}
}

func (c *Evaluator) isHandler(f *ir.Func) bool {
	_, ok := c.p.Handlers.HandlerFor(f.Symbol)
	return ok
}

// NeverRedelivers reports whether a failure of the handler f cannot cause a redelivery, as with core NATS.
func (c *Evaluator) NeverRedelivers(f *ir.Func, h handlers.Handler) bool {
	switch {
	case h.Ack == ir.AckAuto, h.Ack == ir.AckNone, h.OnError == ir.Drop:
		return true
	case h.Sender().Retries == catalog.RetriesOnRequest:
		return true
	case h.Ack == ir.AckReturn && h.OnError == ir.Skip: // only a crash does
		return true
	}
	return c.returnsIgnoredResult(f)
}
