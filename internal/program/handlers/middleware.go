package handlers

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// This file applies the code between a library and a handler that changes what becomes of
// a delivery.

// behind returns the description of a handler to which h passes its deliveries along path.
func (set *Set) behind(h Handler, path []ir.Call) Handler {
	for _, at := range path {
		switch {
		case detaches(at) && (h.Ack == ir.AckReturn || h.Ack == ir.AckResponse):
			h.Ack = ir.AckAuto // the caller returns, whatever becomes of the work
		case set.outcomes.StopsRedelivery(at.Func, at.Node):
			h.dropFailures()
		case len(cfg.RetryBlocks(at.Func, at.Node)) > 0 && h.OnError == ir.Drop && !h.AcksFailures:
			h.OnError = ir.Redeliver // by the process itself
		}
	}
	return h
}

// dropFailures records that no error of h causes a redelivery. A crash still does.
func (h *Handler) dropFailures() {
	if h.Ack == ir.AckReturn && h.OnError == ir.Redeliver {
		h.OnError, h.AcksFailures = ir.Drop, true
	}
}

// detaches reports whether the call starts a goroutine for which its function does not wait.
func detaches(at ir.Call) bool {
	return at.Node.StartsGoroutine() && !at.Func.Any((*ir.Node).MayWait)
}

// A middlewareSet holds the library calls that install a middleware which may keep a failed message from coming again.
type middlewareSet struct {
	// dropping turn every error into one that is not retried, as asynq.SkipRetry is.
	dropping []ir.Call
	// swallowing may return nil after an error. They may have kept the message in another way.
	swallowing []ir.Call
}

func (set *Set) findMiddleware() middlewareSet {
	swallows := func(f *ir.Func, n *ir.Node) bool {
		return n.ErrResult && f.ErrResult >= 0 && f.Message >= 0 && !set.outcomes.PropagatesOutage(f, n)
	}
	return middlewareSet{set.installsOf(set.outcomes.StopsRedelivery), set.installsOf(swallows)}
}

// installsOf returns the library calls that install a middleware whose call of the next handler satisfies match:
//
//	mux.Use(func(next asynq.Handler) asynq.Handler { ... })
func (set *Set) installsOf(match func(*ir.Func, *ir.Node) bool) (installs []ir.Call) {
	var middleware []string
	for f, n := range set.prog.Calls() {
		if callsCaptured(n) && match(f, n) {
			middleware = append(middleware, f.Parent)
		}
	}
	if len(middleware) == 0 {
		return nil
	}
	for f := range set.prog.All() {
		matches := func(v *ir.Value) bool {
			funcs := set.unwrapAll(set.calls.PossibleFuncs(v, f.Symbol))
			return slices.ContainsFunc(funcs, func(fn string) bool { return slices.Contains(middleware, fn) })
		}
		for n := range f.Calls() {
			if n.Recv && set.prog.Funcs[n.Static] == nil && slices.ContainsFunc(n.Args[1:], matches) {
				installs = append(installs, ir.Call{Func: f, Node: n})
			}
		}
	}
	return installs
}

// mayDropErrorOf reports whether the program calls the webhook f itself, and may answer its error with a success:
//
//	func paid(w http.ResponseWriter, r *http.Request) { if err := gateway.Accept(r); err != nil { log.Print(err) } }
func (set *Set) mayDropErrorOf(f *ir.Func) bool {
	refuses := func(n *ir.Node) bool { return n.Response == ir.ResponseError || n.Response == ir.ResponseUnknown }
	callsOf := func(callee *ir.Func) (calls []ir.Call) {
		for _, g := range set.prog.Lookup(slices.Concat(set.calls.Callers(callee.Symbol), set.valueCallers()[callee.Symbol])...) {
			_, isHandler := set.roots[g.Symbol] // it is assessed on its own
			for n := range g.Calls() {
				if (!isHandler || g.Synthetic) && n.ErrResult && slices.Contains(set.calls.PossibleCallees(g, n), callee.Symbol) {
					calls = append(calls, ir.Call{Func: g, Node: n})
				}
			}
		}
		return calls
	}
	returnsError := func(at ir.Call) bool { return at.Func.Synthetic || set.outcomes.PropagatesOutage(at.Func, at.Node) }
	drops := func(at ir.Call) bool {
		return takesRequest(at.Func) && !returnsError(at) && !set.outcomes.FailureOf(at.Func, at.Node).MayLeadTo(refuses)
	}
	above := func(at ir.Call) []ir.Call {
		if !returnsError(at) {
			return nil
		}
		return callsOf(at.Func)
	}
	return cfg.Reaches(drops, above, callsOf(f)...)
}

// callsCaptured reports whether n calls a captured function, or a method of a captured interface.
func callsCaptured(n *ir.Node) bool {
	callee := n.Dynamic.Unwrap()
	if n.Iface != "" {
		callee = n.Args[0].Unwrap()
	}
	return n.Static == "" && callee != nil && callee.Kind == ir.ValueFree
}

// isBehind reports whether one of the middleware is installed on the router with which the
// call n in f registers a handler.
func (set *Set) isBehind(f *ir.Func, n *ir.Node, middleware []ir.Call) bool {
	if !n.Recv {
		return false
	}
	routers := func(f *ir.Func, n *ir.Node) []valueflow.Definition {
		return set.values.DefinitionsIn(f, n.Args[0], valueflow.Search{Everywhere: true})
	}
	return slices.ContainsFunc(middleware, func(install ir.Call) bool {
		installed, used := routers(install.Func, install.Node), routers(f, n)
		return len(installed) == 1 && len(used) == 1 && used[0].Call().Node != nil && installed[0].Call() == used[0].Call()
	})
}
