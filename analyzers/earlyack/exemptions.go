package earlyack

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/check/explain"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// pathFacts holds what the auxiliary candidates show about other paths.
type pathFacts struct {
	// compensated holds the calls after whose failure another effect succeeds on
	// some path. The call is then optional, or its failure is recorded.
	compensated map[*ir.Node]bool
	// afterEffect holds the acks that follow an effect on some path.
	afterEffect map[*ir.Node]bool
}

func collectFacts(candidates []paths.Candidate) pathFacts {
	facts := pathFacts{map[*ir.Node]bool{}, map[*ir.Node]bool{}}
	for _, s := range candidates {
		switch {
		case s.Category == compensated:
			if !s.First.Dropped || !s.Second.Dropped || republishes(s.First) {
				facts.compensated[s.ReportedFrame().Node] = true
			}
		case isEffectBeforeAck(&s):
			facts.afterEffect[s.Second.Leaf()] = true
		}
	}
	return facts
}

func isEffectBeforeAck(s *paths.Candidate) bool {
	return strings.HasPrefix(s.Category, effectBeforeAck)
}

// exemption returns the reason why candidate s is not reported, if there is one.
func (r rule) exemption(s *paths.Candidate, facts pathFacts) verdict.Reason {
	if isFailureLoss(s) && facts.compensated[s.ReportedFrame().Node] {
		return verdict.OptionalStep.With("another effect follows the failure")
	}
	if facts.afterEffect[s.First.Leaf()] {
		if why := r.checkpoint(s); why.IsValid() {
			return why
		}
	}
	return r.localExemption(s)
}

// rank prefers a candidate that would be reported, and an explicit ack or return
// to a later offset commit.
func (r rule) rank(s *paths.Candidate) int {
	switch {
	case r.checkpoint(s).IsValid() || r.localExemption(s).IsValid():
		return 0
	case s.Category == onFailure && (s.Second.Effect == nil || s.Second.Effect.Kind != catalog.Ack) && s.Second.Node().Kind != ir.NodeReturn:
		return 1
	}
	return 2
}

// checkpoint returns a reason if the effect after an ack only records progress.
func (r rule) checkpoint(s *paths.Candidate) verdict.Reason {
	w := s.Second
	switch {
	case s.Category != beforeEffect || !s.AtFirst || w.Effect == nil:
		return verdict.Reason{}
	case r.onlyMarksProcessed(w):
		return verdict.RecordFailure.Reason()
	case slices.ContainsFunc(w.Path, func(at paths.Frame) bool { return at.Node.Periodic }):
		return verdict.OptionalStep.With("the write runs once for many messages")
	}
	return verdict.Reason{}
}

// localExemption is the part of exemption that does not depend on other candidates.
func (r rule) localExemption(s *paths.Candidate) verdict.Reason {
	first, second := s.First, s.Second
	kind := first.Leaf().Kind
	switch {
	case s.Category == beforeEffect && second.Node() == first.Node():
		return verdict.AckAfterEffects.With("the effect belongs to the next message")
	case kind != ir.NodeGo && (underAutoAckOption(first) || underAutoAckOption(second)):
		return verdict.AckOption.Reason()
	case second.Node().Kind == ir.NodeReturn && r.guards.HandlerIgnoresPayload(second.Path[0].Func):
		return verdict.TriggerOnly.Reason()
	case isFailureLoss(s):
		return r.failureExemption(s)
	case s.Category != beforeEffect && s.Category != autoAck:
		return verdict.Reason{}
	}
	if m := r.loggingName(second); m.OK() || s.Category == autoAck {
		return m.Reason(verdict.TelemetryName)
	}
	switch f := s.ReportedFrame().Func; {
	case (kind == ir.NodeSend || kind == ir.NodeBuffer) && summary.IsNoOpMethod(f):
		return verdict.OptionalStep.With(f.Name + " is named like an in-memory or no-op implementation")
	case kind == ir.NodeBuffer && acksWhileFlushing(first.Leaf(), second):
		return verdict.OptionalStep.With("the code that flushes the buffer acknowledges the message")
	case kind == ir.NodeGo && r.p.Summary.Reach(first.Leaf().Static)&(ir.Reads|durableKinds|ir.CallsParam|ir.AccessesDurableKeys) == ir.Reads:
		return verdict.OptionalStep.With("the goroutine only reads")
	case kind == ir.NodeGo && (!r.isResponsible(first, len(first.Path)-1) ||
		!r.passesMessage(first.Path[len(first.Path)-1].Func, first.Leaf()) && !slices.ContainsFunc(first.Path, r.passesWork)):
		return verdict.OptionalStep.With("a helper runs it in the background")
	}
	return verdict.Reason{}
}

