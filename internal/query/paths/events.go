package paths

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/summary"
)

// emit sends the rule an event at node n, filling in its location.
func (w *Walker) emit(act *activation, s *State, n *ir.Node, ev Event) {
	ev.Func, ev.Node, ev.Async = act.f, n, act.async
	if ev.Effect == nil {
		ev.Tx = InPool
	}
	if len(act.here) == 0 || act.here[0].Node != n {
		act.here = []ir.Call{{Func: act.f, Node: n}}
	}
	p := &w.event
	*p = Path{State: s, w: w, act: act, now: Witness{Path: act.here, Effect: ev.Effect, Dropped: n.ErrIgnored}}
	p.now.isDoubtful = w.Prog.IR.DistrustsCall(ir.Call{Func: act.f, Node: n})
	if ev.Kind == Sent {
		p.now.owner = 1 // report at the send, not at its callers
	}
	if kind, ok := ev.tracedAs(); ok && w.trace != nil {
		w.trace.step(p, kind, ev.Tx, func() { w.rule.Handle(p, ev) })
		return
	}
	w.rule.Handle(p, ev)
}

// tracedAs returns the kind of step that a Trace records for ev, if any.
func (ev Event) tracedAs() (catalog.Kind, bool) {
	switch ev.Kind {
	case Applied:
		return ev.Effect.Kind, true
	case Committed:
		return catalog.Commit, true
	case RolledBack:
		return catalog.Rollback, true
	}
	return "", false
}

// emitAll sends the same event on each of states.
func (w *Walker) emitAll(act *activation, states []*State, n *ir.Node, kind EventKind) {
	for _, s := range states {
		w.emit(act, s, n, Event{Kind: kind})
	}
}

// relevant reports whether f may produce an event that the rule observes.
func (w *Walker) relevant(f *ir.Func) bool { return w.recordOf(f).isRelevant }

// hasEvents reports whether f may produce an event that the options enable.
func (w *Walker) hasEvents(f *ir.Func) bool {
	if w.recorder != nil && f.Any(runsNextHandler) { // see noteEscape
		return true
	}
	if f.LoopBody { // it decides where the path goes on
		return true
	}
	if w.opts.Handoffs && w.dequeuesForCaller(f) {
		return true
	}
	return f == w.opts.Watch || w.Prog.Summary.IsRelevant(f.Symbol) ||
		w.opts.KeyAccesses && w.Prog.Summary.Reach(f.Symbol).Has(ir.AccessesKeys)
}

// dequeuesForCaller reports whether f, which may be nil, takes a message from a channel and returns it.
// That is no effect, but starts a delivery.
func (w *Walker) dequeuesForCaller(f *ir.Func) bool {
	return f != nil && f.Any(func(n *ir.Node) bool { return n.Delivery }) && w.Prog.Handlers.WrapsReceive(f)
}

// callWithEvents interprets a call or map operation and emits the events around it.
func (w *Walker) callWithEvents(act *activation, s *State, n *ir.Node) []*State {
	watched := act.f == w.opts.Watch
	if watched {
		w.emit(act, s, n, Event{Kind: BeforeCall})
	}
	var states []*State
	switch {
	case n.Kind == ir.NodeMap:
		states = w.keyAccess(act, s, n)
	case w.startsTask(act, s, n):
		states = w.goCall(act, s, n)
	default:
		states = w.call(act, s, n)
		w.resumeAfterLoop(n, states)
	}
	if w.opts.Control && n.Response != ir.NoResponse {
		w.emitAll(act, states, n, Responded)
	}
	if watched {
		w.emitAll(act, states, n, AfterCall)
	}
	return states
}

// keyAccess interprets an access to a map, cache or key-value store.
func (w *Walker) keyAccess(act *activation, s *State, n *ir.Node) []*State {
	if !w.opts.KeyAccesses || n.KeyAccess == nil {
		return w.lists.of(s)
	}
	states := w.splitOnError(act, s, n)
	w.emit(act, states[0], n, Event{Kind: KeyAccessed})
	if len(states) > 1 {
		w.emit(act, states[1], n, Event{Kind: KeyAccessFailed})
	}
	return states
}

