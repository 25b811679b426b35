package handlers

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/valueflow"
)

// acksAnyway reports whether a function that settles deliveries acks where handling one
// has failed, on all ways and in all cases that it tells apart, or when it is left.
func (p *Set) acksAnyway(f *ir.Func) bool {
	if p.refuses(f, 2) {
		return false
	}
	if gives(f, ir.NodeDefer, catalog.Ack) || p.acksLeaving(f) {
		return true
	}
	if !gives(f, ir.NodeCall, catalog.Ack) {
		return false
	}
	anyway := false
	for i := range f.Blocks {
		for _, id := range f.Blocks[i].Nodes {
			n := f.Nodes[id]
			if n == nil || n.Kind != ir.NodeCall || !n.ErrResult || !p.givesMessage(f, n) || !p.works(f, n) {
				continue
			}
			acks, known := acksAfter(f, n, i)
			if known && !acks {
				return false
			}
			anyway = anyway || known
		}
	}
	return anyway
}

// acksLeaving: a literal that is run when the function is left acks.
func (p *Set) acksLeaving(f *ir.Func) bool {
	return slices.ContainsFunc(f.Nodes, func(n *ir.Node) bool {
		if n == nil || n.Kind != ir.NodeDefer {
			return false
		}
		g := p.prog.Funcs[n.Static]
		return g != nil && g.Parent == f.Symbol && len(g.Blocks) == 1 && gives(g, ir.NodeCall, catalog.Ack)
	})
}

// refuses: a function, or what it calls, gives a delivery back.
func (p *Set) refuses(f *ir.Func, depth int) bool {
	return slices.ContainsFunc(f.Nodes, func(n *ir.Node) bool {
		if n == nil || n.Kind > ir.NodeDefer {
			return false
		}
		return settles(n, catalog.Nack) || settles(n, catalog.Requeue) ||
			depth > 0 && slices.ContainsFunc(p.calls.Resolve(n).Symbols, func(s string) bool { return p.summary.Reach(s).Has(ir.Receives) && p.refuses(p.prog.Funcs[s], depth-1) })
	})
}

// gives: the function itself, or with NodeDefer when it is left, settles a delivery so.
func gives(f *ir.Func, how ir.NodeKind, kind catalog.Kind) bool {
	return slices.ContainsFunc(f.Nodes, func(n *ir.Node) bool { return n != nil && n.Kind == how && settles(n, kind) })
}

func settles(n *ir.Node, kind catalog.Kind) bool {
	return slices.ContainsFunc(n.Effects, func(e ir.Effect) bool { return e.Kind == kind })
}

// acksAfter reports whether all ways from where a call has failed ack; known is false
// where no branch asks.
func acksAfter(f *ir.Func, n *ir.Node, at int) (acks, known bool) {
	acks = true
	for i := range f.Blocks {
		c := f.Blocks[i].Cond
		if c == nil || c.Key != (ir.Key{Kind: 'c', A: n.ID}) || len(f.Blocks[i].Succs) != 2 || c.OnTrue == c.OnFalse {
			continue
		}
		known = true
		succ := f.Blocks[i].Succs[0]
		if c.OnFalse == ir.Yes {
			succ = f.Blocks[i].Succs[1]
		}
		acks = acks && !leavesUnacked(f, succ, f.Blocks[at].Loops)
	}
	if !known && n.Dropped {
		return !leavesUnacked(f, at, f.Blocks[at].Loops), true
	}
	return acks, known
}

// leavesUnacked: some way from a block comes to the next round of a loop, or to the
// function's end, without an ack.
func leavesUnacked(f *ir.Func, from int, heads []int) bool {
	work, seen := []int{from}, map[int]bool{}
	for len(work) > 0 {
		at := work[len(work)-1]
		work = work[:len(work)-1]
		if slices.Contains(heads, at) && at != from {
			return true
		}
		if seen[at] {
			continue
		}
		seen[at] = true
		b := &f.Blocks[at]
		if slices.ContainsFunc(b.Nodes, func(id int) bool { return f.Nodes[id] != nil && settles(f.Nodes[id], catalog.Ack) }) {
			continue
		}
		if len(b.Succs) == 0 {
			return true
		}
		work = append(work, b.Succs...)
	}
	return false
}

// afterFailures says what a loop that commits offsets does where handling a delivery has
// failed: it may stop, and if it never does it may be seen to go on to the next, whose
// commit passes the failed one, so that it doesn't come again. Whether it was put aside
// before is not looked at, nor is code that says nothing of its failures.
func (p *Set) afterFailures(f *ir.Func, from *ir.Node) (on, stops bool) {
	at := f.BlockOf(from)
	if at < 0 || len(f.Blocks[at].Loops) == 0 {
		return false, false
	}
	loops := f.Blocks[at].Loops
	for i := range f.Blocks {
		head := shared(loops, f.Blocks[i].Loops)
		if head < 0 {
			continue
		}
		for _, id := range f.Blocks[i].Nodes {
			n := f.Nodes[id]
			if n == nil || n.Kind > ir.NodeDefer || !p.givesMessage(f, n) || !p.works(f, n) {
				continue
			}
			goes, ends := afterFailure(f, n, head)
			on, stops = on || goes, stops || ends
		}
	}
	return on, stops
}

// shared is the innermost loop that two blocks are in, -1 for none. What is done with a
// batch stands outside of the loop that gathers it.
func shared(a, b []int) int {
	for i := len(a) - 1; i >= 0; i-- {
		if slices.Contains(b, a[i]) {
			return a[i]
		}
	}
	return -1
}

