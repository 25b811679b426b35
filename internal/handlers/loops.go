package handlers

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/valueflow"
)

// markLoops: a function that takes deliveries in a loop and does something with
// them is its own handler, and so is one that is given a delivery and settles it.
// A loop that only passes deliveries on to handlers, or into a channel, is none.
func (p *Set) markLoops() {
	var loops []*ir.Func
	for _, s := range p.prog.Order {
		f := p.prog.Funcs[s]
		if f.Test || f.Synthetic {
			continue
		}
		from, _, _ := p.receives(f)
		_, known := p.roots[s]
		switch {
		case from != nil:
			loops = append(loops, f)
		case known || !takesDeliveries(f) || f.Parent != "":
		default:
			p.markGiven(f)
		}
	}
	for _, f := range loops {
		p.markLoop(f)
	}
	for _, s := range p.prog.Order {
		f := p.prog.Funcs[s]
		if f.Test || f.Synthetic || !takesDeliveries(f) || f.Parent == "" {
			continue
		}
		if _, up := p.roots[f.Parent]; !up && p.acks(f, 0).any {
			p.markGiven(f)
		}
	}
}

// takesDeliveries: a parameter is a delivery, a list of them, or holds one.
func takesDeliveries(f *ir.Func) bool {
	return f.Message >= 0 || slices.ContainsFunc(f.Params, func(q ir.Param) bool { return q.Holds })
}

// Serves: the function, or the one that it stands in, answers a request; what it
// passes on to a browser is handled nowhere.
func (p *Set) Serves(f *ir.Func) bool {
	for range 4 {
		if f == nil {
			return false
		}
		if slices.ContainsFunc(f.Params, func(q ir.Param) bool { return q.Request || q.Type == "ResponseWriter" || heuristic.Streams(q.Type) }) {
			return true
		}
		f = p.prog.Funcs[f.Parent]
	}
	return false
}

// markGiven marks a function that is given a delivery, if it settles it or has
// effects and something that settles it.
func (p *Set) markGiven(f *ir.Func) {
	acks := p.acks(f, 0)
	if p.summary.Reach(f.Symbol)&(ir.Writes|ir.Transacts|ir.Outboxes) == 0 && !p.callsUnknown(f) && (f.Parent != "" || p.calledByCode(f.Symbol)) {
		return // a helper that settles, or sends to a dead letter, for its callers
	}
	if !acks.any {
		acks = p.acks(f, 2)
		if p.summary.Reach(f.Symbol)&(ir.Writes|ir.Publishes|ir.Transacts) == 0 || !acks.any && !p.summary.Reach(f.Symbol).Has(ir.Receives) {
			return
		}
	}
	h := Handler{Way: ByLoop, Broker: f.MessageBroker}
	if acks.broker != "" {
		h.Broker = acks.broker
	}
	acks.any = true
	h.settle(f, acks)
	p.addHandler(f.Symbol, h)
}

func (p *Set) markLoop(f *ir.Func) {
	from, in, at := p.receives(f)
	if h, ok := p.roots[f.Symbol]; ok {
		h.Receive, h.Loop = from, at
		p.roots[f.Symbol] = h
		return
	}
	acks := p.acks(f, 2)
	h := Handler{Way: ByLoop, Receive: from, Loop: at, Broker: f.MessageBroker}
	p.fromReceive(&h, from, in, acks.any)
	if to := p.handsOn(f, h); !acks.any && to != nil {
		if h.Ack == "" {
			h.Broker, h.Ack, h.OnError = to.Broker, to.Ack, to.OnError
		}
		h.Symbol, p.delegates[f.Symbol] = f.Symbol, h
		return
	}
	if !acks.any && p.Serves(f) || !p.handles(f, acks) {
		p.viewers[f.Symbol] = h
		return
	}
	if acks.broker != "" {
		h.Broker = acks.broker
	}
	h.settle(f, acks)
	p.addHandler(f.Symbol, h)
}

// HasMessage: something that a delivery was made into is among the arguments, as far as
// the function itself tells.
func HasMessage(n *ir.Node) bool {
	return slices.ContainsFunc(n.From, func(o *ir.Lineage) bool { return flatBits(o).Has(ir.FromMessage) })
}