// acksWhileFlushing reports whether ack is in a callee that reads the given buffer or
// is passed its messages. The message has then left the buffer.
func acksWhileFlushing(buffer *ir.Node, ack paths.Witness) bool {
	reads := func(f *ir.Func) bool { return slices.Contains(f.BuffersRead, summary.ChannelKey(buffer.Args[0])) }
	for i, callee := range ack.Path[1:] {
		if reads(callee.Func) || reads(ack.Path[i].Func) && slices.ContainsFunc(callee.Func.Params, func(q ir.Param) bool { return q.HoldsMessages }) {
			return true
		}
	}
	return false
}

// failureExemption returns a reason if the failure of s need not cause a redelivery.
func (r rule) failureExemption(s *paths.Candidate) verdict.Reason {
	failure, end, at := s.First, s.Second, s.ReportedFrame()
	e := failure.Effect
	switch {
	case failure.Dropped && !guard.DeadLetterName(failure).OK() && !r.isOnlyWork(failure) && !republishes(failure):
		return verdict.ErrorIgnored.Reason()
	case end.Node().Response == ir.ResponseAccepted && !r.answersWebhook(end.Path[0].Func) && (e == nil || e.Kind != catalog.Publish || e.ByName):
		return verdict.OptionalStep.With("the request is not a message")
	case r.loggingName(failure).OK():
		return r.loggingName(failure).Reason(verdict.TelemetryName)
	case r.onlyMarksProcessed(failure):
		return verdict.RecordFailure.Reason()
	case e != nil && e.Kind == catalog.Read && !r.isRequiredRead(failure):
		return verdict.OptionalStep.With("no effect depends on the read")
	case !guard.DeadLetterName(failure).OK() && !r.isResponsible(failure, failure.Depth()),
		end.Node().Kind == ir.NodeReturn && end.Node().FinalError() == "" && cfg.PropagatesError(at.Func, at.Node) && !failure.StopsRedelivery():
		return verdict.OptionalStep.With("a helper does not return the error")
	case e != nil && e.Op == catalog.Update && r.checks.HandlesTerminalError(at.Func, at.Node):
		return verdict.OptionalStep.With("the write records a terminal error")
	case failsUnlessCanceled(at):
		return verdict.OptionalStep.With("the error is returned unless the context is done")
	case signalsFailure(s):
		return verdict.OptionalStep.With("the acknowledgement depends on a result that reports the failure")
	case mayRequeue(r.p, s):
		return verdict.OptionalStep.With("another path requeues the message")
	case isNack(end) && end.Effect.Broker == "amqp" && !r.p.Store.LosesRejected(),
		isNack(end) && (end.Effect.Broker != "amqp" || s.Category == onFailure) && !guard.DeadLetterName(failure).OK():
		return verdict.Rejected.With(end.Node().Text).At(end.Node().Pos.Start())
	}
	return verdict.Reason{}
}

// loggingName finds a name that suggests that the effect of w is a log or telemetry.
func (r rule) loggingName(w paths.Witness) heuristic.Match {
	if r.soleWork[w.Leaf()] {
		return heuristic.Match{}
	}
	return cmp.Or(guard.AuditLogName(w.Path), guard.TelemetryName(w))
}

// isFailureLoss reports whether s is a failure that is not followed by a
// redelivery.
func isFailureLoss(s *paths.Candidate) bool { return s.Category == onFailure || s.Category == givenUp }

// underAutoAckOption reports whether a call on the path depends on an auto-ack
// option.
func underAutoAckOption(w paths.Witness) bool {
	return slices.ContainsFunc(w.Path, func(l paths.Frame) bool { return l.Node.UnderAutoAck })
}

// isNack reports whether w rejects the message.
func isNack(w paths.Witness) bool { return w.Effect != nil && w.Effect.Kind == catalog.Nack }

// onlyMarksProcessed reports whether the handler's call does nothing but record
// that the message was processed.
func (r rule) onlyMarksProcessed(failed paths.Witness) bool {
	return slices.ContainsFunc(failed.Path, func(l paths.Frame) bool {
		return takesMessage(r.p, l.Func) && r.checks.OnlyMarksProcessed(l.Func, l.Node)
	})
}

