package publishoutsidetx

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file decides which writes of a function are not paired with its callers' messages.

// changes are the bits that record a change of state.
const changes = wrote | committed | inserted | wroteViaPool | txWrote

// privateBits hides the writes of f from its callers, whose events do not describe them.
// always reports whether f writes on every successful path.
func privateBits(f *ir.Func, local paths.Bits, always bool) paths.Bits {
	switch {
	case local&announced != 0 && local&(wrote|committed) != 0: // f has published its own event
		return changes
	case !always && queryName(f).OK(): // a getter that sometimes creates a default row
		return changes
	case isDispatcher(f):
		return changes
	}
	return 0
}

// queryName finds a name that suggests that f is a query, whose writes are incidental.
func queryName(f *ir.Func) heuristic.Match {
	if f.Parent != "" {
		return heuristic.Match{}
	}
	return heuristic.QueryFunc.Find(f.Name)
}

// isDispatcher reports whether f passes a parameter to each element of a list of
// listeners and has no effect of its own. Their writes react to an event.
func isDispatcher(f *ir.Func) bool {
	if !f.Method || f.Any(func(n *ir.Node) bool { return len(n.Effects) > 0 }) {
		return false
	}
	isEvent := func(o ir.Origin) bool { return o.Kind == ir.OriginParam && o.Index > 0 } // not the receiver
	for n := range f.Calls() {
		if n.InLoop && !n.DataResult && callsListener(n) && slices.ContainsFunc(n.DirectOrigins, isEvent) {
			return true
		}
	}
	return false
}

// callsListener reports whether n calls an element of a list that is stored in a field.
func callsListener(n *ir.Node) bool {
	if n.Static != "" {
		return false
	}
	for v := cmp.Or(n.Dynamic, n.Arg(catalog.ReceiverArg)); v != nil && v.Kind == ir.ValueField; v = v.Of[0] {
		if v.Name == "[]" {
			return v.Of[0].Kind == ir.ValueField
		}
	}
	return false
}
