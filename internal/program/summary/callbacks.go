package summary

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// This file finds the functions that have the kind [ir.CallsParam], because they call a given function:
// one that they get as a parameter or captured variable. Their effects depend on their caller.
//
// A wrapper does not make the call itself, but leaves it to a closure, a helper or a library:
//
//	func withRetry(work func() error) error {
//		return retry.Do(func() error { return work() })
//	}

// isGiven reports whether v is a parameter or a captured variable, or an element of one.
func isGiven(v *ir.Value) bool {
	v = v.Unwrap()
	return v != nil && (v.Kind == ir.ValueParam || v.Kind == ir.ValueFree)
}

// callsGivenFunc reports whether n calls a given function, or passes one to a library that is known to call it.
//
// A call of an element, as in steps[i](), is left out: the call graph gives it edges to its possible
// callees, as for any stored function, and [Table.dispatches] covers it.
func callsGivenFunc(n *ir.Node) bool {
	if n.CallsParameter() {
		return true
	}
	return slices.ContainsFunc(n.Tasks(), isGiven) && !n.Callback().ByName
}

// markCallbackWrappers gives [ir.CallsParam] to the wrappers. One wrapper may use another, so it
// repeats until nothing changes.
func (tab *Table) markCallbackWrappers() {
	for changed := true; changed; {
		changed = false
		for _, symbol := range slices.Backward(tab.prog.Order) { // closures first
			if tab.reach[symbol].Has(ir.CallsParam) {
				continue
			}
			f := tab.prog.Funcs[symbol]
			if f.Any(func(n *ir.Node) bool { return n.IsCall() && tab.runsGivenFunc(f, n) }) {
				tab.reach[symbol] |= ir.CallsParam
				changed = true
			}
		}
	}
}

// runsGivenFunc reports whether the call n of f leads to a call of a function that f was given.
func (tab *Table) runsGivenFunc(f *ir.Func, n *ir.Node) bool {
	waits := func(n *ir.Node) bool { return n.Callback().Waits }
	switch {
	case n.StartsGoroutine() && !f.Any(waits): // the function may run after f has returned
		return false
	case tab.isWrappingClosure(n.Dynamic): // func() { work() }()
		return true
	case len(n.Tasks()) > 0: // library.Do(func() { work() })
		return tab.AnyReaches(tab.calls.TasksOf(f, n), ir.CallsParam)
	case !tab.calleeCallsParam(n):
		return false
	}
	// helper(func() { work() }), or helper(work)
	isPassedOn := func(arg *ir.Value) bool { return tab.isWrappingClosure(arg) || tab.isCapturedFunc(arg, f.Symbol) }
	return slices.ContainsFunc(n.Args, isPassedOn) || tab.AnyReaches(tab.calls.TasksOf(f, n), ir.CallsParam)
}

// calleeCallsParam reports whether a callee of n may call a function that it is given.
func (tab *Table) calleeCallsParam(n *ir.Node) bool {
	if n.Static != "" && !tab.reach[n.Static].Has(ir.CallsParam) {
		return false
	}
	return tab.AnyReaches(tab.calls.Resolve(n).Symbols, ir.CallsParam)
}

// isWrappingClosure reports whether v, which may be nil, is a closure that captures a given value and may call it.
func (tab *Table) isWrappingClosure(v *ir.Value) bool {
	if v == nil || v.Kind != ir.ValueClosure {
		return false
	}
	return tab.reach[v.Name].Has(ir.CallsParam) && slices.ContainsFunc(v.Of, isGiven)
}

// isCapturedFunc reports whether v, a value in the function owner, is a given function that a closure has
// captured on its way to owner. The reach of owner does not include the effects of such a function.
func (tab *Table) isCapturedFunc(v *ir.Value, owner string) bool {
	return isGiven(v) && len(tab.calls.DirectFuncs(v, owner)) == 0 && len(tab.calls.PossibleFuncs(v, owner)) > 0
}
