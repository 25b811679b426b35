package handlers

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// acksOnFailure reports whether f acknowledges a delivery even when handling it
// fails, either on every error path or in a deferred call.
func (p *Set) acksOnFailure(f *ir.Func) bool {
	if p.mayNack(f) {
		return false
	}
	if hasNodeWithEffect(f, ir.NodeDefer, catalog.Ack) || p.acksInDeferredClosure(f) {
		return true
	}
	if !hasNodeWithEffect(f, ir.NodeCall, catalog.Ack) {
		return false
	}
	always := false
	for n := range f.Calls() {
		if n.Kind != ir.NodeCall || !n.ErrResult || !p.worksOnMessage(f, n) {
			continue
		}
		at, failed := f.BlockOf(n), failureBlocks(f, n)
		if len(failed) == 0 && n.ErrIgnored {
			failed = []int{at}
		}
		if slices.ContainsFunc(failed, func(b int) bool { return mayExitUnacked(f, b, f.Blocks[at].Loops) }) {
			return false
		}
		always = always || len(failed) > 0
	}
	return always
}

// acksInDeferredClosure reports whether f defers a closure that acknowledges
// unconditionally.
func (p *Set) acksInDeferredClosure(f *ir.Func) bool {
	return f.Any(func(n *ir.Node) bool {
		if n.Kind != ir.NodeDefer {
			return false
		}
		g := p.prog.Funcs[n.Static]
		return g != nil && g.Parent == f.Symbol && len(g.Blocks) == 1 && hasNodeWithEffect(g, ir.NodeCall, catalog.Ack)
	})
}

// mayNack reports whether f or its callees reject or requeue a delivery.
func (p *Set) mayNack(f *ir.Func) bool {
	nacks := func(n *ir.Node) bool {
		return hasEffectKind(n, catalog.Nack) || hasEffectKind(n, catalog.Requeue)
	}
	return cfg.Reaches(func(g *ir.Func) bool { return g.Any(nacks) }, func(g *ir.Func) (callees []*ir.Func) {
		for n := range g.Calls() {
			for _, s := range p.calls.Resolve(n).Symbols {
				if p.summary.Reach(s).Has(ir.Receives) {
					callees = append(callees, p.prog.Funcs[s])
				}
			}
		}
		return callees
	}, f)
}

// hasNodeWithEffect reports whether f has a node of kind how with an effect of the
// given kind.
func hasNodeWithEffect(f *ir.Func, how ir.NodeKind, kind catalog.Kind) bool {
	return f.Any(func(n *ir.Node) bool { return n.Kind == how && hasEffectKind(n, kind) })
}

func hasEffectKind(n *ir.Node, kind catalog.Kind) bool {
	return slices.ContainsFunc(n.Effects, func(e ir.Effect) bool { return e.Kind == kind })
}

// failureBlocks returns the blocks to which the tests of the error of n lead if it has failed.
func failureBlocks(f *ir.Func, n *ir.Node) (blocks []int) {
	for _, b := range f.Blocks {
		if b.If.TestsErrorOf(n) {
			blocks = append(blocks, b.Succs[b.If.SideWith(ir.Yes)])
		}
	}
	return blocks
}

// mayExitUnacked reports whether a path from the given block reaches one of heads
// or a function exit without acknowledging.
func mayExitUnacked(f *ir.Func, from int, heads []int) bool {
	return cfg.Reaches(func(b int) bool {
		return b != from && slices.Contains(heads, b) || len(f.Blocks[b].Succs) == 0 && !blockAcks(f, b)
	}, func(b int) []int {
		if blockAcks(f, b) {
			return nil
		}
		return f.Blocks[b].Succs
	}, from)
}

func blockAcks(f *ir.Func, block int) bool {
	return cfg.HasNode(f, block, func(n *ir.Node) bool {
		return hasEffectKind(n, catalog.Ack) && n.Mode().Covers != catalog.CoversMarked && !n.AcksPrefix()
	})
}

// loopFailureBehavior reports whether the loop around receive from may continue,
// and whether it may stop, after handling a delivery fails. Continuing commits past
// the failed offset. Dead-lettering is not considered.
func (p *Set) loopFailureBehavior(f *ir.Func, from *ir.Node) (on, stops bool) {
	at := f.BlockOf(from)
	if at < 0 || len(f.Blocks[at].Loops) == 0 {
		return false, false
	}
	for n := range f.Calls() {
		head := innermostCommonLoop(f.Blocks[at].Loops, f.Blocks[f.BlockOf(n)].Loops)
		if head >= 0 && p.worksOnMessage(f, n) {
			goes, ends := callFailureBehavior(f, n, head)
			on, stops = on || goes, stops || ends
		}
	}
	return on, stops
}

// innermostCommonLoop returns the innermost loop head in both a and b, or -1.
func innermostCommonLoop(a, b []int) int {
	for _, head := range slices.Backward(a) {
		if slices.Contains(b, head) {
			return head
		}
	}
	return -1
}

