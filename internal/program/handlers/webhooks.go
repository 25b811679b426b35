package handlers

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// This file finds webhooks: the HTTP endpoints to which another service delivers messages.
//
// Most webhooks check who calls them. So the search starts at each such check (senders.go), goes up
// the call graph to the endpoints or middleware that run it (endpoints.go), and from a middleware on to
// the endpoints behind it. Those that serve an ordinary authenticated API are left out
// (webhookevidence.go). An endpoint without a check is a webhook if its route has a known sender, or if
// it is named like one (webhooknames.go).

// findWebhooks adds the endpoints to which a service delivers messages: those that check
// their sender, and those that are named as webhooks.
func (set *Set) findWebhooks() {
	set.routes, set.endpointsBehind = set.findRoutes()
	for f := range set.prog.All() {
		if f.Synthetic {
			continue
		}
		for _, check := range set.findSenderChecks(f) {
			set.addCheckedWebhooks(check)
		}
		for _, route := range set.routes[f.Symbol] {
			if route.Sender != "" && takesRequest(f) {
				set.addWebhook(f, route.Sender, basisCode)
			}
		}
	}
	for _, f := range set.namedWebhooks() {
		if !set.adaptsOtherRoutes(f) {
			set.addWebhook(f, catalog.AnySender, basisName)
			set.hasWebhookName[f.Symbol] = true
		}
	}
}

// A webhookBasis says why a function is taken for a webhook.
type webhookBasis uint8

const (
	basisCode webhookBasis = iota // a check, route or annotation shows it
	basisName                     // only its name suggests it
)

// addWebhook adds f as a webhook of the sender with the given broker name.
func (set *Set) addWebhook(f *ir.Func, broker string, basis webhookBasis) {
	h := Handler{
		Discovery: ByWebhook,
		ByName:    basis == basisName,
		Broker:    broker,
		Ack:       ir.AckResponse,
		OnError:   ir.Redeliver,
	}
	if !takesRequest(f) && !isControllerMethod(f) { // a framework turns the results of f into the response
		h.Ack, h.Messages = ir.AckReturn, messageParams(f, ByRegistration)
	}
	set.addHandler(f.Symbol, h)
	if stored := set.roots[f.Symbol]; stored.Discovery == ByWebhook { // another check may have added it first
		stored.addSender(broker)
		stored.ByName = stored.ByName && h.ByName
		set.roots[f.Symbol] = stored
	}
}

// addCheckedWebhooks adds the endpoints whose requests pass check.
func (set *Set) addCheckedWebhooks(check senderCheck) {
	endpoints := set.enclosingEndpoints(check.in)
	for _, endpoint := range endpoints {
		set.addWebhooksRoutedThrough(endpoint, check)
		switch {
		case isMiddleware(endpoint):
			set.addWebhooksWrappedBy(endpoint, check)
		case !set.isWebhook(endpoint, check):
		case set.adaptsOtherRoutes(endpoint) && set.addAdaptedWebhooks(endpoint, check):
		default:
			set.addWebhook(endpoint, check.broker, basisCode)
		}
	}
	if len(endpoints) == 0 {
		set.addRPCWebhooks(check)
		set.addVerifyingWebhooks(check)
	}
}

// addWebhooksRoutedThrough adds the endpoints whose routes have a middleware that runs check:
//
//	r.POST("/billing", verify, apply)
func (set *Set) addWebhooksRoutedThrough(middleware *ir.Func, check senderCheck) {
	endpoints := set.endpointsBehind[middleware.Symbol]
	// Providers send POST requests. A middleware that is also on other routes serves other clients too,
	// so its check does not show which of its endpoints are webhooks.
	isDedicated := !slices.ContainsFunc(endpoints, set.routes.refusesPost)
	for _, endpoint := range set.prog.Lookup(endpoints...) {
		routeNames := set.routes.names(endpoint.Symbol)
		isNamed := heuristic.WebhookName.Find(routeNames...).OK() && !set.managesWebhooks(endpoint)
		switch {
		case !takesRequest(endpoint), !set.isWebhook(endpoint, check):
			continue
		case check.provider && isDedicated:
			set.addWebhook(endpoint, check.broker, basisCode)
		case isNamed && set.readsBody(middleware): // the route may be that of another sender
			set.addWebhook(endpoint, catalog.AnySender, basisCode)
			set.hasWebhookName[endpoint.Symbol] = true
		}
	}
}

