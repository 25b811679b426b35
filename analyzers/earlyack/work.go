package earlyack

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/query/settlement"
)

// This file tells the main work of a message from the steps beside it.

// isResponsible reports whether the function at the given depth of the path is a
// handler, is called by one, or does all the work of such a function. Other helpers are
// taken to be optional.
func (r rule) isResponsible(w paths.Witness, depth int) bool {
	if depth > 1 && guard.IsInboxDo(w.Path[1].Func) { // its callback is part of the handler
		w.Path, depth = w.Path[2:], depth-2
	}
	for own := w.Path[depth]; depth > 1; depth-- {
		f, call := w.Path[depth].Func, w.Path[depth-1]
		calledByHandler := r.p.Handlers.IsDelegate(call.Func.Symbol) || takesMessage(r.p, call.Func)
		switch {
		case takesMessage(r.p, f), f.ErrResult >= 0 && calledByHandler:
			return true
		case onErrorPath(call): // it answers another failure
			return false
		case r.hasCheckedWork(call, (*cfg.Graph).OnSamePath): // its caller has other work
			return false
		case r.hasCheckedWork(own, (*cfg.Graph).Before): // its own work is already done
			return false
		}
	}
	return true
}

// hasCheckedWork reports whether a call in the given relation to at does work and returns an
// error that is used. That call may be the purpose of the function.
func (r rule) hasCheckedWork(at ir.Call, related func(g *cfg.Graph, other, at *ir.Node) bool) bool {
	if guard.IsInboxDo(at.Func) {
		return false
	}
	for n := range at.Func.Calls() {
		if n == at.Node || n.Kind != ir.NodeCall || n.ErrIgnored || r.dropped[n] {
			continue
		}
		other := ir.Call{Func: at.Func, Node: n}
		if r.messages.DoesWork(other) && related(cfg.GraphOf(at.Func), n, at.Node) && !onErrorPath(other) {
			return true
		}
	}
	return false
}

// requestedIncrement is like requestedEffect, for a write that adds to a column.
func requestedIncrement(at ir.Call) bool {
	adds := func(e *ir.Effect) bool { return e.Kind == catalog.Write && len(store.IncrementedColumns(e)) > 0 }
	return at.Node.HasEffect(adds) && settlement.RequestedEffect(at)
}

// takesMessage reports whether f or an enclosing function receives a message.
func takesMessage(p *engine.Result, f *ir.Func) bool {
	for ; f != nil; f = p.IR.Funcs[f.Parent] {
		if p.IsHandler(f) || f.Message >= 0 {
			return true
		}
	}
	return false
}

// fetchesForCaller reports whether f receives a message and returns it, with or without
// acknowledging it, rather than handling it.
func (r rule) fetchesForCaller(f *ir.Func) bool {
	if r.p.Handlers.WrapsReceive(f) || r.receivesOnlyInCallback(f) {
		return true
	}
	h, _ := r.p.Handlers.Root(f.Symbol)
	if h.Receive == nil || h.Receive.InLoop || r.p.Summary.Reach(f.Symbol)&(settlement.DurableKinds|ir.CallsParam) != 0 {
		return false
	}
	hasData := len(f.Results) > 0 && f.ErrResult != 0 && f.BoolResult != 0
	return hasData && len(f.ResultLineage) > 0 && r.tracer.Local(f, f.ResultLineage[0]).Has(ir.FromMessage)
}

// receivesOnlyInCallback reports whether f merely runs a function of its caller that receives, as when it lends a connection.
func (r rule) receivesOnlyInCallback(f *ir.Func) bool {
	receivesItself := func(n *ir.Node) bool {
		return n.Delivery || n.IsCall() && !n.CallsParameter() && summary.CallReaches(r.p.Summary, n, ir.Receives)
	}
	_, isHandler := r.p.Handlers.Root(f.Symbol)
	return !isHandler && f.Any((*ir.Node).CallsParameter) && !f.Any(receivesItself)
}

// isOnlyWork reports whether the handler of w checks no other work. Discarding the error of
// w then cannot mean that the step is optional.
func (r rule) isOnlyWork(w paths.Witness) bool {
	for _, at := range w.Path {
		if r.hasCheckedWork(at, (*cfg.Graph).OnSamePath) || onErrorPath(at) {
			return false
		}
		if at.Node.ErrIgnored {
			break
		}
	}
	return true
}

// isExpendable reports whether the loss of the effect of ev is acceptable.
func (r rule) isExpendable(ev paths.Event) bool {
	return classify.IsExpendable(ev.Effect) && !r.messages.IsSoleWork(ev.Node)
}

// loggingName finds a name that suggests that the effect of w is a log or telemetry.
func (r rule) loggingName(w paths.Witness) heuristic.Match {
	if r.messages.IsSoleWork(w.Leaf()) {
		return heuristic.Match{}
	}
	return cmp.Or(guard.AuditLogName(w.Path), guard.TelemetryName(w))
}

// onlyMarksProcessed reports whether the handler's call does nothing but record
// that the message was processed.
func (r rule) onlyMarksProcessed(failed paths.Witness) bool {
	return slices.ContainsFunc(failed.Path, func(l ir.Call) bool {
		return r.p.Handlers.Reaches(l.Func.Symbol) && r.checks.OnlyMarksProcessed(l.Func, l.Node)
	})
}

// republishes reports whether w is a publish that answers the failure of another call.
func republishes(w paths.Witness) bool {
	return w.Effect != nil && w.Effect.Kind == catalog.Publish && !w.Effect.Transient && slices.ContainsFunc(w.Path, onErrorPath)
}

func onErrorPath(at ir.Call) bool { return cfg.GraphOf(at.Func).OnErrorPath(at.Node) }

// after reports whether some path runs a after b.
func after(g *cfg.Graph, a, b *ir.Node) bool { return g.Before(b, a) }
