package protection

import (
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/worker"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file finds the steps after a commit that the end of a request now cancels:
//
//	tx.Commit()
//	publish(r.Context(), e) // was context.WithoutCancel(r.Context())

// A FollowUp describes a step that an endpoint takes after it has committed a change. It is zero for other steps.
type FollowUp struct {
	// Context is the lifetime of the step's context, and ContextOfChange that of the change's.
	Context, ContextOfChange outcome.Lifetime
	// IsInGoroutine reports whether the step may run after the answer to the request.
	IsInGoroutine bool
}

// followUpOf computes [Step.FollowUp]. The sender of a message repeats it, so the steps of a handler have none.
func (b *builder) followUpOf(o *occurrence) FollowUp {
	isContext := func(arg *ir.Value) bool { return arg != nil && arg.Type == "Context" }
	standsAlone := o.Role == publish || o.Role == work || o.Role.writes() && o.Place == paths.Outside
	n := last(o.path).Node
	if !standsAlone || o.Handled || o.Auxiliary || !slices.ContainsFunc(n.Args, isContext) || b.entryOf(n).IsIn(catalog.ContextIgnorers) {
		return FollowUp{}
	}
	if !slices.ContainsFunc(o.path, func(c ir.Call) bool { return classify.CanRespond(c.Func) || b.isRPC(c.Func) }) {
		return FollowUp{}
	}
	lifetime := b.lifetimeAt(o.path)
	if lifetime == outcome.UnknownLifetime || b.mayBeLeftOut(o) {
		return FollowUp{}
	}
	i := slices.IndexFunc(b.steps, func(earlier *occurrence) bool { return b.isCommittedBefore(earlier, o) })
	if i < 0 || b.mayRecover(b.steps[i], o) || lifetime == outcome.OfRequest && b.detachesRequests() {
		return FollowUp{}
	}
	level, _ := ir.CommonPrefix(b.steps[i].path, o.path)
	isInGoroutine := slices.ContainsFunc(o.path[level:], func(c ir.Call) bool { return c.Node.Kind == ir.NodeGo })
	return FollowUp{lifetime, b.lifetimeAt(b.steps[i].path), isInGoroutine}
}

// lifetimeAt returns the lifetime of the context that the last call of path is given.
func (x *extractor) lifetimeAt(path []ir.Call) outcome.Lifetime {
	level := slices.IndexFunc(path, func(c ir.Call) bool { return x.isRPC(c.Func) })
	return x.Outcomes.LifetimeAt(path[max(level, 0):], level >= 0)
}

// isRPC reports whether f is a method of an RPC server that no hand-written code calls or uses as a value.
func (x *extractor) isRPC(f *ir.Func) bool {
	isHandWritten := func(c ir.Call) bool {
		if c.Func.Synthetic {
			return len(c.Func.Free) > 0 && c.Node.Static != "" // a method value of the server's own type
		}
		return !x.IR.Generated[c.Func.Pos.File]
	}
	return handlers.IsServiceMethod(f) && !slices.ContainsFunc(x.Calls.Edges().Callers[f], isHandWritten)
}

// mayBeLeftOut reports whether the settings allow the loss of o, or an outbox row may make up for it.
func (b *builder) mayBeLeftOut(o *occurrence) bool {
	if o.Role != publish {
		return o.Role == mark // the relay sends the row again
	}
	delivery := b.IR.Catalog.Topic(o.Target).Delivery
	isStored := slices.ContainsFunc(b.steps, func(other *occurrence) bool { return other.Role == outbox })
	isExpendable := slices.ContainsFunc(o.path, func(c ir.Call) bool { return c.Func.Expendable != "" })
	return delivery == catalog.BestEffort || delivery == catalog.Repaired || isStored || isExpendable
}

// mayRecover reports whether other code may make up for a failure of o, which follows write: a sweeper
// of the written table, or a further write that only that failure leads to.
func (b *builder) mayRecover(write, o *occurrence) bool {
	sweeps := func(w *worker.Worker) bool { return w.HasSend && sameTable(w.Table.Name, write.Target) }
	compensates := func(next *occurrence) bool { return next != o && next.Role.writes() && b.isRemedy(o, next) }
	return slices.ContainsFunc(b.Recovery.Workers(), sweeps) || slices.ContainsFunc(b.steps, compensates)
}

// isCommittedBefore reports whether o may run after write has changed a row for good.
func (b *builder) isCommittedBefore(write, o *occurrence) bool {
	if write.Role != change || write.Auxiliary || !precedes(write, o) {
		return false
	}
	commits := func(end *occurrence) bool {
		level, _ := ir.CommonPrefix(write.path, end.path)
		enclosesWrite := level == len(end.path) // it runs a callback in a transaction
		return end.Role == commit && (enclosesWrite || precedes(write, end)) && precedes(end, o)
	}
	isCommitted := write.Place == paths.Outside || write.Place == paths.Inside && slices.ContainsFunc(b.ends, commits)
	return isCommitted && b.followsSuccess(write, o)
}

// findDetachingMiddleware reports whether the program may give its endpoints a context that outlives the request:
//
//	next.ServeHTTP(w, r.WithContext(context.WithoutCancel(r.Context())))
//	return handler(context.WithoutCancel(ctx), req)
func (x *extractor) findDetachingMiddleware() bool {
	isNextHandler := func(p ir.Param) bool { return p.Type == "UnaryHandler" }
	for f, n := range x.IR.Calls() {
		copiesRequest := catalog.RequestCopiers.Has(n.Static) && x.Handlers.ServesRequest(f)
		intercepts := n.CallsParameter() && slices.ContainsFunc(f.Params, isNextHandler)
		if (copiesRequest || intercepts) && x.Outcomes.LifetimeAt([]ir.Call{{Func: f, Node: n}}, false).OutlivesRequest() {
			return true
		}
	}
	return false
}

// compareFollowUp reports a step after a commit whose context outlived the request, and now ends with it.
func (c *comparison) compareFollowUp(step, successor *Step) {
	was, is := step.FollowUp, successor.FollowUp
	if !was.Context.OutlivesRequest() || is.Context != outcome.OfRequest || step.Target != successor.Target {
		return
	}
	if c.gains(func(s *Step) bool { return s.String() == step.String() }) { // that may be a further attempt, with the old context
		return
	}
	l := Loss{
		Rule:   rulename.PublishOutsideTx,
		Before: fmt.Sprintf("%s outlived the request", successor), After: "its context ends with it",
		Harm: "a disconnect after the commit loses it", Clue: "context.", Former: c.old.callsOf(step),
	}
	if was.Context == outcome.Detached {
		l.Clue = "WithoutCancel"
	}
	// Code that has not passed on the context of the request anywhere has not singled out this step.
	wasSingledOut := was.Context == outcome.Detached || was.ContextOfChange == outcome.OfRequest
	l.IsNote = !wasSingledOut && !is.IsInGoroutine
	c.report(successor, l)
}