// addWebhooksWrappedBy adds the endpoints that are passed to a middleware that runs a provider's check:
//
//	mux.Handle("/billing", verify(apply))
func (set *Set) addWebhooksWrappedBy(middleware *ir.Func, check senderCheck) {
	if !check.provider {
		return
	}
	for n := range middleware.Calls() {
		if !n.CallsParameter() {
			continue
		}
		for _, passed := range set.calls.DirectFuncs(n.Dynamic, middleware.Symbol) {
			for _, symbol := range set.UnwrapMethodValue(passed) {
				next := set.prog.Funcs[symbol]
				if takesRequest(next) && !isMiddleware(next) && set.isWebhook(next, check) {
					set.addWebhook(next, check.broker, basisCode)
				}
			}
		}
	}
}

// addVerifyingWebhooks adds the nearest functions that run a provider's verifier and have an
// effect. It finds the endpoints of a framework whose requests and routes are not recognized.
func (set *Set) addVerifyingWebhooks(check senderCheck) {
	// A function that an earlier check has made a webhook must still get the sender of this one.
	_, isInHandler := set.handlerAbove(check.in.Symbol)
	if isInHandler && set.roots[check.in.Symbol].Discovery != ByWebhook {
		return // the check is a part of a handler that is already known
	}
	if !check.verifies {
		return
	}
	hasEffect := func(f *ir.Func) bool { return set.summary.Reach(f.Symbol)&durable != 0 }
	for _, caller := range set.nearestCallers(check.in, hasEffect) {
		if set.prog.Own[caller.Package] {
			set.addWebhook(caller, check.broker, basisCode)
		}
	}
}

// addRPCWebhooks adds the service methods that run check and are named like webhooks. A
// gateway passes them the HTTP request, and turns their error into a status.
func (set *Set) addRPCWebhooks(check senderCheck) {
	basis := basisName
	if check.provider {
		basis = basisCode
	}
	for _, method := range set.nearestCallers(check.in, IsServiceMethod) {
		name := baseName(method)
		if heuristic.CallbackName.Matches(name) && !heuristic.ManagementEndpoint.Matches(name) {
			set.addWebhook(method, check.broker, basis)
		}
	}
}

// nearestCallers returns the nearest functions among f and its callers that satisfy match.
func (set *Set) nearestCallers(f *ir.Func, match func(*ir.Func) bool) []*ir.Func {
	callers := func(g *ir.Func) []*ir.Func {
		if match(g) {
			return nil
		}
		return set.prog.Lookup(set.calls.DirectCallers(g.Symbol)...)
	}
	return slices.DeleteFunc(slices.Collect(cfg.Reachable(callers, f)), func(g *ir.Func) bool { return !match(g) })
}

// RespondsToWebhook reports whether f is a webhook whose answer goes to a provider. That requires that the
// sender is recognized, or that f is declared or named as a webhook. A signature check alone is not enough,
// since internal services sign requests too. Any element of the import path counts as a name, as in
// webhooks/billing; that includes the name of the module.
func (set *Set) RespondsToWebhook(f *ir.Func) bool {
	h, ok := set.roots[f.Symbol]
	if !ok || h.Discovery != ByWebhook || !set.choosesResponse(f, h) {
		return false
	}
	isNamed := set.hasWebhookName[f.Symbol] || heuristic.CallbackName.Matches(f.Symbol)
	return h.Declared || h.Broker != catalog.AnySender || isNamed
}

// choosesResponse reports whether f, the function of h, writes its response or returns the data for it.
func (set *Set) choosesResponse(f *ir.Func, h Handler) bool {
	if h.Ack == ir.AckReturn && f.Exchange.Result != ir.NoResult {
		return set.isEndpoint(f) || IsServiceMethod(f)
	}
	return h.Ack == ir.AckResponse
}