// handsOn is the last of the handlers that a loop gives its deliveries to, which then
// have the loop's broker and ack mode; nil without one.
func (p *Set) handsOn(f *ir.Func, from Handler) *Handler {
	var found *Handler
	for _, n := range f.Nodes {
		if n == nil || !n.InLoop || n.Kind > ir.NodeDefer || n.Entry != nil {
			continue
		}
		for _, s := range p.calls.Resolve(n).Symbols {
			h, ok := p.roots[s]
			if !ok || h.Way != ByLoop {
				continue
			}
			if h.Broker == "" {
				h.Broker = from.Broker
			}
			if from.Ack == ir.AckAuto {
				h.Ack, h.OnError = from.Ack, from.OnError
			}
			h.Receive = from.Receive
			p.roots[s], found = h, &h
		}
	}
	return found
}

// fromReceive takes broker and ack mode from what receives; acks says that the loop
// acks itself.
func (p *Set) fromReceive(h *Handler, from *ir.Node, owner *ir.Func, acks bool) {
	if from.Broker != "" {
		h.Broker = from.Broker
	}
	makers := p.consumer(owner, from)
	for _, c := range makers {
		if e := c.Node.Entry; e.Kind == catalog.Receive {
			h.Broker, h.Ack, h.OnError = e.Broker, e.Ack, e.OnError
			break
		}
	}
	p.configure(h, makers)
	if h.Ack == "" && from.Carrier != "" {
		p.fromFeeder(h, from.Carrier, acks)
	}
}

// receives finds the node that takes a delivery in a loop of f: a receive from a
// channel of deliveries, a library's call, or a call of a function that makes one
// and hands back what it got. in is the function that the node itself is in, at the
// node of the loop of f, nil where the loop goes over a batch.
func (p *Set) receives(f *ir.Func) (from *ir.Node, in *ir.Func, at *ir.Node) {
	for _, n := range f.Nodes {
		if n == nil || !n.InLoop {
			continue
		}
		if n.Delivery || receiveEntry(n) && !n.Streams {
			return n, f, n
		}
	}
	for _, n := range f.Nodes {
		if n == nil || !n.InLoop || n.Kind != ir.NodeCall || n.Entry != nil {
			continue
		}
		for _, s := range p.calls.Resolve(n).Symbols {
			if m := p.fetches(p.prog.Funcs[s]); m != nil {
				return m, p.prog.Funcs[s], n
			}
		}
	}
	if n, in := p.ranges(f); n != nil {
		return n, in, nil
	}
	if n := batch(f); n != nil {
		return n, f, nil
	}
	from, in = p.polls(f)
	return from, in, nil
}

// Batch reports whether the loop at a block goes over the deliveries that one poll
// before it has returned.
func (p *Set) Batch(f *ir.Func, head int) bool {
	h, ok := p.roots[f.Symbol]
	if !ok || h.Receive == nil || h.Receive.Entry == nil || !strings.HasPrefix(h.Receive.Entry.Symbol.Name, "Poll") {
		return false
	}
	at := f.BlockOf(h.Receive)
	if at < 0 {
		return false
	}
	inner, outer := f.Blocks[head].Loops, f.Blocks[at].Loops
	return len(inner) == len(outer)+1 && !slices.Contains(outer, head)
}

// batch is a receive outside of any loop whose deliveries the function itself
// hands to other calls: one poll a call.
func batch(f *ir.Func) *ir.Node {
	uses := slices.ContainsFunc(f.Nodes, func(n *ir.Node) bool {
		return n != nil && n.Kind <= ir.NodeDefer && HasMessage(n)
	})
	for _, n := range f.Nodes {
		if uses && n != nil && receiveEntry(n) && !n.Streams {
			return n
		}
	}
	return nil
}

// ranges: a receive outside of a loop whose result is looped over, as of a batch.
func (p *Set) ranges(f *ir.Func) (*ir.Node, *ir.Func) {
	for _, n := range f.Nodes {
		if n != nil && receiveEntry(n) && n.Streams && slices.ContainsFunc(f.Nodes, func(m *ir.Node) bool {
			return m != nil && m.InLoop && (m.Kind == ir.NodeReceive || len(m.Received) > 0) && drains(m, n.ID)
		}) {
			return n, f
		}
	}
	return nil, nil
}

// drains reports whether a receive takes from the result of a call.
func drains(m *ir.Node, id int) bool {
	from := m.Received
	if m.Kind == ir.NodeReceive {
		from = m.Args[:1]
	}
	return slices.ContainsFunc(from, func(v *ir.Value) bool { return v.HoldsCall(id, 4) })
}

func receiveEntry(n *ir.Node) bool {
	return n.Kind == ir.NodeCall && n.Entry != nil && n.Entry.Kind == catalog.Receive
}

func flatBits(o *ir.Lineage) ir.Sources {
	if o == nil {
		return 0
	}
	return o.Flat().Bits
}

