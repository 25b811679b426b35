package earlyack

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/engine"
	"github.com/deliverylint/deliverylint/internal/explain"
	"github.com/deliverylint/deliverylint/internal/guard"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/limit"
	"github.com/deliverylint/deliverylint/internal/paths"
	"github.com/deliverylint/deliverylint/internal/summary"
	"github.com/deliverylint/deliverylint/internal/verdict"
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
		case s.Category == madeUp:
			facts.compensated[s.ReportedFrame().Node] = true
		case isWorked(&s):
			facts.afterEffect[s.Second.Leaf()] = true
		}
	}
	return facts
}

func isWorked(s *paths.Candidate) bool { return strings.HasPrefix(s.Category, worked) }

// exemption returns the reason why candidate s is not reported, if there is one.
func (r rule) exemption(s *paths.Candidate, facts pathFacts) verdict.Reason {
	if loses(s) && facts.compensated[s.ReportedFrame().Node] {
		return verdict.OptionalStep.With("another effect follows the failure")
	}
	if facts.afterEffect[s.First.Leaf()] {
		if why := r.checkpoint(s); why.IsValid() {
			return why
		}
	}
	return r.localExemption(s)
}

// Rank prefers a candidate that would be reported, and an explicit ack or return
// to a later offset commit.
func (r rule) Rank(s *paths.Candidate) int {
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
	case r.notes(w):
		return verdict.RecordFailure.Reason()
	case slices.ContainsFunc(w.Path, func(at paths.Frame) bool { return at.Node.Periodic }):
		return verdict.OptionalStep.With("the write runs once for many messages")
	}
	names := w.Effect.TableNames()
	for _, at := range w.Path {
		names = append(names, at.Func.Name, at.Node.Text)
	}
	m := cmp.Or(heuristic.CheckpointName.Find(names...), heuristic.RunTable.Find(names...))
	if w.Effect.Op == catalog.Update {
		m = cmp.Or(m, heuristic.JobStatusTable.Find(names...))
	}
	return m.Reason(verdict.AuxiliaryName)
}

// localExemption is the part of exemption that does not depend on other candidates.
func (r rule) localExemption(s *paths.Candidate) verdict.Reason {
	first, second := s.First, s.Second
	kind := first.Leaf().Kind
	switch {
	case s.Category == beforeEffect && second.Node() == first.Node():
		return verdict.AckAfterEffects.With("the effect belongs to the next message")
	case kind != ir.NodeGo && (opted(first) || opted(second)):
		return verdict.AckOption.Reason()
	case second.Node().Kind == ir.NodeReturn && r.ways.HandlerIgnoresPayload(second.Path[0].Func):
		return verdict.TriggerOnly.Reason()
	case loses(s):
		return r.failureExemption(s)
	case s.Category != beforeEffect && s.Category != autoAck:
		return verdict.Reason{}
	}
	if m := loggingName(second); m.OK() || s.Category == autoAck {
		return m.Reason(verdict.TelemetryName)
	}
	for _, at := range second.Path {
		if m := heuristic.AckRecordFunc.Find(at.Node.Text); m.OK() && s.AtFirst {
			return m.Reason(verdict.AuxiliaryName)
		}
	}
	switch f := s.ReportedFrame().Func; {
	case (kind == ir.NodeSend || kind == ir.NodeBuffer) && summary.IsNoOpMethod(f):
		return verdict.OptionalStep.With(f.Name + " is named like an in-memory or no-op implementation")
	case kind == ir.NodeGo && !answers(r.p, first, len(first.Path)-1):
		return verdict.OptionalStep.With("a helper runs it in the background")
	}
	return verdict.Reason{}
}

// failureExemption returns a reason if the failure of s need not cause a redelivery.
func (r rule) failureExemption(s *paths.Candidate) verdict.Reason {
	failure, end, at := s.First, s.Second, s.ReportedFrame()
	e := failure.Effect
	switch {
	case failure.Dropped && !guard.DeadLetterName(failure).OK():
		return verdict.ErrorIgnored.Reason()
	case end.Node().Response == ir.ResponseAccepted && !r.p.Handlers.RespondsToWebhook(end.Path[0].Func) && (e == nil || e.Kind != catalog.Publish || e.ByName):
		return verdict.OptionalStep.With("the request is not a message")
	case loggingName(failure).OK():
		return loggingName(failure).Reason(verdict.TelemetryName)
	case r.notes(failure):
		return verdict.RecordFailure.Reason()
	case e != nil && e.Kind == catalog.Read && !r.needs(failure):
		return verdict.OptionalStep.With("the read's error is classified, or no effect depends on it")
	case !owes(r.p, failure):
		return verdict.OptionalStep.With("a helper does not return the error")
	case e != nil && e.Op == catalog.Update && r.d.HandlesTerminalError(at.Func, at.Node):
		return verdict.OptionalStep.With("the write records a terminal error")
	case decides(r.p, s):
		return verdict.OptionalStep.With("another path requeues the message")
	case refuses(end) && end.Effect.Broker == "amqp" && !r.p.Store.LosesRejected(),
		refuses(end) && (end.Effect.Broker != "amqp" || s.Category == onFailure) && !guard.DeadLetterName(failure).OK():
		return verdict.Rejected.With(end.Node().Text).At(end.Node().Pos.Start())
	}
	return verdict.Reason{}
}