// callback interprets a call of an unresolved handler callback.
func (w *Walker) callback(act *activation, s *State, n *ir.Node) []*State {
	var entered []*State
	if w.opts.Dispatches != nil && w.opts.Dispatches(ir.Call{Func: act.f, Node: n}) {
		for _, t := range inTree(w.symbolTargets(w.Prog.Calls.PossibleCallees(act.f, n)), act.tree) {
			if w.relevant(t.f) {
				entered = append(entered, w.enter(act, s, n, t)...)
			}
		}
	}
	states := w.lists.of(s)
	if n.ErrResult {
		states = w.splitOnError(act, s, n)
	}
	w.emit(act, states[0], n, Event{Kind: CallbackReturned})
	w.emitAll(act, states[1:], n, CallbackFailed)
	return append(states, entered...)
}

// emitSend emits the events of a send, a select or an append to a shared list.
func (w *Walker) emitSend(act *activation, s *State, n *ir.Node) {
	if !w.opts.Handoffs {
		return
	}
	if n.Delivery || len(n.Consumed()) > 0 || selectsOwnSignal(n) { // a select that also receives
		w.emitReceive(act, s, n)
	}
	handsOver := func(n *ir.Node) bool {
		return slices.ContainsFunc(n.Args, isSharedChannel) && !slices.ContainsFunc(n.Args, w.Prog.Summary.ChannelHasNoEffect)
	}
	if len(n.ArgLineage) > 0 && memo.Get(&w.cache.sharedSends, n, handsOver) {
		w.emit(act, s, n, Event{Kind: Sent})
	}
}

// selectsOwnSignal reports whether n is a select that sends nothing, and waits for a channel that is
// neither given to its function nor returned by a call:
//
//	go func() { group.Wait(); close(done) }()
//	select { case <-done: case <-ctx.Done(): return ctx.Err() }
func selectsOwnSignal(n *ir.Node) bool {
	isOwn := func(channel *ir.Value) bool { return channel.Unwrap().Kind == ir.ValueUnknown }
	return len(n.Sent()) == 0 && slices.ContainsFunc(n.Received(), isOwn)
}

// isSharedChannel reports whether v is a channel stored in a field or variable,
// which outlives the call.
func isSharedChannel(v *ir.Value) bool { return summary.ChannelKey(v) != "" }

func (w *Walker) emitReceive(act *activation, s *State, n *ir.Node) {
	switch {
	case !w.opts.Handoffs:
	case n.Delivery:
		w.emit(act, s, n, Event{Kind: Dequeued})
	default:
		w.emit(act, s, n, Event{Kind: Waited})
	}
}

func (w *Walker) emitSpawn(act *activation, s *State, n *ir.Node) {
	if !w.opts.Handoffs {
		return
	}
	ev := Event{Kind: Spawned}
	for _, t := range slices.Concat(w.tasksOf(act, s, n), w.targets(act, s, n)) {
		if t.f != nil {
			ev.Reach |= w.Prog.Summary.Reach(t.f.Symbol)
		}
	}
	w.emit(act, s, n, ev)
}

// emitNextDelivery notifies the rule if the back edge from a block repeats a receive loop.
func (w *Walker) emitNextDelivery(act *activation, s *State, from, head int) {
	if l := act.record.code.loops[head]; w.opts.Control && l.receive != nil && !cfg.EndsLoop(act.f, head, from) {
		w.emit(act, s, l.receive, Event{Kind: NextDelivery, Broker: l.broker})
	}
}

// loopReceive returns the node at which the loop with the given head receives a
// delivery, and the broker if known. The node is nil for other loops.
func (w *Walker) loopReceive(f *ir.Func, head int) (node *ir.Node, broker string) {
	for i := range f.Blocks {
		if !slices.Contains(f.Blocks[i].Loops, head) {
			continue
		}
		for _, id := range f.Blocks[i].Nodes {
			n := f.Nodes[id]
			for j := range n.Effects {
				if n.Effects[j].Kind == catalog.Receive {
					return n, n.Effects[j].Broker
				}
			}
			if (n.Kind == ir.NodeReceive && !n.WaitsOnTimer || n.Delivery) && node == nil {
				node = n
			}
		}
	}
	h, _ := w.Prog.Handlers.Root(f.Symbol)
	if node == nil && h.Loop != nil && slices.ContainsFunc(f.Blocks, func(b ir.Block) bool {
		return slices.Contains(b.Loops, head) && slices.Contains(b.Nodes, h.Loop.ID)
	}) {
		node = h.Loop // a wrapper of the library's call
	}
	if node == nil && w.Prog.Handlers.IsBatchLoop(f, head) {
		node = h.Receive
	}
	if node != nil {
		broker = h.Broker
	}
	return node, broker
}
