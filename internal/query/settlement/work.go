package settlement

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file tells the work that a message requests from the logs and records beside it.

// DurableKinds holds the effects that outlast a delivery.
const DurableKinds = ir.Writes | ir.Publishes | ir.WritesOutbox | ir.CallsExternal

// DoesWork reports whether a call may do what a message requests.
func (c *Evaluator) DoesWork(at ir.Call) bool {
	if at.Node.Iface != "" && c.CallsDecorated(at) {
		return true
	}
	return c.worksAt(at) || at.Node.ErrResult && paths.IsHandlerCallback(c.p, at.Func, at.Node)
}

// WorksWithin reports whether f or its callees have an effect that a message may request.
func (c *Evaluator) WorksWithin(f *ir.Func) bool {
	return memo.Visit(&c.within, f, func() bool {
		return f.Any(func(n *ir.Node) bool { return n.IsCall() && c.worksAt(ir.Call{Func: f, Node: n}) })
	})
}

// worksAt is like WorksWithin for one call.
func (c *Evaluator) worksAt(call ir.Call) bool {
	return RequestedEffect(call) || slices.ContainsFunc(c.callees(call.Node), c.WorksWithin)
}

// callees returns the functions that n may run, including callbacks passed to it.
func (c *Evaluator) callees(n *ir.Node) []*ir.Func { return c.p.Calls.Edges().Callees[n] }

// CallsDecorated reports whether a call runs the handler for which an enclosing function returns a replacement:
//
//	func logged(next Handler) Handler { return func(m Message) error { return next(m) } }
func (c *Evaluator) CallsDecorated(at ir.Call) bool {
	n, callee := at.Node, at.Node.Dynamic
	if n.Iface != "" && n.Recv {
		callee = n.Args[0]
	}
	for callee != nil && callee.Kind == ir.ValueCell {
		callee = callee.Of[0]
	}
	hasHandlerResult := n.ErrResult && !n.DataResult
	isCaptured := callee != nil && callee.Kind == ir.ValueFree
	if !hasHandlerResult || !isCaptured {
		return false
	}
	for f := c.p.IR.Funcs[at.Func.Parent]; f != nil; f = c.p.IR.Funcs[f.Parent] {
		for _, param := range f.Params {
			if param.Name == at.Func.Free[callee.Index].Name { // the capture is matched by name
				return slices.Contains(f.Results, param.Type)
			}
		}
	}
	return false
}

// RequestedEffect reports whether a call has a durable effect other than a log or cache.
func RequestedEffect(at ir.Call) bool {
	return at.Node.HTTPMethod() != "GET" && at.Node.HasEffect(func(e *ir.Effect) bool {
		return ir.KindOf(e)&DurableKinds != 0 && !classify.IsExpendable(e) && !RecordsMessageID(e)
	})
}

// RecordsMessageID reports whether e only claims or records a message, which is not the work that
// the message requests.
func RecordsMessageID(e *ir.Effect) bool {
	if e.Kind != catalog.Write || !guard.InsertsOnlyKeys(e) {
		return false
	}
	columns, _ := e.Columns()
	claimsByID := guard.IsClaimingInsert(e) && slices.ContainsFunc(columns, heuristic.MessageIDColumn.Matches)
	return claimsByID || heuristic.InboxTable.Matches(e.Table)
}

// AddsRow reports whether e stores a new row, which may hold the message.
func AddsRow(e *ir.Effect) bool {
	if e.Kind == catalog.Write {
		return e.Op == catalog.Insert || e.Op == catalog.Upsert
	}
	return e.Kind == catalog.OutboxWrite
}

// StoresEvent reports whether e hands an event to a queue or a table of jobs, which keeps it.
func (c *Evaluator) StoresEvent(e *ir.Effect) bool {
	isQueued := e.Kind == catalog.OutboxWrite || e.Kind == catalog.Publish && !e.Transient
	return isQueued || AddsRow(e) && c.p.Handlers.IsOnQueue(e)
}

// IsSoleWork reports whether n is an insert that is named like a log, but is all that its handlers do.
func (c *Evaluator) IsSoleWork(n *ir.Node) bool { return c.soleWork()[n] }