// loggingName finds a name that suggests that the effect of w is a log or telemetry.
func loggingName(w paths.Witness) heuristic.Match {
	return cmp.Or(guard.AuditLogName(w.Path), guard.TelemetryName(w))
}

// loses: the story is that of a failure after which the delivery doesn't come again.
func loses(s *paths.Candidate) bool { return s.Category == onFailure || s.Category == givenUp }

// opted: an option decides about a call on the way.
func opted(w paths.Witness) bool {
	return slices.ContainsFunc(w.Path, func(l paths.Frame) bool { return l.Node.UnderAutoAck })
}

// refuses: the delivery is not acked, but given up.
func refuses(w paths.Witness) bool { return w.Effect != nil && w.Effect.Kind == catalog.Nack }

// notes reports whether what fails does nothing but note that the delivery was handled,
// at the end of who takes it: what it is about has come about. Further down a row that is
// made where there is none is part of the work.
func (r rule) notes(failed paths.Witness) bool {
	return slices.ContainsFunc(failed.Path, func(l paths.Frame) bool { return takes(r.p, l.Func) && r.d.OnlyMarksProcessed(l.Func, l.Node) })
}

// owes reports whether the place that hides a failure is one that answers for the
// delivery: what takes it, or what that calls. Further down
// a function that can't tell of a failure is made for steps that may fail. A dead
// letter is owed wherever it is put aside.
func owes(p *engine.Result, failed paths.Witness) bool {
	return guard.DeadLetterName(failed).OK() || answers(p, failed, failed.Depth())
}

// answers: the function at a level of the way does.
func answers(p *engine.Result, failed paths.Witness, at int) bool {
	if at == 0 {
		return true
	}
	f, above := failed.Path[at].Func, failed.Path[at-1].Func
	passed := p.Handlers.IsDelegate(above.Symbol)
	return at == 1 || takes(p, f) || f.ErrResult >= 0 && (passed || takes(p, above))
}

// decides: after the failure the delivery may also be given back, in the function that
// has met it, or in the one that acks and is told of it. One that is dropped may have
// been put aside; where nothing is, only what comes again counts.
func decides(p *engine.Result, s *paths.Candidate) bool {
	back := func(e *ir.Effect) bool {
		return e.Kind == catalog.Requeue || e.Kind == catalog.Nack && !(e.Drops && refuses(s.Second))
	}
	path := s.Second.Path
	if s.First.ReportedFrame().Func == path[0].Func && s.First.ReportedFrame().MayFollowError(p.Program, back) {
		return true
	}
	return slices.ContainsFunc(path, func(l paths.Frame) bool { return l.Node.Dynamic != nil && mayRun(p, l, back) }) ||
		slices.ContainsFunc(path[1:], func(l paths.Frame) bool { return has(l.Func, back) })
}

// mayRun reports whether the function value that is called may be one that has some effects.
func mayRun(p *engine.Result, l paths.Frame, which func(*ir.Effect) bool) bool {
	return slices.ContainsFunc(explain.Callees(p.Program, l.Func, l.Node), func(c explain.Callee) bool { return c.Func != nil && has(c.Func, which) })
}

func has(f *ir.Func, which func(*ir.Effect) bool) bool {
	return slices.ContainsFunc(f.Nodes, func(n *ir.Node) bool { return n != nil && n.HasEffect(which) })
}

// needs: an effect hangs on what is read, and the code doesn't tell a row that isn't there
// from a store that can't be asked.
func (r rule) needs(read paths.Witness) bool {
	at := read.Depth()
	return !r.d.TestsErrorKind(read.Path[at].Func, read.Path[at].Node) &&
		slices.ContainsFunc(read.Path[at:], func(l paths.Frame) bool { return r.d.HasEffectAfter(l.Func, l.Node) })
}

// takes: the function, or the one that a literal stands in, is given a delivery.
func takes(p *engine.Result, f *ir.Func) bool {
	for range limit.ClosureNesting.Max() {
		if f == nil {
			return false
		}
		if _, ok := p.Handlers.HandlerFor(f.Symbol); ok || f.Message >= 0 {
			return true
		}
		f = p.IR.Funcs[f.Parent]
	}
	if f != nil {
		p.IR.Limits.Record(limit.ClosureNesting, f.Symbol)
	}
	return false
}
