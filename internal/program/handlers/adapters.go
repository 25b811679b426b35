package handlers

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// This file finds the webhooks behind an adapter: an endpoint that serves many routes, and leaves all
// work to the value that stands for each.
//
//	func serve(rt route) http.HandlerFunc { ... rt.Parse(r) ... rt.Run(ctx) ... }
//
// If only some routes check their sender, the adapter is no handler. The methods of those routes are.

// routeMethods returns the methods that the adapter f may call on its route, or nil if f is no adapter.
func (set *Set) routeMethods(f *ir.Func) (methods []*ir.Func) {
	isDurable := func(e *ir.Effect) bool { return ir.KindOf(e)&durable != 0 }
	for n := range f.Calls() {
		switch callees := set.calls.PossibleCallees(f, n); {
		case n.Iface != "" && isSupplied(n.Args[0]) && len(callees) > 1:
			methods = append(methods, set.prog.Lookup(callees...)...)
		case n.HasEffect(isDurable), set.summary.AnyReaches(callees, durable): // f has work of its own
			return nil
		}
	}
	return methods
}

// adaptsOtherRoutes reports whether f is an adapter of routes that check their sender, and of others.
func (set *Set) adaptsOtherRoutes(f *ir.Func) bool {
	if set.servesOnlyWebhooks(f) {
		return false
	}
	methods := set.routeMethods(f)
	checked := set.routesThatRun(methods, func(g *ir.Func) bool { return len(set.findSenderChecks(g)) > 0 })
	isUnchecked := func(m *ir.Func) bool { return takesRequest(m) && !slices.Contains(checked, ownerOf(m)) }
	return len(checked) > 0 && slices.ContainsFunc(methods, isUnchecked)
}

// servesOnlyWebhooks reports whether f, or each of its paths, is named like a webhook. Those need not be signed,
// since a provider may use a password or a client certificate.
func (set *Set) servesOnlyWebhooks(f *ir.Func) bool {
	routes := set.routes[f.Symbol]
	switch {
	case namesWebhook(set.prog.Outermost(f).Name):
		return true
	case slices.ContainsFunc(routes, func(r *ir.Route) bool { return !namesWebhook(r.Path) }):
		return false
	case len(routes) == 1: // only a prefix stands for all routes: "/webhooks/" + name
		return strings.HasSuffix(routes[0].Path, "/")
	}
	return len(routes) > 1
}

// namesWebhook reports whether the name or path of an endpoint suggests that a provider calls it.
// Notifications may be those that users read.
func namesWebhook(name string) bool {
	isCallback := heuristic.CallbackName.Matches(name) && !strings.Contains(strings.ToLower(name), "notifications")
	return heuristic.WebhookName.Matches(name) || isCallback
}

// addAdaptedWebhooks adds the methods that read the request or do the work in those routes of adapter that run check.
// It reports whether there is such a route. Otherwise the adapter makes the check for all of them.
func (set *Set) addAdaptedWebhooks(adapter *ir.Func, check senderCheck) bool {
	methods := set.routeMethods(adapter)
	checked := set.routesThatRun(methods, func(g *ir.Func) bool { return g == check.in })
	for _, m := range methods {
		doesWork := set.summary.Reach(m.Symbol)&durable != 0
		if !slices.Contains(checked, ownerOf(m)) || !doesWork && !takesRequest(m) {
			continue
		}
		set.addWebhook(m, check.broker, basisCode)
		if h := set.roots[m.Symbol]; h.Discovery == ByWebhook && doesWork {
			const receiver = 0 // another method has parsed the request into it
			h.Ack, h.Messages = ir.AckResponse, append([]int{receiver}, messageParams(m, ByRegistration)...)
			set.roots[m.Symbol] = h
		}
	}
	return len(checked) > 0
}

// routesThatRun returns the types of the methods that take a request, and lead to a function that satisfies match.
func (set *Set) routesThatRun(methods []*ir.Func, match func(*ir.Func) bool) (types []string) {
	callees := func(f *ir.Func) (out []*ir.Func) {
		for n := range f.Calls() {
			out = append(out, set.prog.Lookup(set.calls.PossibleCallees(f, n)...)...)
		}
		return out
	}
	for _, m := range methods {
		if takesRequest(m) && cfg.Reaches(match, callees, m) {
			types = append(types, ownerOf(m))
		}
	}
	return types
}

// ownerOf identifies the type of the method m.
func ownerOf(m *ir.Func) string { return m.Package + "." + m.Receiver() }
