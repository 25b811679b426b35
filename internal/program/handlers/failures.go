package handlers

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/program/settle"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// acksOnFailure reports whether f acknowledges a delivery whenever handling it fails.
func (set *Set) acksOnFailure(f *ir.Func) (always bool) {
	if set.mayNack(f) || !set.summary.Reach(f.Symbol).Has(ir.Receives) {
		return false
	}
	for n := range f.Calls() {
		if n.Kind != ir.NodeCall || !n.ErrResult || !set.worksOnMessage(f, n) {
			continue
		}
		isUnacked := func(e outcome.Ending) bool { return e.How != outcome.Stops || settle.AnswerOf(e.At) != settle.Accept }
		if unacked, _ := set.afterFailure(settle.Mode{}, nil, ir.Call{Func: f, Node: n}).Ends(isUnacked); unacked != outcome.Never {
			return false
		}
		always = true
	}
	return always
}

// KeepsMessage reports whether the handler that starts path neither acknowledges nor discards its message
// if the last call fails.
func (set *Set) KeepsMessage(path []ir.Call) bool {
	h := set.roots[path[0].Func.Symbol]
	loses, _ := set.afterFailure(h.Mode(), nil, path...).Ends(func(e outcome.Ending) bool {
		mayReturnNil := e.How == outcome.Returns && e.Err != ir.Yes
		const ended = settle.Forgotten | settle.MayBeForgotten | settle.GivenBack | settle.FailedForGood
		return e.Marks&settle.Refused == 0 && (e.Marks&ended != 0 || mayReturnNil && h.Ack == ir.AckReturn)
	})
	return loses == outcome.Never
}

// afterFailure follows a failure of the last call of path until its message is settled, or the next one is
// taken, as by the node next.
func (set *Set) afterFailure(mode settle.Mode, next *ir.Node, path ...ir.Call) *outcome.Result {
	watch := func(e outcome.Event, marks outcome.Marks) (_ outcome.Marks, stop bool) {
		marks, stop = mode.Watch(e, marks)
		return marks, stop || e.Node == next
	}
	return set.outcomes.Ask(outcome.Question{Path: path, Outcome: outcome.Fails, Watch: watch})
}

// mayNack reports whether f or its callees reject or requeue a delivery.
func (set *Set) mayNack(f *ir.Func) bool {
	nacks := func(n *ir.Node) bool {
		return hasEffectKind(n, catalog.Nack) || hasEffectKind(n, catalog.Requeue)
	}
	return cfg.Reaches(func(g *ir.Func) bool { return g.Any(nacks) }, func(g *ir.Func) (callees []*ir.Func) {
		for n := range g.Calls() {
			for _, s := range set.calls.Resolve(n).Symbols {
				if set.summary.Reach(s).Has(ir.Receives) {
					callees = append(callees, set.prog.Funcs[s])
				}
			}
		}
		return callees
	}, f)
}

func hasEffectKind(n *ir.Node, kind catalog.Kind) bool {
	return slices.ContainsFunc(n.Effects, func(e ir.Effect) bool { return e.Kind == kind })
}

// loopFailureBehavior reports whether the loop around receive from may continue,
// and whether it may stop, after handling a delivery fails. Continuing commits past
// the failed offset. Dead-lettering is not considered.
func (set *Set) loopFailureBehavior(f *ir.Func, mode settle.Mode, from *ir.Node) (on, stops bool) {
	at := f.BlockOf(from)
	if at < 0 || len(f.Blocks[at].Loops) == 0 {
		return false, false
	}
	for n := range f.Calls() {
		switch {
		case !cfg.InLoop(f, f.BlockOf(n), f.Blocks[at].Loops[0]), !set.worksOnMessage(f, n):
		case n.Kind != ir.NodeCall, !n.ErrResult: // its failure cannot be seen, unless a bool tells of it
			on = on || !n.BoolResult
		default:
			after := set.afterFailure(mode, from, ir.Call{Func: f, Node: n})
			// A failure that clears the flag of the loop gets back to its head, but to no other message.
			isStop := func(e outcome.Ending) bool { return e.How == outcome.Stops }
			mayReadOn := !after.IsComplete() || slices.ContainsFunc(after.Endings(), isStop)
			for _, e := range after.Endings() {
				isOutOfMessages := e.How == outcome.Returns && e.HasMovedOn && e.Err != ir.Yes
				goesOn := isStop(e) || isOutOfMessages && mayReadOn
				on, stops = on || goesOn, stops || !goesOn && after.IsReaction(e)
			}
		}
	}
	return on, stops
}

