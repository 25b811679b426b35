package handlers

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// This file tells apart the functions that see an HTTP or RPC request. An endpoint serves the request,
// a middleware passes it on to a next handler, and a helper only parses or checks it for one of the two.

// isEndpoint reports whether f takes a request, or has a route and takes its decoded input.
func (set *Set) isEndpoint(f *ir.Func) bool {
	if takesRequest(f) {
		return true
	}
	return len(set.routes[f.Symbol]) > 0 && f.ErrResult >= 0 && takesRecord(f)
}

// takesRequest reports whether f has a server request parameter.
func takesRequest(f *ir.Func) bool {
	return slices.ContainsFunc(f.Params, func(p ir.Param) bool { return p.Request })
}

// takesRecord reports whether f has a parameter that is a struct of data, or a connect.Request that wraps one.
func takesRecord(f *ir.Func) bool {
	params := f.Params[ir.Btoi(f.Method):] // without the receiver
	return slices.ContainsFunc(params, func(p ir.Param) bool { return p.Record || p.Type == "Request" })
}

// isControllerMethod reports whether f finds the request in its receiver.
func isControllerMethod(f *ir.Func) bool { return f.Method && f.Params[0].Controller }

// IsServiceMethod reports whether f has the signature of a method of a generated RPC server:
//
//	func (s *server) Notify(ctx context.Context, req *NotifyRequest) (*NotifyReply, error)
func IsServiceMethod(f *ir.Func) bool {
	if !f.Method || f.Synthetic || len(f.Params) != 3 {
		return false
	}
	ctx, request := f.Params[1], f.Params[2] // after the receiver
	return ctx.Type == "Context" && heuristic.RequestTypeName.Matches(request.Type) && f.ErrResult == 1
}

// isMiddleware reports whether f passes the request to a next handler.
func isMiddleware(f *ir.Func) bool {
	return f.Any(func(n *ir.Node) bool {
		// An iterator tells whether there is an item, as rows.Next() does, or has a method that returns it.
		iterates := n.BoolResult || n.Recv && n.DataResult
		return n.Kind == ir.NodeCall && !iterates && heuristic.NextHandler.Matches(calleeName(n))
	})
}

// inspectsRequest reports whether f is a helper that only parses or checks a request for an endpoint:
//
//	func parseEvent(r *http.Request) (Event, error)
func (set *Set) inspectsRequest(f *ir.Func) bool {
	switch {
	case len(f.Results) == 0: // it tells its caller nothing
		return false
	case set.summary.Reach(f.Symbol)&(ir.Writes|ir.Publishes|ir.WritesOutbox) != 0: // it does the work itself
		return false
	case isMiddleware(f):
		return false
	}
	callers := set.calls.DirectCallers(f.Symbol)
	if len(callers) == 0 && len(set.routes[f.Symbol]) == 0 && !returnsOnlyStatus(f) {
		callers = set.valueCallers()[f.Symbol] // f may be in a table, as in parsers[provider](r)
	}
	return slices.ContainsFunc(callers, func(symbol string) bool {
		caller := set.prog.Funcs[symbol]
		return !caller.Synthetic && takesRequest(caller)
	})
}

// enclosingEndpoints returns the nearest functions among f and its callers that serve a request.
func (set *Set) enclosingEndpoints(f *ir.Func) []*ir.Func {
	serves := func(symbol string) bool {
		return set.isEndpoint(set.prog.Funcs[symbol]) && !set.inspectsRequest(set.prog.Funcs[symbol])
	}
	callers := func(symbol string) []string {
		switch g := set.prog.Funcs[symbol]; {
		case serves(symbol):
			return nil
		case set.prog.Funcs[g.Parent] != nil:
			// A closure belongs to the function that declares it. The helper that calls it may serve others too.
			return []string{g.Parent}
		case takesRequest(g) && len(set.calls.DirectCallers(symbol)) == 0: // it is called through a function value
			return set.valueCallers()[symbol]
		}
		return set.calls.Callers(symbol)
	}
	var out []*ir.Func
	for symbol := range cfg.Reachable(callers, f.Symbol) {
		if serves(symbol) && !set.prog.Limits.Exceeds(limit.Endpoints, len(out)+1, f.Symbol) {
			out = append(out, set.prog.Funcs[symbol])
		}
	}
	return out
}

// readsBody reports whether f, or a helper that it passes the request to, appears to
// read or decode the body.
func (set *Set) readsBody(f *ir.Func) bool {
	if !takesRequest(f) {
		return true // the framework decodes it
	}
	reads := func(n *ir.Node) bool {
		if n.Kind != ir.NodeCall {
			return false
		}
		if heuristic.BodyReader.Matches(calleeName(n)) {
			return true
		}
		passesRequest := slices.ContainsFunc(n.Args, func(v *ir.Value) bool { return v != nil && v.Type == "Request" })
		return passesRequest && heuristic.ParseCall.Matches(calleeName(n))
	}
	return f.Any(func(n *ir.Node) bool {
		if reads(n) {
			return true
		}
		callee := set.prog.Funcs[n.Static]
		isHelper := callee != nil && takesRequest(callee) && !set.summary.Reach(callee.Symbol).Has(ir.Writes)
		return isHelper && callee.Any(reads)
	})
}

// calleeName returns the callee of n as written, without its qualifier.
func calleeName(n *ir.Node) string { return heuristic.Unqualified(n.Text) }
