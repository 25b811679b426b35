package publishoutsidetx

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// spreads: the function hands the events that it is given to all who listen to them in this
// process. What these store is their own matter, and none that a later message tells of.
func spreads(f *ir.Func) bool {
	in := heuristic.Words(f.Name[strings.LastIndexByte(f.Name, '.')+1:])
	if len(in) == 0 || !slices.Contains([]string{"publish", "dispatch", "emit", "raise", "fire", "broadcast", "notify"}, in[0]) {
		return false
	}
	return slices.ContainsFunc(f.Nodes, func(n *ir.Node) bool {
		return n != nil && n.Kind <= ir.NodeDefer && n.InLoop && given(f, n) && listens(n)
	})
}

// given: the call is handed what the function itself was given.
func given(f *ir.Func, n *ir.Node) bool {
	return slices.ContainsFunc(n.DirectOrigins, func(o ir.Origin) bool { return o.Kind == 'a' && (!f.Method || o.Index > 0) })
}

// listens: what is called is a function value or a handler, or is given one to call.
func listens(n *ir.Node) bool {
	if n.Dynamic != nil && n.Static == "" {
		return true
	}
	if n.Iface != "" {
		return slices.ContainsFunc([]string{"Handle", "Notify", "On", "Consume", "Process", "Receive"}, func(verb string) bool { return strings.HasPrefix(n.Method, verb) })
	}
	return n.Static != "" && slices.ContainsFunc(n.Args, func(v *ir.Value) bool {
		return v != nil && slices.ContainsFunc([]string{"Handler", "HandlerFunc", "Listener", "Subscriber", "Observer"}, func(kind string) bool { return strings.HasSuffix(v.Type, kind) })
	})
}
