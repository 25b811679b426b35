package handlers

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/valueflow"
)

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