// worksOnMessage reports whether n processes a message received by f or its callees.
func (set *Set) worksOnMessage(f *ir.Func, n *ir.Node) bool {
	return (HasMessageArg(n) || set.dependsOnMessage(f, n.ArgLineage)) && set.doesWork(f, n)
}

func (set *Set) dependsOnMessage(f *ir.Func, values []*ir.Lineage) bool {
	a := valueflow.NewTracer(set.values)
	return slices.ContainsFunc(values, func(o *ir.Lineage) bool { return a.Local(f, o).Has(ir.FromMessage) })
}

// doesWork reports whether n processes a delivery, as opposed to acknowledging,
// decoding or logging it.
func (set *Set) doesWork(f *ir.Func, n *ir.Node) bool {
	if n.HasEffect(func(e *ir.Effect) bool { return ir.KindOf(e)&durable != 0 }) {
		return true
	}
	if n.Entry != nil || heuristic.ParseCall.Matches(n.Text) {
		return false
	}
	return n.CallsFuncValue() || n.Iface != "" && heuristic.HandlerMethod.Matches(n.Method) || set.summary.AnyReaches(set.calls.PossibleCallees(f, n), durable|ir.CallsParam)
}

// refineOnError updates h.OnError from the code of f. A Kafka loop that continues
// skips the failed delivery, and a handler that always acknowledges drops it.
func (set *Set) refineOnError(f *ir.Func, h *Handler) {
	switch {
	case h.Ack == ir.AckExplicit && !catalog.OffsetBrokers.Has(h.Broker) && h.OnError == ir.Redeliver:
		if set.acksOnFailure(f) {
			h.OnError, h.AcksFailures = ir.Drop, true
		}
		return
	case h.Ack == ir.AckReturn && catalog.RetryFlagBrokers.Has(h.Broker) && f.BoolResult >= 0:
		set.applyRetryFlag(f, h)
		return
	case h.Ack == ir.AckReturn && h.OnError == ir.Skip && set.mayNack(f): // a nack preempts the ack at the return
		h.OnError = ir.Redeliver
		return
	case !catalog.OffsetBrokers.Has(h.Broker) || h.Ack != ir.AckOffset:
		return
	}
	from := cmp.Or(h.Loop, h.Receive)
	if from != nil && from.Entry != nil && from.Entry.Kind == catalog.Receive && from.ReturnsChan {
		from = drainingReceive(f, from)
	}
	if on, stops := set.loopFailureBehavior(f, h.Mode(), from); stops {
		h.OnError = ir.Redeliver
	} else if on {
		h.OnError = ir.Skip
	}
}

// applyRetryFlag updates h for a handler f that returns (retry bool, err error).
func (set *Set) applyRetryFlag(f *ir.Func, h *Handler) {
	drops := func(e outcome.Ending) bool { return e.How == outcome.Returns && e.Err != ir.No && e.Answer != ir.Yes }
	retries := func(e outcome.Ending) bool { return e.How == outcome.Returns && e.Answer != ir.No }
	mayDrop, mayRetry := false, false
	for n := range f.Calls() {
		if n.Kind == ir.NodeCall && n.ErrResult && set.doesWork(f, n) {
			after := set.outcomes.After([]ir.Call{{Func: f, Node: n}}, outcome.Fails)
			mayDrop = mayDrop || !after.IsComplete() || slices.ContainsFunc(after.Endings(), drops)
			mayRetry = mayRetry || !after.IsComplete() || slices.ContainsFunc(after.Endings(), retries)
		}
	}
	switch {
	case mayDrop && mayRetry:
		h.Doubt = catalog.DoubtUnresolved
	case mayDrop:
		h.dropFailures()
	}
}

// drainingReceive returns the receive in a loop over the channel that call returns,
// or nil.
func drainingReceive(f *ir.Func, call *ir.Node) *ir.Node {
	for n := range f.All() {
		if n.InLoop && n.ReceivesFromChannel() && drains(n, call.ID) {
			return n
		}
	}
	return nil
}
