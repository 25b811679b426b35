package publishoutsidetx

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
)

// This file holds the reasons to doubt that a wired outbox stores an event. The walk has shown that the
// wrapped call has the transaction of the change, but not that it is made before that commits.
// Each function that takes an observation is a case of [checker.confirm].

// toWrappedCall returns the calls from the site of o to the wrapped call that stores its event, or nil.
func (o observation) toWrappedCall() []ir.Call {
	if o.Reason.Code != verdict.OutboxInTx {
		return nil
	}
	return o.Path[:slices.IndexFunc(o.Path, func(at ir.Call) bool { return at.Node.Intercept != nil })+1]
}

// skippingPublisher applies if the publisher around the wrapped call may succeed without making it.
func skippingPublisher(o observation) verdict.Reason {
	if len(o.toWrappedCall()) == 0 {
		return verdict.Reason{}
	}
	drop := o.prog.Recovery.Producers().CheckAlwaysStores(o.Path[0])
	if drop == nil {
		return verdict.Reason{}
	}
	return verdict.PublisherSkips.With(drop.Culprit + " may return without storing the event").At(drop.Pos)
}

// detachedPublish applies if the wrapped call is in a goroutine that the transaction does not wait for:
//
//	outbox.Do(ctx, func(ctx context.Context) error { save(ctx); go publish(ctx); return nil })
//
// The outbox's own Go runs its function at once if the context has a transaction.
func detachedPublish(o observation) verdict.Reason {
	own := slices.DeleteFunc(slices.Clone(o.toWrappedCall()), func(at ir.Call) bool { return o.prog.IsInWiredOutbox(at.Func) })
	if !recovery.OutlivesCallers(own) {
		return verdict.Reason{}
	}
	spawn := own[slices.IndexFunc(own, func(at ir.Call) bool { return at.Node.StartsGoroutine() })]
	return verdict.EventUnstored.With("the publish runs in a goroutine that nothing waits for").At(spawn.Node.Pos.Start())
}

// remoteCallInUnit applies if a call of the broker or another service can end a unit between its write and its wrapped call.
// Unlike a transaction, a unit commits its statements even if its function returns that error.
func remoteCallInUnit(o observation) verdict.Reason {
	path := o.toWrappedCall()
	if len(path) == 0 || !o.isUnitFunc(path[0].Func, path[len(path)-1].Node.Intercept.Package) {
		return verdict.Reason{}
	}
	if drop := o.prog.Recovery.Producers().CheckStoresInOutage(path[0]); drop != nil {
		return verdict.EventUnstored.With(drop.Culprit + " fails while the broker is away, and the unit still commits the write").At(drop.Pos)
	}
	f, publish, graph := path[0].Func, path[0].Node, cfg.GraphOf(path[0].Func)
	for n := range f.Calls() {
		writesEarlier := func(write *ir.Node) bool {
			return write != n && summary.CallReaches(o.prog.Summary, write, ir.Writes) && graph.Before(write, n)
		}
		if n == publish || !n.ErrResult || !graph.Before(n, publish) || !o.callsService(n) || !f.Any(writesEarlier) {
			continue
		}
		if !o.prog.Outcomes.FailureOf(f, n).MayLeadTo(func(next *ir.Node) bool { return next == publish }) {
			return verdict.EventUnstored.With("if " + n.Text + " fails, the unit still commits the write").At(n.Pos.Start())
		}
	}
	return verdict.Reason{}
}

// isUnitFunc reports whether f is passed to Do of the given outbox package.
func (c *checker) isUnitFunc(f *ir.Func, outbox string) bool {
	return slices.ContainsFunc(c.prog.Calls.Edges().Callers[f], func(at ir.Call) bool { return at.Node.Static == outbox+".Do" })
}

// callsService reports whether n may call another service, if only to read from it.
func (c *checker) callsService(n *ir.Node) bool {
	callees := func(n *ir.Node) (calls []*ir.Node) {
		for _, f := range c.prog.Calls.Edges().Callees[n] {
			calls = slices.AppendSeq(calls, f.Calls())
		}
		return calls
	}
	return c.prog.Recovery.CallsExternal(n) || cfg.Reaches(func(n *ir.Node) bool { return catalog.HTTPRequests.Has(n.Static) }, callees, n)
}