// givesMessage: something that a delivery was made into is among the arguments, by what
// the function and those that it calls tell.
func (p *Set) givesMessage(f *ir.Func, n *ir.Node) bool {
	a := valueflow.NewProvenance(p.values)
	return HasMessage(n) || slices.ContainsFunc(n.From, func(o *ir.Lineage) bool {
		return a.Local(f, o).Has(ir.FromMessage)
	})
}

// works: a call does what the delivery is for, rather than settle, decode or log it.
func (p *Set) works(f *ir.Func, n *ir.Node) bool {
	const work = ir.Writes | ir.Publishes | ir.Outboxes | ir.Transacts | ir.Outside
	for i := range n.Effects {
		if ir.KindOf(&n.Effects[i])&work != 0 {
			return true
		}
	}
	if n.Entry != nil || heuristic.HasAny(strings.ToLower(n.Text), "unmarshal", "decode", "parse") {
		return false
	}
	return n.CallsGiven() || n.Iface != "" && heuristic.Handles(n.Method) || slices.ContainsFunc(p.calls.RunsAny(f, n), func(s string) bool { return p.summary.Reach(s)&(work|ir.CallsParam) != 0 })
}

// afterFailure says where a function goes when a call has failed: on to the next round
// of the loop, or out of the function. A call that tells of no failure goes on.
func afterFailure(f *ir.Func, n *ir.Node, head int) (goes, stops bool) {
	if n.Kind != ir.NodeCall || !n.ErrResult || n.Dropped {
		return !n.BoolResult, false
	}
	for i := range f.Blocks {
		c := f.Blocks[i].Cond
		if c == nil || c.Key != (ir.Key{Kind: 'c', A: n.ID}) || len(f.Blocks[i].Succs) != 2 {
			continue
		}
		succ := f.Blocks[i].Succs[0]
		if c.OnFalse == ir.Yes {
			succ = f.Blocks[i].Succs[1]
		}
		g, s := leadsTo(f, succ, head)
		goes, stops = goes || g, stops || s
	}
	return goes, stops
}

// leadsTo follows the ways from a block to a loop's head, or to a commit, and to the
// function's ends.
// One on which all is said to be well, or on which it is told to stop, is no end.
func leadsTo(f *ir.Func, from, head int) (goes, stops bool) {
	work, seen := [][2]int{{from, -1}}, map[int]bool{}
	for len(work) > 0 {
		at, before := work[len(work)-1][0], work[len(work)-1][1]
		work = work[:len(work)-1]
		if at == head {
			over := EndsLoop(f, head, before)
			goes, stops = goes || !over, stops || over
			continue
		}
		if seen[at] {
			continue
		}
		seen[at] = true
		b := &f.Blocks[at]
		if slices.ContainsFunc(b.Nodes, func(id int) bool { return f.Nodes[id] != nil && settles(f.Nodes[id], catalog.Ack) }) {
			goes = true // it commits what has failed
			continue
		}
		for _, id := range b.Nodes {
			if n := f.Nodes[id]; n != nil && n.Kind == ir.NodeReturn && !shutsDown(f, n) {
				stops = true
			}
		}
		for _, s := range b.Succs {
			work = append(work, [2]int{s, at})
		}
	}
	return goes, stops
}

// EndsLoop: on the way from a block to a loop's head the variable that the loop goes on
// by was set to false.
func EndsLoop(f *ir.Func, head, from int) bool {
	b := &f.Blocks[head]
	if b.Cond == nil || b.Cond.Key.Kind != 'p' || b.Cond.OnTrue != ir.Yes {
		return false
	}
	i := slices.Index(b.Preds, from)
	for _, phi := range b.Phis {
		if phi.Key == b.Cond.Key && i >= 0 && i < len(phi.From) {
			return phi.From[i].Key.Kind == 0 && phi.From[i].Const == ir.No
		}
	}
	return false
}

// shutsDown: a return of nil, or of the context's error.
func shutsDown(f *ir.Func, n *ir.Node) bool {
	if f.ErrResult < 0 {
		return false
	}
	if k := n.Err.Key; k.Kind == 'c' && k.A < len(f.Nodes) && f.Nodes[k.A] != nil {
		m := f.Nodes[k.A]
		return m.Method == "Err" && strings.HasSuffix(m.Iface, "context.Context")
	}
	return n.Err.Key.Kind == 0 && n.Err.Const == ir.No
}

// passes corrects what becomes of a failed delivery: a loop over a partition of Kafka
// that reads on passes it, and code that acks whatever has happened drops it.
func (p *Set) passes(f *ir.Func, h *Handler) {
	switch {
	case h.Ack == ir.AckExplicit && h.Broker != "kafka" && h.OnError == ir.Redeliver:
		if p.acksAnyway(f) {
			h.OnError = ir.Drop
		}
		return
	case h.Broker != "kafka" || h.Ack != ir.AckOffset:
		return
	}
	from := h.Loop
	if from == nil {
		from = h.Receive
	}
	if from != nil && from.Entry != nil && from.Entry.Kind == catalog.Receive && from.Streams {
		from = draining(f, from)
	}
	if on, stops := p.afterFailures(f, from); stops {
		h.OnError = ir.Redeliver
	} else if on {
		h.OnError = ir.Skip
	}
}

// draining is the receive of a loop over what a call returns.
func draining(f *ir.Func, call *ir.Node) *ir.Node {
	for _, n := range f.Nodes {
		if n != nil && n.InLoop && (n.Kind == ir.NodeReceive || len(n.Received) > 0) && drains(n, call.ID) {
			return n
		}
	}
	return nil
}
