package earlyack

import (
	"cmp"
	"iter"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/explain"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// Run gives a verdict to every acknowledgement, and records receives without a handler.
func Run(pass *check.Pass) {
	r := newRule(pass)
	w, candidates := pass.WalkAll(r)
	if t := pass.Trace; t != nil {
		t.Steps = slices.DeleteFunc(t.Steps, func(s paths.Step) bool { return !r.p.Handlers.Reaches(s.Path[0].Func.Symbol) })
	}
	c := &checker{rule: r, walker: w, hasCandidate: map[*ir.Func]bool{}}
	c.unchecked = pass.NewSearch(nil, c.uncheckedEffect)
	c.hidden = pass.NewSearch(nil, c.hiddenEffect)
	c.keyWrites = pass.NewSearch(nil, func(at paths.Frame) verdict.Reason {
		if check.SetsDurableKey(at.Node) || claimsKey(at.Node) {
			return verdict.OptionalStep.Reason()
		}
		return verdict.Reason{}
	})
	c.reportCandidates(candidates)
	c.addExplicitAcks()
	c.addImplicitAcks()
	c.addReceives()
}

type checker struct {
	rule
	walker *paths.Walker
	// hasCandidate holds the functions in which a candidate has become a site.
	hasCandidate                 map[*ir.Func]bool
	unchecked, hidden, keyWrites *check.Search
}

func (c *checker) reportCandidates(candidates []paths.Candidate) {
	facts := collectFacts(candidates)
	var violations []paths.Candidate
	for _, s := range candidates {
		if s.Category == compensated || isEffectBeforeAck(&s) {
			continue
		}
		why, declared := c.exemption(&s, facts), c.declaredLoss(s.Func)
		switch {
		case declared.IsValid():
			c.pass.Add(check.CandidateSite(verdict.Ack, &s), declared)
		case !why.IsValid() && c.p.IR.Own[s.ReportedFrame().Func.Package]:
			violations = append(violations, s)
		case why.IsValid() && !why.IsSafe() && c.p.Handlers.Reaches(s.Func.Symbol):
			c.pass.Add(check.CandidateSite(verdict.Ack, &s), why)
		default:
			continue // the acknowledgement is assessed on its own
		}
		c.hasCandidate[s.Func] = true
		for _, at := range s.Site().Path {
			c.hasCandidate[at.Func] = true
		}
	}
	for _, s := range paths.Innermost(violations, violations) {
		c.pass.Report(check.CandidateSite(verdict.Ack, &s), newFinding(&s))
	}
}

// declaredLoss returns a reason if the settings allow all messages that f handles to
// be lost.
func (c *checker) declaredLoss(f *ir.Func) verdict.Reason {
	if intent := c.p.HandlerIntent(f.Symbol); intent.ToleratesLoss() {
		return verdict.DeclaredDelivery.With(intent.Reason)
	}
	return verdict.Reason{}
}

// addExplicitAcks records the acknowledging calls that are not part of a candidate.
func (c *checker) addExplicitAcks() {
	observed := slices.DeleteFunc(c.walker.Observations(), func(o paths.Observation) bool {
		return c.pass.Covers(o.Node()) || c.p.Handlers.IsDeadCode(o.Path[0].Func)
	})
	for _, o := range observed {
		why := verdict.NoHandler.Reason()
		if f := o.Path[0].Func; c.p.Handlers.Reaches(f.Symbol) {
			why = cmp.Or(c.declaredLoss(f), c.pass.LimitWithin(f), c.pass.LimitBefore(o.Path), c.unchecked.Within(f), c.unchecked.Before(o.Path), c.untracedHandoff(o.Path[0]), c.unresolvedMode(f), o.Reason)
		}
		c.pass.Add(check.Site{Kind: verdict.Ack, At: o.ReportedFrame(), Calls: o.Path}, why)
	}
	c.pass.AddUnvisited(verdict.Ack, catalog.Ack)
}

// addImplicitAcks records the handlers whose messages are acknowledged by the library
// or by a dispatcher. The site is the declaration of the handler.
func (c *checker) addImplicitAcks() {
	for _, symbol := range c.p.IR.Order {
		f := c.p.IR.Funcs[symbol]
		h, ok := c.p.Handlers.HandlerFor(symbol)
		if !ok || f.Synthetic || c.hasCandidate[f] {
			continue
		}
		_, isRoot := c.p.Handlers.Root(symbol)
		if isRoot && (h.Ack == ir.AckExplicit || h.Ack == ir.AckOffset) {
			continue
		}
		why := cmp.Or(c.pass.LimitWithin(f), c.unchecked.Within(f))
		if slices.ContainsFunc(f.Nodes, c.handsOff) {
			why = cmp.Or(why, verdict.OptionalStep.With("the handler passes work to another goroutine"))
		}
		switch {
		case !why.IsValid() && c.p.Summary.Reach(symbol)&(durableKinds|ir.CallsParam) == 0:
			why = verdict.NoEffects.Reason()
		case h.Ack == "":
			why = verdict.AckModeUnresolved.Reason()
		case h.Ack == ir.AckAuto || h.Ack == ir.AckNone || h.OnError == ir.Drop:
			why = verdict.AtMostOnce.With(h.Broker)
		}
		decl := paths.Frame{Func: f, Node: &ir.Node{Pos: f.Pos, Text: explain.Title(c.p.Program, f)}}
		c.pass.Add(check.Site{Kind: verdict.Ack, At: decl}, cmp.Or(c.declaredLoss(f), why, verdict.AckAfterEffects.Reason()))
	}
}

// unresolvedMode returns a reason if the library may acknowledge a message before
// the handler f does, depending on an option whose value is unknown.
func (c *checker) unresolvedMode(f *ir.Func) verdict.Reason {
	if h, _ := c.p.Handlers.HandlerFor(f.Symbol); h.MayAckEarly {
		return verdict.AckModeUnresolved.Reason()
	}
	return verdict.Reason{}
}

// untracedHandoff returns a reason if an ack follows a send of the message on a channel
// whose readers are unknown.
func (c *checker) untracedHandoff(ack paths.Frame) verdict.Reason {
	for _, n := range ack.Func.Nodes {
		if n != nil && len(n.Sent()) > 0 && summary.ChannelKey(n.Args[0]) == "" && c.passesMessage(ack.Func, n) && cfg.NewGraph(ack.Func).Before(n, ack.Node) {
			return verdict.OptionalStep.With("the handler passes work to another goroutine")
		}
	}
	return verdict.Reason{}
}

// handsOff reports whether n sends on a channel whose reader has a durable effect.
func (c *checker) handsOff(n *ir.Node) bool {
	return n != nil && n.Kind == ir.NodeSend && c.p.Summary.HasDurableReader(n)
}

const durableKinds = ir.Writes | ir.Publishes | ir.WritesOutbox | ir.CallsExternal

// uncheckedEffect returns a reason if a call may have an effect whose loss the walk
// does not detect.
func (c *checker) uncheckedEffect(at paths.Frame) verdict.Reason {
	n := at.Node
	if guard.IsInboxDo(at.Func) { // it discards only the errors of a duplicate
		return verdict.Reason{}
	}
	durable := check.SetsDurableKey(n) || n.CallsParameter() && (c.passesMessage(at.Func, n) || c.p.Summary.AnyReaches(c.p.Calls.PossibleCallees(at.Func, n), durableKinds))
	for i := range n.Effects {
		if e := &n.Effects[i]; e.Kind == catalog.Begin && !n.ErrIgnored || e.Kind == catalog.Commit || ir.KindOf(e)&durableKinds != 0 && !store.AuxiliaryReason(e).IsSafe() {
			durable = true
		}
	}
	for _, f := range c.pass.Callees(n) {
		durable = durable || c.keyWrites.Within(f).IsValid() || c.p.Summary.Reach(f.Symbol)&durableKinds != 0
	}
	durable = durable || c.pass.WrapsWrite(at)
	if (durable || c.collectsError(at)) && c.hidesError(at) {
		return verdict.ErrorIgnored.With(n.Text)
	}
	why := c.hiddenEffect(at)
	for _, f := range c.pass.Callees(n) {
		why = cmp.Or(why, c.hidden.Within(f))
	}
	// A write behind an unresolved call has no site of its own, so the handler stays unknown.
	if why.IsValid() && why.Code != verdict.CalleeUnresolved && c.gatesAck(at) {
		return verdict.Reason{}
	}
	return why
}

// collectsError reports whether a call returns the error of earlier work: that of the
// goroutines which it waits for, or of the claim on whose result it is called.
func (c *checker) collectsError(at paths.Frame) bool {
	f, n := at.Func, at.Node
	reach := c.p.Summary.Reach(f.Symbol)
	return n.ErrResult && (reach&durableKinds != 0 && !n.ErrIgnored && heuristic.WaitCall.Matches(n.Text) ||
		slices.ContainsFunc(f.Nodes, func(m *ir.Node) bool { return m != nil && claimsKey(m) && n.IsCalledOnResult(m.ID) }))
}

// claimsKey reports whether n claims a key outside the process. A handler that takes a
// failed claim for a duplicate drops the message.
func claimsKey(n *ir.Node) bool {
	return n.KeyAccess != nil && !n.KeyAccess.Memory && n.KeyAccess.Op == ir.KeySetIfAbsent
}

// hidesError reports whether a function continues or returns normally after a call fails,
// without asking for a redelivery.
func (c *checker) hidesError(at paths.Frame) bool {
	f, n := at.Func, at.Node
	switch {
	case n.Kind != ir.NodeCall:
		return n.Kind == ir.NodeDefer && n.HasEffect(func(e *ir.Effect) bool { return e.Kind == catalog.Commit })
	case n.ErrIgnored:
		return true
	case !n.ErrResult && !n.BoolResult || cfg.PropagatesError(f, n) || at.MayFollowError(c.p.Program, rejects):
		return false
	case c.walker.IgnoresError(f, n), cfg.OverwritesError(f, n):
		return true
	case n.ErrEscapes && sendsError(f):
		return true // the walk does not see whether the receiver tests it
	case n.ErrEscapes || f.BoolResult >= 0 || c.p.Summary.Reach(f.Symbol).Has(ir.Receives):
		return false
	}
	return !cfg.MayFollowError(f, n, func(m *ir.Node) bool {
		return cfg.MayReturnError(f, m) || c.mayRefuse(m) || m != n && m.Kind == ir.NodeCall && c.doesWork(paths.Frame{Func: f, Node: m})
	})
}

// sendsError reports whether f sends an error on a channel instead of returning one.
func sendsError(f *ir.Func) bool {
	return f.ErrResult < 0 && slices.ContainsFunc(f.Nodes, func(n *ir.Node) bool {
		return n != nil && slices.ContainsFunc(n.Sent(), func(v *ir.Value) bool { return v.Type == "error" })
	})
}

func rejects(e *ir.Effect) bool { return e.Kind == catalog.Nack || e.Kind == catalog.Requeue }

// hiddenEffect returns a reason if a call may have an effect that the walk disregards.
func (c *checker) hiddenEffect(at paths.Frame) verdict.Reason {
	for _, f := range c.pass.Callees(at.Node) {
		if m := heuristic.TelemetryName.Find(f.Name); m.OK() && c.p.Summary.Reach(f.Symbol)&durableKinds != 0 {
			return m.Reason(verdict.TelemetryName)
		}
	}
	return cmp.Or(c.skipped[at.Node], c.pass.UnknownWrite(at), c.unfollowedCall(at))
}

// gatesAck reports whether a call precedes every acknowledgement in its function and
// its error is returned or requeues the message. The effects of the call then need not be known.
func (c *checker) gatesAck(at paths.Frame) bool {
	f, n := at.Func, at.Node
	acks := func(m *ir.Node) bool {
		return m != nil && m != n && m.Kind <= ir.NodeDefer && (m.HasEffect(func(e *ir.Effect) bool { return e.Kind == catalog.Ack }) ||
			c.p.Summary.AnyReaches(c.p.Calls.PossibleCallees(f, m), ir.Receives))
	}
	requeues := func(e *ir.Effect) bool { return rejects(e) && !e.Drops }
	return n.Kind == ir.NodeCall && (cfg.PropagatesError(f, n) || at.MayFollowError(c.p.Program, requeues)) && !cfg.MayFollowError(f, n, acks) &&
		!slices.ContainsFunc(f.Nodes, func(m *ir.Node) bool { return acks(m) && cfg.NewGraph(f).Before(m, n) })
}

// unfollowedCall returns a reason if a stored function, such as a route of a command
// bus, may have a durable effect that the summary of its caller lacks.
func (c *checker) unfollowedCall(at paths.Frame) verdict.Reason {
	n := at.Node
	if n.Dynamic == nil || n.Static != "" || n.CallsParameter() || paths.IsHandlerCallback(c.p.Program, at.Func, n) && c.passesMessage(at.Func, n) ||
		c.p.Summary.Reach(at.Func.Symbol)&durableKinds != 0 ||
		!c.p.Summary.AnyReaches(c.p.Calls.PossibleCallees(at.Func, n), durableKinds) {
		return verdict.Reason{}
	}
	return verdict.CalleeUnresolved.With(n.Text)
}

// addReceives records the calls that receive messages for which no handler was found.
func (c *checker) addReceives() {
	var all []handlers.Handler
	for _, seq := range []iter.Seq2[string, handlers.Handler]{c.p.Handlers.AllRoots(), c.p.Handlers.AllDelegates(), c.p.Handlers.AllViewers()} {
		for symbol, h := range seq {
			h.Symbol = symbol
			all = append(all, h)
		}
	}
	for at := range c.pass.Nodes() {
		why := c.pass.Unread(at.Node, heuristic.LibrarySubscribe, verdict.UnreadSubscribe)
		e := at.Node.Entry
		if e != nil && (e.Kind == catalog.Receive || e.Kind == catalog.Handler) && !c.pass.Covers(at.Node) && !c.p.Handlers.RegistersEndpoint(at.Func, at.Node) &&
			!slices.ContainsFunc(all, func(h handlers.Handler) bool { return c.mayHandle(h, at) }) {
			why = verdict.NoHandler.With(e.Broker)
		}
		if why.IsValid() && !c.p.Handlers.IsDeadCode(at.Func) {
			c.pass.Add(check.Site{Kind: verdict.Receive, At: at}, why)
		}
	}
}

// mayHandle reports whether h may process the messages of a receive or subscription.
// Channels and handler objects are not traced, so they are matched by broker.
func (c *checker) mayHandle(h handlers.Handler, at paths.Frame) bool {
	n, sameBroker := at.Node, h.Broker == at.Node.Entry.Broker
	f := c.p.IR.Funcs[h.Symbol]
	switch {
	case h.Discovery == handlers.ByDirective:
		return sameBroker || f != nil && f.Package == at.Func.Package
	case n.Entry.Kind == catalog.Handler:
		return sameBroker && (h.From == at.Func.Package || h.From == "")
	}
	return h.Receive == n || f == at.Func || sameBroker && (n.ReturnsChan || h.Receive == nil || h.Receive.Entry == nil)
}
