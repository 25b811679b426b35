package lower

import (
	"cmp"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file finds the middleware of an HTTP route: the functions that run before its endpoint.
// Here, first, second and third are the middleware of the endpoint pay:
//
//	hooks := r.Group("/hooks", first)
//	hooks.Use(second)
//	hooks.POST("/pay", third, pay)

// recordMiddleware registers the middleware of the route that call adds. n is the node of the call.
// Middleware from the library of a webhook sender also identifies the sender of the route.
func (b *funcBuilder) recordMiddleware(n *ir.Node, call ssa.CallInstruction) {
	route := n.Route()
	funcs := b.funcsOnRoute(route, call.Common())
	endpoint := stripConversions(servingArg(call.Common()))
	for _, fn := range funcs {
		if fn != endpoint {
			b.register(ir.MiddlewareKey(b.symbol, b.ids[call]), fn)
			route.Sender = cmp.Or(route.Sender, senderOfFunc(fn))
		}
	}
}

// funcsOnRoute returns the middleware and the endpoint of the route that call adds. It goes outwards
// from call through the enclosing groups, and takes the functions that are passed to each of
// these calls, or to a Use on the same router. A Use in another function is missed.
// The result is not in the order of execution.
func (b *funcBuilder) funcsOnRoute(route *ir.Route, call *ssa.CallCommon) (funcs []ssa.Value) {
	seen := map[*ssa.CallCommon]bool{}
	var inner ssa.Value // the router of the group that c creates
	for c := call; c != nil && !seen[c]; c = b.groupOf(c) {
		seen[c] = true
		router, _ := ssax.ReceiverAndArgs(c)
		for _, fn := range funcArgs(c) {
			if !setsUp(fn, inner) {
				funcs = append(funcs, fn)
			}
		}
		inner = router
		for _, use := range useCalls(router) {
			if isInEffectFor(use, c) && strings.HasPrefix(b.pathInRouter(route, c), usePrefix(use)) {
				funcs = append(funcs, funcArgs(use)...)
			}
		}
	}
	return funcs
}

// setsUp reports whether fn takes router, which may be nil. Such a function adds routes, and serves no request:
//
//	r.Route("/hooks", func(r chi.Router) { ... })
func setsUp(fn, router ssa.Value) bool {
	sig, ok := fn.Type().Underlying().(*types.Signature)
	isRouter := func(t types.Type) bool { return types.Identical(t, router.Type()) }
	return ok && router != nil && ssax.Param(sig, isRouter) >= 0
}

// isInEffectFor reports whether use comes in time for the route or group that c adds to the same router.
// It goes by position in the source, so a Use in a branch counts as if it always ran.
func isInEffectFor(use, c *ssa.CallCommon) bool {
	method := calleeSymbol(use).Unversioned()
	return use.Pos() < c.Pos() || catalog.LateUseRouters.Has(method.Package+"."+method.Type)
}

// usePrefix returns the path to which Fiber's Use limits its middleware, without a leading slash, or "".
func usePrefix(use *ssa.CallCommon) string {
	if args := flatArgs(use); len(args) > 0 {
		return strings.TrimLeft(ssax.ConstText(args[0]), "/")
	}
	return ""
}

// pathInRouter returns the path of route relative to the router on which c is called, without a leading slash.
func (b *funcBuilder) pathInRouter(route *ir.Route, c *ssa.CallCommon) string {
	var router ir.Route
	if group := b.groupOf(c); group != nil {
		b.readRoute(&router, group, map[*ssa.CallCommon]bool{})
	}
	return strings.TrimLeft(strings.TrimPrefix(route.Path, router.Path), "/")
}

// funcArgs returns the functions among the arguments of c, including the variadic ones.
func funcArgs(c *ssa.CallCommon) (funcs []ssa.Value) {
	_, args := ssax.ReceiverAndArgs(c)
	if c.Signature().Variadic() {
		listed, _ := ssax.VariadicArgs(args[len(args)-1])
		args = slices.Concat(args, listed)
	}
	for _, arg := range args {
		if arg != nil && ssax.IsFunc(ssax.Unbox(arg).Type()) {
			funcs = append(funcs, stripConversions(arg))
		}
	}
	return funcs
}

// useCalls returns the calls router.Use(...) in the function that router belongs to. router may be nil.
// All loads of one variable or field count as the same router, even if it is assigned in between.
// A Use through another variable that holds the router is missed.
func useCalls(router ssa.Value) (uses []*ssa.CallCommon) {
	if embedded, ok := router.(*ssa.FieldAddr); ok {
		router = embedded.X
	}
	if router == nil || router.Referrers() == nil {
		return nil
	}
	calls := ssax.Uses[*ssa.Call](router)
	if ssax.LoadedAddr[ssa.Value](router) != nil { // each load is a value of its own
		calls = ssax.Instrs[*ssa.Call](router.Parent())
	}
	for call := range calls {
		recv, args := ssax.ReceiverAndArgs(&call.Call)
		if ssax.CalleeName(&call.Call) == "Use" && len(args) > 0 && isSameRead(recv, router) {
			uses = append(uses, &call.Call)
		}
	}
	return uses
}

// senderOfFunc returns the broker name of the webhook sender for which the catalog lists the function
// or method value v, or "".
func senderOfFunc(v ssa.Value) string {
	if fn := ssax.FuncOf(v); fn != nil {
		declared, _ := fn.Object().(*types.Func)
		return catalog.BrokerOfCall(declaredSymbol(declared))
	}
	return ""
}
