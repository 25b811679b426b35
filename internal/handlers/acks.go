package handlers

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// settled is what settles deliveries in a function and what it calls.
type settled struct {
	any    bool
	broker string
}

// Settles reports whether a function, or what it calls, acks or gives back each
// delivery on its own: where it returns without, the delivery comes again.
func (p *Set) Settles(f *ir.Func) bool {
	acks := p.acks(f, 2)
	return acks.any && acks.broker != "kafka"
}

// acks looks for what settles deliveries. Handlers that are called, and what
// they call, settle their own.
func (p *Set) acks(f *ir.Func, depth int) settled {
	var out settled
	if f == nil {
		return out
	}
	for _, n := range f.Nodes {
		if n == nil {
			continue
		}
		for i := range n.Effects {
			switch n.Effects[i].Kind {
			case catalog.Ack, catalog.Nack, catalog.Requeue:
				out.any = true
				out.broker = n.Effects[i].Broker
			}
		}
		if out.any || depth == 0 || n.Kind > ir.NodeDefer {
			continue
		}
		out = p.acksBelow(f, n, depth)
	}
	return out
}

func (p *Set) acksBelow(f *ir.Func, n *ir.Node, depth int) settled {
	symbols := p.calls.Resolve(n).Symbols
	for _, a := range append([]*ir.Value{n.Dynamic}, n.Args...) {
		symbols = append(slices.Clone(symbols), p.calls.FuncsFrom(a, f.Symbol)...)
	}
	for _, s := range symbols {
		if _, handler := p.roots[s]; handler || !p.summary.Reach(s).Has(ir.Receives) {
			continue
		}
		if worksOff(p.prog.Funcs[s]) {
			continue // from a channel, whoever fills it
		}
		if got := p.acks(p.prog.Funcs[s], depth-1); got.any {
			return got
		}
	}
	return settled{}
}

// worksOff: the function's own loop takes deliveries out of a channel.
func worksOff(f *ir.Func) bool {
	return slices.ContainsFunc(f.Nodes, func(n *ir.Node) bool { return n != nil && n.InLoop && n.Delivery })
}

// settle decides what acks. A failed delivery comes again where each is acked on
// its own; of one whose offset is passed only stopping before it does.
func (h *Handler) settle(f *ir.Func, acks settled) {
	switch {
	case !acks.any:
		return
	case h.Ack == ir.AckAuto && h.Broker != "kafka":
	case h.Ack == ir.AckOffset && h.Broker != "kafka": // a checkpoint
	case h.Broker != "kafka":
		h.Ack, h.OnError = ir.AckExplicit, ir.Redeliver
	case h.Ack == ir.AckAuto:
	case f.ErrResult >= 0:
		h.Ack, h.OnError = ir.AckOffset, ir.Redeliver // if it stops at the failure; rules look
	default:
		h.Ack, h.OnError = ir.AckOffset, ir.Skip
	}
}