// republishes reports whether w is a publish that answers the failure of another call.
func republishes(w paths.Witness) bool {
	return w.Effect != nil && w.Effect.Kind == catalog.Publish && !w.Effect.Transient && slices.ContainsFunc(w.Path, onErrorPath)
}

func onErrorPath(at paths.Frame) bool { return cfg.OnErrorPath([]ir.Call{ir.Call(at)}) }

// isResponsible reports whether the function at the given depth of the path is a
// handler, is called by one, or does all the work of such a function. Other helpers are
// taken to be optional.
func (r rule) isResponsible(w paths.Witness, depth int) bool {
	if depth > 1 && guard.IsInboxDo(w.Path[1].Func) { // its callback is part of the handler
		w.Path, depth = w.Path[2:], depth-2
	}
	for own := w.Path[depth]; depth > 1; depth-- {
		f, call := w.Path[depth].Func, w.Path[depth-1]
		if takesMessage(r.p, f) || f.ErrResult >= 0 && (r.p.Handlers.IsDelegate(call.Func.Symbol) || takesMessage(r.p, call.Func)) {
			break
		}
		if onErrorPath(call) || r.hasCheckedWork(call, (*cfg.Graph).OnSamePath) || r.hasCheckedWork(own, (*cfg.Graph).Before) {
			return false
		}
	}
	return true
}

// hasCheckedWork reports whether a call in the given relation to at does work and returns an
// error that is used. That call may be the purpose of the function.
func (r rule) hasCheckedWork(at paths.Frame, related func(g *cfg.Graph, other, at *ir.Node) bool) bool {
	return !guard.IsInboxDo(at.Func) && slices.ContainsFunc(at.Func.Nodes, func(n *ir.Node) bool {
		other := paths.Frame{Func: at.Func, Node: n}
		return n != nil && n != at.Node && n.Kind == ir.NodeCall && !n.ErrIgnored && r.doesWork(other) &&
			related(cfg.NewGraph(at.Func), n, at.Node) && !onErrorPath(other)
	})
}

func (r rule) doesWork(at paths.Frame) bool {
	return requestedEffect(at).IsValid() || paths.IsHandlerCallback(r.p.Program, at.Func, at.Node) && at.Node.ErrResult ||
		slices.ContainsFunc(r.pass.Callees(at.Node), func(f *ir.Func) bool { return r.work.Within(f).IsValid() })
}

// requestedEffect returns a reason if a call has a durable effect other than a log or cache.
func requestedEffect(at paths.Frame) verdict.Reason {
	if at.Node.HTTPMethod() != "GET" && at.Node.HasEffect(func(e *ir.Effect) bool {
		return ir.KindOf(e)&durableKinds != 0 && !classify.IsExpendable(e) && !recordsMessageID(e)
	}) {
		return verdict.OptionalStep.Reason()
	}
	return verdict.Reason{}
}

// failsUnlessCanceled reports whether the error of a call is returned if a test of the
// context is negative, as in err != nil && !canceled(ctx).
func failsUnlessCanceled(at paths.Frame) bool {
	f := at.Func
	testsContext := func(n *ir.Node) bool {
		return len(n.Args) == 1 && n.Args[0] != nil && n.Args[0].Type == "Context" && n.ID > at.Node.ID
	}
	return cfg.MayFollowError(f, at.Node, func(n *ir.Node) bool {
		return n.Kind == ir.NodeReturn && slices.Contains(cfg.Sources(f, n.Err.Key), at.Node) && slices.ContainsFunc(cfg.NewGraph(f).Decisions(n), func(d cfg.Decision) bool {
			return d.Outcome() == ir.No && slices.ContainsFunc(cfg.Sources(f, d.If.Key), testsContext)
		})
	})
}

// mayRequeue reports whether another path after the failure returns the message to
// the broker.
func mayRequeue(p *engine.Result, s *paths.Candidate) bool {
	back := func(e *ir.Effect) bool {
		return e.Kind == catalog.Requeue || e.Kind == catalog.Nack && !(e.Drops && isNack(s.Second))
	}
	path := s.Second.Path
	if s.First.ReportedFrame().Func == path[0].Func && s.First.ReportedFrame().MayFollowError(p.Program, back) {
		return true
	}
	return slices.ContainsFunc(path, func(l paths.Frame) bool { return l.Node.Dynamic != nil && mayRun(p, l, back) }) ||
		slices.ContainsFunc(path[1:], func(l paths.Frame) bool { return settles(p, l.Func, back) })
}