// findSoleWork returns the inserts with a log-like name that only handlers without any
// other effect reach. For the consumer of an audit service, the log is the state.
func (c *Evaluator) findSoleWork() map[*ir.Node]bool {
	isLog := func(e *ir.Effect) bool {
		return e.Kind == catalog.Write && e.Op == catalog.Insert && e.Auxiliary.Kind == ir.LabelByName && !heuristic.InboxTable.Matches(e.Table)
	}
	callees := func(f *ir.Func) (out []*ir.Func) {
		for n := range f.All() {
			out = append(out, c.callees(n)...)
		}
		return out
	}
	isOtherWork := func(n *ir.Node) bool {
		unresolvedNext := guard.CallsNext(n) && len(c.callees(n)) == 0
		return n.IsCall() && (unresolvedNext || n.HasEffect(func(e *ir.Effect) bool { return ir.KindOf(e)&DurableKinds != 0 && !isLog(e) }))
	}
	hasOtherWork := func(f *ir.Func) bool { return f.Any(isOtherWork) }
	roots := map[bool][]*ir.Func{} // by whether they only log
	for f := range c.p.IR.All() {
		if h, ok := c.p.Handlers.HandlerFor(f.Symbol); ok {
			isLogger := h.Discovery != handlers.ByWebhook && !cfg.Reaches(hasOtherWork, callees, f)
			roots[isLogger] = append(roots[isLogger], f)
		}
	}
	sole := map[*ir.Node]bool{}
	for _, isLogger := range []bool{true, false} {
		for f := range cfg.Reachable(callees, roots[isLogger]...) {
			for n := range f.All() {
				if n.HasEffect(isLog) {
					sole[n] = isLogger
				}
			}
		}
	}
	return sole
}

// OnlyLogs reports whether the last call of w writes a log or an audit record, or reports an error. That
// tells of a failure, but nothing does the work again from it, as from a dead letter.
func (c *Evaluator) OnlyLogs(w paths.Witness) bool {
	isLogTable := func(e *ir.Effect) bool { return e.Op == catalog.Insert && classify.IsExpendable(e) }
	switch leaf := w.Leaf(); {
	case IsDeadLetter(w), leaf.HasEffect(republishes):
		return false
	case leaf.HasEffect(isLogTable), c.ReportsError(w):
		return true
	}
	return !c.IsSoleWork(w.Leaf()) && guard.AuditLogName(w.Path).OK()
}

// ReportsError reports whether w is a call of another service, such as a chat, in a helper that is
// told of a failure and has no result:
//
//	if err := save(o); err != nil { alerts.Errorf("saving: %v", err); return }
//
// A write, or a publish to a known broker, may keep the message and does not count.
func (c *Evaluator) ReportsError(w paths.Witness) bool {
	callsService := func(e *ir.Effect) bool { return e.Kind == catalog.SideEffect || e.Kind == catalog.Publish && e.ByName }
	isToldOfFailure := func(at ir.Call) bool {
		switch n := at.Node; {
		case n.ErrResult, n.BoolResult, n.DataResult, !cfg.GraphOf(at.Func).OnErrorPath(at.Node):
			return false
		case slices.ContainsFunc(c.callees(n), TakesError), heuristic.LogLevel.Matches(heuristic.Unqualified(n.Text)):
			return true
		default: // a helper that is given the message and not the error may be a fallback
			return !c.PassesMessage(at.Func, n)
		}
	}
	return w.Leaf().HasEffect(callsService) && slices.ContainsFunc(w.Path, isToldOfFailure) && !IsDeadLetter(w)
}

// IsDeadLetter reports whether w may send a dead letter. One of several possible topics is enough.
func IsDeadLetter(w paths.Witness) bool {
	return guard.DeadLetterName(w).OK() || len(w.Path) > 0 && heuristic.DeadLetterName.Find(guard.TopicNames(w.Leaf().Topics())...).OK()
}

// TakesError reports whether f has a parameter of type error.
func TakesError(f *ir.Func) bool {
	return slices.ContainsFunc(f.Params, func(q ir.Param) bool { return q.Type == "error" })
}

// PassesMessage reports whether an argument of n depends on the message.
func (c *Evaluator) PassesMessage(f *ir.Func, n *ir.Node) bool {
	return c.chains.From.OfArgs(f, n).Has(ir.FromMessage)
}

// IsOnlyQueued reports whether w is a publish that only its broker can make fail.
func IsOnlyQueued(w paths.Witness) bool {
	return w.Effect != nil && (w.Effect.Kind == catalog.PublishChannel || CannotFail(w.Leaf()))
}

// CannotFail reports whether the call n has no result that could tell of a failure.
func CannotFail(n *ir.Node) bool { return !n.ErrResult && !n.DataResult && !n.BoolResult }
