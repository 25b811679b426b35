package handlers

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// ackInfo records whether a function acknowledges or rejects deliveries, and for
// which broker.
type ackInfo struct {
	found  bool
	broker string
	// cumulative reports whether an option makes an ack cover earlier deliveries.
	cumulative bool
	// byName reports whether the call only looks like an acknowledgement.
	byName bool
}

// AcksIndividually reports whether f or its callees acknowledge or reject single
// deliveries, so that returning without doing so causes a redelivery.
func (set *Set) AcksIndividually(f *ir.Func) bool {
	return memo.Get(&set.individual, f, func(f *ir.Func) bool {
		acks := set.findAcks(f)
		return acks.found && !catalog.OffsetBrokers.Has(acks.broker)
	})
}

// findAcks searches f and its callees for acknowledgements.
func (set *Set) findAcks(f *ir.Func) ackInfo {
	for g := range cfg.Reachable(set.ackingCallees, f) {
		if acks := ownAcks(g); acks.found {
			return acks
		}
	}
	return ackInfo{}
}

// ownAcks is like findAcks but does not search callees.
func ownAcks(f *ir.Func) ackInfo {
	var out ackInfo
	for n := range f.All() {
		for i := range n.Effects {
			switch e := &n.Effects[i]; e.Kind {
			case catalog.Ack, catalog.Nack, catalog.Requeue:
				out = ackInfo{found: true, broker: e.Broker, byName: e.ByName, cumulative: out.cumulative || n.Mode().Covers == catalog.CoversEarlier}
			}
		}
	}
	return out
}

// ackingCallees returns the callees and callbacks that may acknowledge the deliveries
// of f. Other handlers and receive loops acknowledge their own.
func (set *Set) ackingCallees(f *ir.Func) []*ir.Func {
	var out []*ir.Func
	for n := range f.Calls() {
		symbols := slices.Clip(set.calls.Resolve(n).Symbols)
		for _, a := range append([]*ir.Value{n.Dynamic}, n.Args...) {
			symbols = append(symbols, set.calls.DirectFuncs(a, f.Symbol)...)
		}
		for _, s := range symbols {
			if _, handler := set.roots[s]; !handler && set.summary.Reach(s).Has(ir.Receives) && !drainsDeliveryChannel(set.prog.Funcs[s]) {
				out = append(out, set.prog.Funcs[s])
			}
		}
	}
	slices.Reverse(out) // the last is searched first
	return out
}

// drainsDeliveryChannel reports whether f receives deliveries from a channel in a
// loop.
func drainsDeliveryChannel(f *ir.Func) bool {
	return f.Any(func(n *ir.Node) bool { return n.InLoop && n.Delivery })
}

// inferAckMode sets the ack mode from the acknowledgements in f. With individual
// acknowledgements a failed delivery comes again; with offsets it does only if the
// consumer stops.
func (h *Handler) inferAckMode(f *ir.Func, acks ackInfo) {
	h.Cumulative = h.Cumulative || acks.cumulative
	switch {
	case !acks.found:
		return
	case h.Ack == ir.AckAuto && !catalog.OffsetBrokers.Has(h.Broker):
	case h.Ack == ir.AckOffset && !catalog.OffsetBrokers.Has(h.Broker): // a checkpoint
	case !catalog.OffsetBrokers.Has(h.Broker):
		h.Ack, h.OnError = ir.AckExplicit, ir.Redeliver
	case h.Ack == ir.AckAuto:
	case f.ErrResult >= 0:
		h.Ack, h.OnError = ir.AckOffset, ir.Redeliver // refined by refineOnError
	default:
		h.Ack, h.OnError = ir.AckOffset, ir.Skip
	}
}
