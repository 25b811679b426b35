package protection

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/settle"
)

// This file finds the retries that have neither a delay nor a limit. One message that always fails
// then keeps the consumer and its database busy:
//
//	if err := save(d); err != nil { d.Nack(false, true); continue }
//	for save(m) != nil {}

// A spin says whether a failure is retried at once and without a limit.
type spin uint8

const (
	noSpin       spin = iota
	waitsFirst        // the request for a redelivery has a delay
	spinsToLimit      // it has none, and a limit of the broker ends the retries
	maySpin           // it depends on settings of the broker that the code does not show
	spins
)

// spinOf computes [Hazards.Spins]. It needs IsEndless.
func (b *builder) spinOf(o *occurrence) (worst spin) {
	mayRetry := o.IsEndless || len(o.Rejections) > 0
	if !mayRetry || cfg.OnErrorPath(o.path) || b.mayPause(o.path) { // a dead letter fails only during an outage
		return noSpin
	}
	if o.IsEndless {
		return spins
	}
	for _, i := range o.Rejections {
		if next := b.steps[i]; next.Requeues && b.fateOf(o, outcome.Fails, next) == runs {
			worst = max(worst, b.spinOfRequeue(o, next))
		}
	}
	return worst
}

// spinOfRequeue returns whether the broker answers requeue, which follows a failure of o, at once and for ever.
func (x *extractor) spinOfRequeue(o, requeue *occurrence) spin {
	at := last(requeue.path)
	if at.Node.Entry == nil || at.Node.Mode().Lease {
		return noSpin
	}
	broker, method := catalog.RedeliveryOf(at.Node.Entry.Broker), at.Node.Entry.Symbol.Name
	fork, _ := ir.CommonPrefix(o.path, requeue.path)
	if strings.HasSuffix(method, "WithDelay") || x.waits(requeue.path[fork].Node) {
		return waitsFirst
	}
	if broker.AfterNack != catalog.NoDelay {
		return noSpin
	}
	isCounted := len(broker.Counted) == 0 || slices.Contains(broker.Counted, method)
	switch policy := memo.Get(&x.policies, at.Func, x.Recovery.RetryPolicy); {
	case policy.Counter.IsValid(), x.Recovery.AttemptTest(requeue.path[fork].Func).IsValid():
		return noSpin
	case policy.Limit.IsSafe() && isCounted:
		return spinsToLimit
	case policy.Limit.Pos.IsValid(): // some option may limit it
		return maySpin
	case policy.Limit.IsValid() && isCounted: // the queue is configured elsewhere
		return maySpin
	}
	return spins
}

// mayPause reports whether the consumer may wait between a failure of the last call of path and its next attempt.
func (x *extractor) mayPause(path []ir.Call) bool {
	for _, c := range slices.Backward(path) {
		f := c.Func
		pauses := func(n *ir.Node) bool {
			return n != c.Node && x.waits(n) && (cfg.GraphOf(f).Before(c.Node, n) || sharesInnerLoop(c, n))
		}
		if c.Node.Callback().Runs == catalog.UntilSuccess || f.Any(pauses) {
			return true
		}
		if f.Any(settle.Receives) { // its callers wait only before they connect again
			break
		}
	}
	return false
}

// sharesInnerLoop reports whether n is in a loop around c that takes no new message.
func sharesInnerLoop(c ir.Call, n *ir.Node) bool {
	head := loopWithinDelivery(c)
	return head >= 0 && cfg.InLoop(c.Func, c.Func.BlockOf(n), head)
}

// waits reports whether n, or a function that it calls, sleeps or waits for a timer.
func (x *extractor) waits(n *ir.Node) bool {
	callee := x.IR.Funcs[n.Static]
	if n.WaitsOnTimer || callee == nil {
		return n.WaitsOnTimer
	}
	sleeps := func(f *ir.Func) bool { return f.Any(func(n *ir.Node) bool { return n.WaitsOnTimer }) }
	return cfg.Reaches(sleeps, x.Recovery.Helpers, callee)
}
