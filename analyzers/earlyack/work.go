package earlyack

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file tells the work that a message requests from the steps beside it.

const durableKinds = ir.Writes | ir.Publishes | ir.WritesOutbox | ir.CallsExternal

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
		if r.doesWork(other) && related(cfg.GraphOf(at.Func), n, at.Node) && !onErrorPath(other) {
			return true
		}
	}
	return false
}

// doesWork reports whether a call may do what a message requests.
func (r rule) doesWork(at ir.Call) bool {
	if at.Node.Iface != "" && r.callsDecorated(at) {
		return true
	}
	return r.work.At(at) || at.Node.ErrResult && paths.IsHandlerCallback(r.p.Program, at.Func, at.Node)
}

// requestedEffect reports whether a call has a durable effect other than a log or cache.
func requestedEffect(at ir.Call) bool {
	return at.Node.HTTPMethod() != "GET" && at.Node.HasEffect(func(e *ir.Effect) bool {
		return ir.KindOf(e)&durableKinds != 0 && !classify.IsExpendable(e) && !recordsMessageID(e)
	})
}

// requestedIncrement is like requestedEffect, for a write that adds to a column.
func requestedIncrement(at ir.Call) bool {
	adds := func(e *ir.Effect) bool { return e.Kind == catalog.Write && len(store.IncrementedColumns(e)) > 0 }
	return at.Node.HasEffect(adds) && requestedEffect(at)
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
	if r.p.Handlers.WrapsReceive(f) {
		return true
	}
	h, _ := r.p.Handlers.Root(f.Symbol)
	if h.Receive == nil || h.Receive.InLoop || r.p.Summary.Reach(f.Symbol)&(durableKinds|ir.CallsParam) != 0 {
		return false
	}
	hasData := len(f.Results) > 0 && f.ErrResult != 0 && f.BoolResult != 0
	return hasData && len(f.ResultLineage) > 0 && r.tracer.Local(f, f.ResultLineage[0]).Has(ir.FromMessage)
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

// recordsMessageID reports whether e only claims or records a message, which is not the work that
// the message requests.
func recordsMessageID(e *ir.Effect) bool {
	if e.Kind != catalog.Write || !guard.InsertsOnlyKeys(e) {
		return false
	}
	columns, _ := e.Columns()
	claimsByID := guard.IsClaimingInsert(e) && slices.ContainsFunc(columns, heuristic.MessageIDColumn.Matches)
	return claimsByID || heuristic.InboxTable.Matches(e.Table)
}

// isExpendable reports whether the loss of the effect of ev is acceptable.
func (r rule) isExpendable(ev paths.Event) bool {
	return classify.IsExpendable(ev.Effect) && !r.soleWork[ev.Node]
}

// findSoleWork returns the inserts with a log-like name that only handlers without any
// other effect reach. For the consumer of an audit service, the log is the state.
func findSoleWork(pass *check.Pass) map[*ir.Node]bool {
	isLog := func(e *ir.Effect) bool {
		return e.Kind == catalog.Write && e.Op == catalog.Insert && e.Auxiliary.Kind == ir.LabelByName && !heuristic.InboxTable.Matches(e.Table)
	}
	otherWork := pass.NewProbe(func(at ir.Call) bool {
		unresolvedNext := guard.CallsNext(at.Node) && len(pass.Callees(at.Node)) == 0
		return unresolvedNext || at.Node.HasEffect(func(e *ir.Effect) bool { return ir.KindOf(e)&durableKinds != 0 && !isLog(e) })
	})
	roots := map[bool][]*ir.Func{} // by whether they only log
	for f := range pass.Prog.IR.All() {
		if h, ok := pass.Prog.Handlers.HandlerFor(f.Symbol); ok {
			onlyLogs := h.Discovery != handlers.ByWebhook && !otherWork.Within(f)
			roots[onlyLogs] = append(roots[onlyLogs], f)
		}
	}
	callees := func(f *ir.Func) (out []*ir.Func) {
		for n := range f.All() {
			out = append(out, pass.Callees(n)...)
		}
		return out
	}
	sole := map[*ir.Node]bool{}
	for _, onlyLogs := range []bool{true, false} {
		for f := range cfg.Reachable(callees, roots[onlyLogs]...) {
			for n := range f.All() {
				if n.HasEffect(isLog) {
					sole[n] = onlyLogs
				}
			}
		}
	}
	return sole
}

// loggingName finds a name that suggests that the effect of w is a log or telemetry.
func (r rule) loggingName(w paths.Witness) heuristic.Match {
	if r.soleWork[w.Leaf()] {
		return heuristic.Match{}
	}
	return cmp.Or(guard.AuditLogName(w.Path), guard.TelemetryName(w))
}

// onlyLogs reports whether the last call of w writes a log or an audit record, or reports an error. That
// tells of a failure, but nothing does the work again from it, as from a dead letter.
func (r rule) onlyLogs(w paths.Witness) bool {
	isLogTable := func(e *ir.Effect) bool { return e.Op == catalog.Insert && classify.IsExpendable(e) }
	switch leaf := w.Leaf(); {
	case isDeadLetter(w), leaf.HasEffect(func(e *ir.Effect) bool { return e.Republishes }):
		return false
	case leaf.HasEffect(isLogTable), r.reportsError(w):
		return true
	}
	return !r.soleWork[w.Leaf()] && guard.AuditLogName(w.Path).OK()
}

// reportsError reports whether w is a call of another service, such as a chat, in a helper that is
// told of a failure and has no result:
//
//	if err := save(o); err != nil { alerts.Errorf("saving: %v", err); return }
//
// A write, or a publish to a known broker, may keep the message and does not count.
func (r rule) reportsError(w paths.Witness) bool {
	callsService := func(e *ir.Effect) bool { return e.Kind == catalog.SideEffect || e.Kind == catalog.Publish && e.ByName }
	isToldOfFailure := func(at ir.Call) bool {
		switch n := at.Node; {
		case n.ErrResult, n.BoolResult, n.DataResult, !onErrorPath(at):
			return false
		case slices.ContainsFunc(r.pass.Callees(n), takesError), heuristic.LogLevel.Matches(heuristic.Unqualified(n.Text)):
			return true
		default: // a helper that is given the message and not the error may be a fallback
			return !r.passesMessage(at.Func, n)
		}
	}
	return w.Leaf().HasEffect(callsService) && slices.ContainsFunc(w.Path, isToldOfFailure) && !isDeadLetter(w)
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
