package earlyack

import (
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/query/settlement"
)

// This file finds recovered panics that look like success. The walk does not model panics.

// hidesPanic reports whether at defers a function that recovers from a panic in durable work,
// and tells neither its caller nor the broker.
func (r rule) hidesPanic(at ir.Call) bool {
	g := r.p.IR.Funcs[at.Node.Static]
	if at.Node.Kind != ir.NodeDefer || g == nil || !g.Any(callsRecover) {
		return false
	}
	switch reach := r.p.Summary.Reach(at.Func.Symbol); {
	case reach&(settlement.DurableKinds|ir.CallsParam) == 0:
		return false
	case reach.Has(ir.Receives): // the panic skips the ack
		return false
	case r.p.Summary.Reach(g.Symbol)&settlement.DurableKinds != 0: // it records the failure
		return false
	case capturesError(g), len(g.FreeWrites) > 0, len(g.ParamWrites) > 0, r.reportsErrorIndirectly(g) && g.Parent == "":
		return false // it may set a result
	}
	return !cfg.MayPanic(g) && !g.Any(func(n *ir.Node) bool {
		return n.Response != ir.NoResponse || n.Kind == ir.NodeSend || n.Kind == ir.NodeStore && n.Key.Kind == ir.KeyFree
	})
}

func callsRecover(n *ir.Node) bool { return n.Text == "recover" && n.IsBuiltin() }