// handles reports whether a loop does anything with its deliveries: acks them, has
// an effect, or gives them to code of the module, whatever that does.
func (p *Set) handles(f *ir.Func, acks settled) bool {
	const effects = ir.Writes | ir.Publishes | ir.Outboxes | ir.Transacts | ir.Outside | ir.CallsParam
	return acks.any || p.summary.Reach(f.Symbol)&effects != 0 || p.callsUnknown(f) || p.givesAway(f)
}

func (p *Set) givesAway(f *ir.Func) bool {
	once := batch(f) != nil && p.fetches(f) == nil
	return slices.ContainsFunc(f.Nodes, func(n *ir.Node) bool {
		return n != nil && (n.InLoop || once) && n.Kind <= ir.NodeDefer && n.Entry == nil && len(p.calls.RunsAny(f, n)) > 0 &&
			HasMessage(n)
	})
}

// callsUnknown: the function calls a function value with something: whoever uses
// it handles deliveries there.
func (p *Set) callsUnknown(f *ir.Func) bool {
	return slices.ContainsFunc(f.Nodes, func(n *ir.Node) bool {
		return n != nil && n.Kind <= ir.NodeDefer && n.Entry == nil && n.Dynamic != nil && n.Static == "" && !n.IsBuiltin() &&
			slices.ContainsFunc(n.From, func(o *ir.Lineage) bool { return !o.Empty() })
	})
}

// fetches is the receive of a function that makes one, outside of any loop, and
// returns the delivery.
func (p *Set) fetches(f *ir.Func) *ir.Node {
	if f == nil || len(f.ReturnFrom) == 0 {
		return nil
	}
	if !slices.ContainsFunc(f.ReturnFrom, func(o *ir.Lineage) bool { return flatBits(o).Has(ir.FromMessage) }) {
		return nil
	}
	for _, n := range f.Nodes {
		if n != nil && !n.InLoop && (receiveEntry(n) && !n.Streams || n.Delivery) {
			return n
		}
	}
	return nil
}

// polls is a call of what fetches a delivery, in a function that is called again and
// again and handles what it gets.
func (p *Set) polls(f *ir.Func) (*ir.Node, *ir.Func) {
	for _, n := range f.Nodes {
		if n == nil || n.Kind != ir.NodeCall || n.Entry != nil {
			continue
		}
		for _, s := range p.calls.Resolve(n).Symbols {
			if m := p.fetches(p.prog.Funcs[s]); m != nil && !p.returnsDelivery(f) && p.looped(f.Symbol, 2) {
				return m, p.prog.Funcs[s]
			}
		}
	}
	return nil, nil
}

func (p *Set) returnsDelivery(f *ir.Func) bool {
	a := valueflow.NewProvenance(p.values)
	return slices.ContainsFunc(f.ReturnFrom, func(o *ir.Lineage) bool {
		return a.Local(f, o).Has(ir.FromMessage)
	})
}

// looped: somebody calls a function in a loop.
func (p *Set) looped(symbol string, depth int) bool {
	return slices.ContainsFunc(p.calls.Callers(symbol), func(c string) bool {
		f := p.prog.Funcs[c]
		if f == nil || f.Test || c == symbol {
			return false
		}
		return depth > 0 && p.looped(c, depth-1) || slices.ContainsFunc(f.Nodes, func(n *ir.Node) bool {
			return n != nil && n.InLoop && n.Kind <= ir.NodeDefer && p.calls.Runs(f, n, symbol)
		})
	})
}

// fromFeeder takes broker and ack mode from who hands on the deliveries. What he acks
// himself is acked whatever becomes of it.
func (p *Set) fromFeeder(h *Handler, carrier string, own bool) {
	for _, s := range p.prog.Feeders[carrier] {
		f := p.prog.Funcs[s]
		x, known := p.roots[s]
		if f == nil {
			continue
		}
		if from, in, _ := p.receives(f); !known && from != nil && from.Carrier != carrier {
			p.fromReceive(&x, from, in, false)
		}
		if x.Ack == "" {
			continue
		}
		h.Broker, h.Ack, h.OnError = x.Broker, x.Ack, x.OnError
		if acks := p.acks(f, 0); own {
			return // what the feeder acks, it has not passed on
		} else if acks.any && acks.broker == "kafka" {
			h.Ack, h.OnError = ir.AckAuto, ir.Skip
		} else if acks.any {
			h.Ack, h.OnError = ir.AckAuto, ir.Drop
		}
		return
	}
}