// worksOnMessage reports whether n processes a message received by f or its callees.
func (p *Set) worksOnMessage(f *ir.Func, n *ir.Node) bool {
	return (HasMessageArg(n) || p.dependsOnMessage(f, n.ArgLineage)) && p.doesWork(f, n)
}

func (p *Set) dependsOnMessage(f *ir.Func, values []*ir.Lineage) bool {
	a := valueflow.NewTracer(p.values)
	return slices.ContainsFunc(values, func(o *ir.Lineage) bool { return a.Local(f, o).Has(ir.FromMessage) })
}

// doesWork reports whether n processes a delivery, as opposed to acknowledging,
// decoding or logging it.
func (p *Set) doesWork(f *ir.Func, n *ir.Node) bool {
	if n.HasEffect(func(e *ir.Effect) bool { return ir.KindOf(e)&durable != 0 }) {
		return true
	}
	if n.Entry != nil || heuristic.ParseCall.Matches(n.Text) {
		return false
	}
	return n.CallsFuncValue() || n.Iface != "" && heuristic.HandlerMethod.Matches(n.Method) || p.summary.AnyReaches(p.calls.PossibleCallees(f, n), durable|ir.CallsParam)
}

// callFailureBehavior reports whether f may continue the loop, and whether it may
// stop, after n fails. A call whose failure is not observable continues.
func callFailureBehavior(f *ir.Func, n *ir.Node, head int) (goes, stops bool) {
	if n.Kind != ir.NodeCall || !n.ErrResult || n.ErrIgnored {
		return !n.BoolResult, false
	}
	for _, failed := range failureBlocks(f, n) {
		g, s := continuesOrStops(f, failed, head)
		goes, stops = goes || g, stops || s
	}
	return goes, stops
}

// continuesOrStops reports whether a path from the given block reaches the next
// iteration or a commit, and whether one ends the loop or returns. A graceful
// shutdown does not count as stopping.
func continuesOrStops(f *ir.Func, from, head int) (goes, stops bool) {
	next := func(b int) []int {
		if b == head || blockAcks(f, b) {
			return nil
		}
		return f.Blocks[b].Succs
	}
	fails := func(n *ir.Node) bool { return n.Kind == ir.NodeReturn && !isGracefulReturn(f, n) }
	goes = from == head
	for b := range cfg.Reachable(next, from) {
		switch {
		case b == head:
		case blockAcks(f, b):
			goes = true // the failed offset is committed
		case cfg.HasNode(f, b, fails), exitsProgram(f, b):
			stops = true
		case slices.Contains(f.Blocks[b].Succs, head):
			ends := cfg.EndsLoop(f, head, b)
			goes, stops = goes || !ends, stops || ends
		}
	}
	return goes, stops
}

// exitsProgram reports whether block ends in a call that does not return, such as log.Fatal.
func exitsProgram(f *ir.Func, block int) bool {
	returns := cfg.HasNode(f, block, func(n *ir.Node) bool { return n.Kind == ir.NodeReturn })
	return len(f.Blocks[block].Succs) == 0 && !returns && cfg.HasNode(f, block, (*ir.Node).IsCall)
}

// isGracefulReturn reports whether n returns nil or the context's error.
func isGracefulReturn(f *ir.Func, n *ir.Node) bool {
	if f.ErrResult < 0 {
		return false
	}
	if m := f.CallOf(n.Err.Key); m != nil {
		return m.Method == "Err" && strings.HasSuffix(m.Iface, "context.Context")
	}
	return !n.Err.Key.IsTracked() && n.Err.Const == ir.No
}

// refineOnError updates h.OnError from the code of f. A Kafka loop that continues
// skips the failed delivery, and a handler that always acknowledges drops it.
func (p *Set) refineOnError(f *ir.Func, h *Handler) {
	switch {
	case h.Ack == ir.AckExplicit && !catalog.OffsetBrokers.Has(h.Broker) && h.OnError == ir.Redeliver:
		if p.acksOnFailure(f) {
			h.OnError, h.AcksFailures = ir.Drop, true
		}
		return
	case h.Ack == ir.AckReturn && h.OnError == ir.Skip && p.mayNack(f): // a nack preempts the ack at the return
		h.OnError = ir.Redeliver
		return
	case !catalog.OffsetBrokers.Has(h.Broker) || h.Ack != ir.AckOffset:
		return
	}
	from := cmp.Or(h.Loop, h.Receive)
	if from != nil && from.Entry != nil && from.Entry.Kind == catalog.Receive && from.ReturnsChan {
		from = drainingReceive(f, from)
	}
	if on, stops := p.loopFailureBehavior(f, from); stops {
		h.OnError = ir.Redeliver
	} else if on {
		h.OnError = ir.Skip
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
