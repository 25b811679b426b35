package earlyack

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/query/guard"
)

// This file recognizes middleware: code that runs a handler which it was given, and so decides
// whether the error of that handler reaches the broker.

// isMiddleware reports whether f passes a message on to a function that it wraps, and is not assessed
// as a handler. It may still drop the error of that function.
func (c *checker) isMiddleware(f *ir.Func) bool {
	wraps := func(at ir.Call) bool {
		runsWrappedWork := guard.CallsWrappedHandler(at.Node) && c.messages.DoesWork(at)
		return runsWrappedWork || c.givenHandlers.At(at)
	}
	return slices.ContainsFunc(c.p.IR.Lookup(c.p.Handlers.UnwrapMethodValue(f.Symbol)...), func(g *ir.Func) bool {
		return !c.p.IsHandler(g) && c.p.IR.Own[g.Package] && slices.ContainsFunc(g.CallSites(), wraps)
	})
}

// callsGivenHandler reports whether a call runs a handler that its function was given, and which may fail.
func (r rule) callsGivenHandler(at ir.Call) bool {
	if r.messages.CallsDecorated(at) {
		return true
	}
	n := at.Node
	isHandler := func(symbol string) bool {
		return slices.ContainsFunc(r.p.IR.Lookup(r.p.Handlers.UnwrapMethodValue(symbol)...), r.p.IsHandler)
	}
	takesInput := n.ErrResult && n.CallsParameter() && len(n.Args) > 0
	return takesInput && slices.ContainsFunc(r.p.Calls.PossibleCallees(at.Func, n), isHandler)
}
