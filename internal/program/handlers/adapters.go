package handlers

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// This file finds the webhooks behind an adapter: an endpoint that serves many routes, and leaves all
// work to the value that stands for each.
//
//	func serve(rt route) http.HandlerFunc { ... rt.Parse(r) ... rt.Run(ctx) ... }
//
// If some routes check their sender, and others are seen to serve other clients, the adapter is no handler.
// The methods of the former are.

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

// adaptsOtherRoutes reports whether f is an adapter of routes that check their sender, and of others that are no
// webhooks. The lack of a check does not show that, since a provider may use a password or a client certificate.
func (set *Set) adaptsOtherRoutes(f *ir.Func) bool {
	methods := set.routeMethods(f)
	checked := set.routesThatRun(methods, func(g *ir.Func) bool { return len(set.findSenderChecks(g)) > 0 })
	unchecked := slices.DeleteFunc(slices.Clone(methods), func(m *ir.Func) bool {
		return !takesRequest(m) || slices.Contains(checked, ownerOf(m))
	})
	if len(checked) == 0 || len(unchecked) == 0 {
		return false
	}
	paths := set.routes.posts(f.Symbol)
	switch {
	case namesWebhook(set.prog.Outermost(f).Name): // it is written for webhooks
		return false
	case slices.ContainsFunc(paths, namesWebhook): // the paths tell the webhooks from the rest
		return slices.ContainsFunc(paths, func(path string) bool { return !namesWebhook(path) })
	}
	// The sender of a webhook posts a body.
	reading := set.routesThatRun(unchecked, func(g *ir.Func) bool { return takesRequest(g) && set.readsBody(g) })
	return slices.ContainsFunc(unchecked, func(m *ir.Func) bool { return !slices.Contains(reading, ownerOf(m)) })
}

// namesWebhook reports whether the name or path of an endpoint suggests that a provider calls it.
func namesWebhook(name string) bool {
	return heuristic.WebhookName.Matches(name) || heuristic.CallbackName.Matches(name)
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