// settles reports whether f has a matching effect, directly or through wrappers of the
// library that do nothing durable.
func settles(p *engine.Result, f *ir.Func, which func(*ir.Effect) bool) bool {
	return cfg.Reaches(func(g *ir.Func) bool { return hasEffect(g, which) }, func(g *ir.Func) (wrappers []*ir.Func) {
		for _, n := range g.Nodes {
			if n == nil || n.Kind > ir.NodeDefer {
				continue
			}
			for _, s := range p.Calls.Resolve(n).Symbols {
				if p.Summary.Reach(s)&(durableKinds|ir.Receives) == ir.Receives {
					wrappers = append(wrappers, p.IR.Funcs[s])
				}
			}
		}
		return wrappers
	}, f)
}

// mayRun reports whether a callee of the function value has a matching effect.
func mayRun(p *engine.Result, l paths.Frame, which func(*ir.Effect) bool) bool {
	return slices.ContainsFunc(explain.Callees(p.Program, l.Func, l.Node), func(c explain.Callee) bool { return c.Func != nil && hasEffect(c.Func, which) })
}

func hasEffect(f *ir.Func, which func(*ir.Effect) bool) bool {
	return slices.ContainsFunc(f.Nodes, func(n *ir.Node) bool { return n != nil && n.HasEffect(which) })
}

// isRequiredRead reports whether an effect depends on the read.
func (r rule) isRequiredRead(read paths.Witness) bool {
	at := read.Depth()
	if f, n := read.Path[at].Func, read.Path[at].Node; r.checks.TestsErrorKind(f, n) && slices.ContainsFunc(f.Nodes, func(m *ir.Node) bool {
		return m != nil && r.doesWork(paths.Frame{Func: f, Node: m}) && slices.ContainsFunc(cfg.NewGraph(f).Decisions(m), func(d cfg.Decision) bool {
			return d.RequiresError() && slices.Contains(cfg.Sources(f, d.If.Key), n)
		})
	}) {
		return false // a missing row has handling of its own, which may be what failed
	}
	return slices.ContainsFunc(read.Path[at:], func(l paths.Frame) bool { return r.checks.HasEffectAfter(l.Func, l.Node) })
}

// takesMessage reports whether f or an enclosing function receives a message.
func takesMessage(p *engine.Result, f *ir.Func) bool {
	for ; f != nil; f = p.IR.Funcs[f.Parent] {
		if _, ok := p.Handlers.HandlerFor(f.Symbol); ok || f.Message >= 0 {
			return true
		}
	}
	return false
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
	columns, _ := e.Columns()
	return e.Kind == catalog.Write && guard.InsertsOnlyKeys(e) &&
		(heuristic.InboxTable.Matches(e.Table) || guard.IsClaimingInsert(e) && slices.ContainsFunc(columns, heuristic.MessageIDColumn.Matches))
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
	otherWork := pass.NewSearch(nil, func(at paths.Frame) verdict.Reason {
		if guard.CallsNext(at.Node) && len(pass.Callees(at.Node)) == 0 || at.Node.HasEffect(func(e *ir.Effect) bool { return ir.KindOf(e)&durableKinds != 0 && !isLog(e) }) {
			return verdict.OptionalStep.Reason()
		}
		return verdict.Reason{}
	})
	roots := map[bool][]*ir.Func{} // by whether they only log
	for _, symbol := range pass.Prog.IR.Order {
		if h, ok := pass.Prog.Handlers.HandlerFor(symbol); ok {
			f := pass.Prog.IR.Funcs[symbol]
			onlyLogs := h.Discovery != handlers.ByWebhook && !otherWork.Within(f).IsValid()
			roots[onlyLogs] = append(roots[onlyLogs], f)
		}
	}
	callees := func(f *ir.Func) (out []*ir.Func) {
		for _, n := range f.Nodes {
			out = append(out, pass.Callees(n)...)
		}
		return out
	}
	sole := map[*ir.Node]bool{}
	for _, onlyLogs := range []bool{true, false} {
		for f := range cfg.Reachable(callees, roots[onlyLogs]...) {
			for _, n := range f.Nodes {
				if n != nil && n.HasEffect(isLog) {
					sole[n] = onlyLogs
				}
			}
		}
	}
	return sole
}
