package pkgfacts

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
)

// This file finds the code that may take a delivery to the handler of an importer. That code often has
// no effect of its own, and the importer needs it all the same:
//
//	conn.Subscribe(subject, func(m *nats.Msg) { process(m, handler) })
//	func process(m *nats.Msg, h Handler) { h.Handle(m.Data) }

// selectDispatchers selects the functions that lead from a delivery to a call of supplied
// code, and those that start them.
func (x *exporter) selectDispatchers(set *handlers.Set) {
	during := x.duringDelivery(set)
	var callers []string
	for s := range during {
		if x.prog.Funcs[s].Any(x.callsSupplied) {
			callers = append(callers, s)
		}
	}
	var entries []string
	callersDuring := func(s string) []string {
		return slices.DeleteFunc(x.users(s), func(user string) bool { return !during[user] })
	}
	for s := range cfg.Reachable(callersDuring, callers...) {
		x.dispatchers[s], x.kept[s], x.withBody[s] = true, true, true
		if _, isRoot := set.Root(s); isRoot {
			entries = append(entries, s)
		}
	}
	for s := range cfg.Reachable(x.users, entries...) {
		x.kept[s], x.withBody[s] = true, true
	}
}

// duringDelivery returns the set of functions that may run during a delivery. A loop counts
// even if it has no known effect, since its handler may be missing.
func (x *exporter) duringDelivery(set *handlers.Set) map[string]bool {
	var start []string
	for s := range set.AllViewers() {
		start = append(start, s)
	}
	for s := range x.prog.Funcs {
		if set.Reaches(s) {
			start = append(start, s)
		}
	}
	during := map[string]bool{}
	for s := range cfg.Reachable(x.used, start...) {
		during[s] = true
	}
	return during
}

// callsSupplied reports whether an importer may supply the callee of n.
func (x *exporter) callsSupplied(n *ir.Node) bool {
	if !n.IsCall() || n.Entry != nil && !n.Entry.ByName {
		return false
	}
	return n.CallsFuncValue() || n.Iface != "" && !x.calls.IsOpen(n.Iface+"."+n.Method)
}

// precedesDispatch reports whether n is an interface call that may decide whether f passes a delivery on.
// The interface may be of any package.
func (x *exporter) precedesDispatch(f *ir.Func, n *ir.Node) bool {
	return n.Iface != "" && (n.BoolResult || n.ErrResult) && f.Any(func(later *ir.Node) bool {
		return (x.callsSupplied(later) || x.dispatchers[later.Static]) && cfg.GraphOf(f).Before(n, later)
	})
}

// used returns the functions that a function calls or passes on.
func (x *exporter) used(symbol string) (funcs []string) {
	f := x.prog.Funcs[symbol]
	for n := range f.Calls() {
		funcs = append(funcs, x.calls.PossibleCallees(f, n)...)
		for _, v := range n.Args {
			funcs = append(funcs, x.calls.SuppliedFuncs(v, f)...)
		}
	}
	return slices.DeleteFunc(funcs, func(s string) bool { return x.prog.Funcs[s] == nil })
}

// users returns the functions that call a function, pass it on or contain it.
func (x *exporter) users(symbol string) []string {
	funcs := slices.Clone(x.calls.Callers(symbol))
	if parent := x.prog.Funcs[symbol].Parent; x.prog.Funcs[parent] != nil {
		funcs = append(funcs, parent)
	}
	return funcs
}
