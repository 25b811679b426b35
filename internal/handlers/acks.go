package handlers

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/limit"
)

// ackInfo records whether a function acknowledges or rejects deliveries, and for
// which broker.
type ackInfo struct {
	found  bool
	broker string
	// cumulative reports whether an option makes an ack cover earlier deliveries.
	cumulative bool
}

// AcksIndividually reports whether f or its callees acknowledge or reject single
// deliveries, so that returning without doing so causes a redelivery.
func (p *Set) AcksIndividually(f *ir.Func) bool {
	acks := p.findAcks(f, limit.AckDepth.Max())
	return acks.found && acks.broker != "kafka"
}

// findAcks searches f and its callees up to depth for acknowledgements. Other
// handlers are skipped because they acknowledge their own deliveries.
func (p *Set) findAcks(f *ir.Func, depth int) ackInfo {
	out := ownAcks(f)
	for _, n := range f.Nodes {
		if !out.found && n != nil && n.Kind <= ir.NodeDefer {
			out = p.findAcksInCallees(f, n, depth)
		}
	}
	return out
}

// ownAcks is like findAcks but does not search callees.
func ownAcks(f *ir.Func) ackInfo {
	var out ackInfo
	for _, n := range f.Nodes {
		if n == nil {
			continue
		}
		for i := range n.Effects {
			switch e := &n.Effects[i]; e.Kind {
			case catalog.Ack, catalog.Nack, catalog.Requeue:
				out = ackInfo{found: true, broker: e.Broker, cumulative: out.cumulative || n.Mode().Covers == catalog.CoversEarlier}
			}
		}
	}
	return out
}

func (p *Set) findAcksInCallees(f *ir.Func, n *ir.Node, depth int) ackInfo {
	symbols := p.calls.Resolve(n).Symbols
	for _, a := range append([]*ir.Value{n.Dynamic}, n.Args...) {
		symbols = append(slices.Clone(symbols), p.calls.DirectFuncs(a, f.Symbol)...)
	}
	for _, s := range symbols {
		if _, handler := p.roots[s]; handler || !p.summary.Reach(s).Has(ir.Receives) {
			continue
		}
		if drainsDeliveryChannel(p.prog.Funcs[s]) {
			continue // it acknowledges deliveries of its own
		}
		if p.prog.Limits.Exhausted(limit.AckDepth, depth, f.Symbol) {
			break
		}
		if got := p.findAcks(p.prog.Funcs[s], depth-1); got.found {
			return got
		}
	}
	return ackInfo{}
}

// drainsDeliveryChannel reports whether f receives deliveries from a channel in a
// loop.
func drainsDeliveryChannel(f *ir.Func) bool {
	return slices.ContainsFunc(f.Nodes, func(n *ir.Node) bool { return n != nil && n.InLoop && n.Delivery })
}

// inferAckMode sets the ack mode from the acknowledgements in f. With individual
// acknowledgements a failed delivery comes again; with offsets it does only if the
// consumer stops.
func (h *Handler) inferAckMode(f *ir.Func, acks ackInfo) {
	h.Cumulative = h.Cumulative || acks.cumulative
	switch {
	case !acks.found:
		return
	case h.Ack == ir.AckAuto && h.Broker != "kafka":
	case h.Ack == ir.AckOffset && h.Broker != "kafka": // a checkpoint
	case h.Broker != "kafka":
		h.Ack, h.OnError = ir.AckExplicit, ir.Redeliver
	case h.Ack == ir.AckAuto:
	case f.ErrResult >= 0:
		h.Ack, h.OnError = ir.AckOffset, ir.Redeliver // refined by refineOnError
	default:
		h.Ack, h.OnError = ir.AckOffset, ir.Skip
	}
}
