package handlers

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// takesRequest reports whether f has a server request parameter.
func takesRequest(f *ir.Func) bool {
	return slices.ContainsFunc(f.Params, func(q ir.Param) bool { return q.Request })
}

// findWebhooks adds the endpoints whose sender retries a request until it gets a 2xx
// status: those that check their sender, and those that are named as webhooks.
func (p *Set) findWebhooks() {
	add := func(symbol, broker string, byName bool) {
		p.addHandler(symbol, Handler{Discovery: ByWebhook, ByName: byName, Broker: broker, Ack: ir.AckResponse, OnError: ir.Redeliver})
	}
	routes := p.findRoutes()
	for _, s := range p.prog.Order {
		f := p.prog.Funcs[s]
		check := findSenderCheck(f)
		if f.Test || check.broker == "" {
			continue
		}
		endpoints := p.enclosingEndpoints(f)
		for _, g := range endpoints {
			if p.isWebhook(g, routes[g.Symbol], check) {
				add(g.Symbol, check.broker, false)
			}
		}
		if len(endpoints) == 0 {
			p.addRPCWebhooks(check)
		}
	}
	for _, f := range p.namedWebhooks(routes) {
		add(f.Symbol, "http", true)
		p.webhookNames[f.Symbol] = true
	}
}

// addRPCWebhooks adds the service methods that run check and are named like webhooks. A
// gateway passes them the HTTP request, and turns their error into a status.
func (p *Set) addRPCWebhooks(check senderCheck) {
	callers := func(s string) []string {
		if isServiceMethod(p.prog.Funcs[s]) {
			return nil
		}
		return p.calls.DirectCallers(s)
	}
	for s := range cfg.Reachable(callers, check.in.Symbol) {
		if g := p.prog.Funcs[s]; !g.Test && isServiceMethod(g) && heuristic.CallbackName.Matches(baseName(g)) && !heuristic.ManagementEndpoint.Matches(baseName(g)) {
			p.addHandler(s, Handler{Discovery: ByWebhook, ByName: !check.provider, Broker: check.broker, Ack: ir.AckReturn, OnError: ir.Redeliver, Messages: []int{2}})
		}
	}
}

// isServiceMethod reports whether f has the signature of a method of a generated RPC server.
func isServiceMethod(f *ir.Func) bool {
	return f.Method && !f.Synthetic && len(f.Params) == 3 && f.Params[1].Type == "Context" && heuristic.RequestTypeName.Matches(f.Params[2].Type) && f.ErrResult == 1
}

// A senderCheck is the code by which an endpoint recognizes or authenticates its sender.
type senderCheck struct {
	in     *ir.Func
	broker string
	// provider reports whether the check belongs to the protocol of a service that
	// retries. Any client may sign a request or send a secret.
	provider bool
}

// findSenderCheck returns the strongest check in f. Its broker is "" if there is none.
func findSenderCheck(f *ir.Func) senderCheck {
	var generic, byHeader senderCheck
	for n := range f.Calls() {
		switch header := headerReadBy(n); {
		case n.PushBroker() != "":
			return senderCheck{f, n.PushBroker(), true}
		case n.Entry != nil && n.Entry.Kind == catalog.Verify:
			return senderCheck{f, cmp.Or(n.Entry.Broker, "http"), true}
		case catalog.BrokerOfHeader(header) != "":
			byHeader = senderCheck{f, catalog.BrokerOfHeader(header), true}
		case catalog.ComparesSecrets(n.Static), checksSignature(n), heuristic.SecretHeader.Matches(header), heuristic.SignatureName.Matches(header):
			generic = senderCheck{f, "http", false}
		}
	}
	return cmp.Or(byHeader, generic)
}

// checksSignature reports whether n is named like the verification of a signature. A
// method that is only called Verify counts if an interface declares it. A call that returns
// only data cannot report a failed check.
func checksSignature(n *ir.Node) bool {
	mayFail := n.ErrResult || n.BoolResult || !n.DataResult
	return mayFail && heuristic.SignatureCheckFunc.Matches(n.Text) && (n.Static == "" || calleeName(n) != "Verify" || heuristic.SignatureName.Matches(n.Text))
}

// isWebhook reports whether the endpoint g, which is served under routes and runs check,
// receives requests that their sender repeats.
func (p *Set) isWebhook(g *ir.Func, routes []string, check senderCheck) bool {
	f := check.in
	switch {
	case isMiddleware(g):
		return false
	case check.provider:
		return true
	case isBrowserEndpoint(g):
		return false
	case heuristic.ManagementEndpoint.Matches(baseName(g)) && !p.readsBody(g):
		return false // such as the handshake that verifies a subscription
	case heuristic.CallbackName.Find(g.Name, path.Base(g.Package), f.Name).OK(), heuristic.WebhookName.Find(routes...).OK():
		return true
	case isSignedAPI(g):
		return false
	}
	direct := slices.Contains(p.calls.Callers(f.Symbol), g.Symbol)
	return p.signsBody(g, f) || mentionsSignature(g) || direct && (mentionsSignature(f) || heuristic.CallbackName.Matches(path.Base(f.Package)))
}

// isSignedAPI reports whether an endpoint that authenticates its sender serves a client
// that waits for the result. The sender of a webhook reads only the status.
func isSignedAPI(f *ir.Func) bool {
	answersWithData := func(n *ir.Node) bool {
		if len(n.ArgLineage) == 0 || !catalog.EncodesJSON(n.Static) && !classify.IsSuccess(n.Response) {
			return false
		}
		last, body := len(n.Args)-1, n.ArgLineage[len(n.ArgLineage)-1].Flatten()
		isData := !body.IsEmpty() && !body.IsConstant()
		return isData && n.Args[last].Type != "ResponseWriter" && !(n.Recv && last == 0)
	}
	return heuristic.ResourceOperation.Matches(baseName(f)) || f.Any(answersWithData)
}

func computesHMAC(f *ir.Func) bool {
	return f.Any(func(n *ir.Node) bool { return catalog.ComputesHMAC(n.Static) })
}

// signsBody reports whether verifier computes an HMAC and endpoint, which may be
// the same function, feeds it the bytes that it read from the request.
func (p *Set) signsBody(endpoint, verifier *ir.Func) bool {
	if !computesHMAC(verifier) {
		return false
	}
	isBody := func(o ir.Origin) bool {
		if o.Kind != ir.OriginCall || endpoint.Nodes[o.Index] == nil {
			return false
		}
		read := endpoint.Nodes[o.Index].Static
		return read == "io.ReadAll" || read == "io/ioutil.ReadAll"
	}
	return endpoint.Any(func(n *ir.Node) bool {
		return n.Kind == ir.NodeCall && slices.ContainsFunc(n.DirectOrigins, isBody) &&
			(n.Iface == "hash.Hash" || p.calls.MayCall(endpoint, n, verifier.Symbol))
	})
}

// headerReadBy returns the constant name of the request header that n reads, or "".
func headerReadBy(n *ir.Node) string {
	name := n.Arg(0)
	if name == nil || name.Kind != ir.ValueConst || !n.Recv || !catalog.ReadsHeader(n.Args[0].Type, calleeName(n)) {
		return ""
	}
	return name.Name
}

// mentionsSignature reports whether f refers to a signature header. A constant-time
// comparison alone is not enough evidence.
func mentionsSignature(f *ir.Func) bool {
	return f.Any(func(n *ir.Node) bool {
		return slices.ContainsFunc(n.Args, func(v *ir.Value) bool {
			return v != nil && v.Kind == ir.ValueConst && len(v.Name) <= limit.NameLength.Max() && heuristic.SignatureName.Matches(v.Name) && !strings.Contains(v.Name, " ")
		})
	})
}

// isBrowserEndpoint reports whether f redirects or starts a session, as a login
// callback does. Browsers do not retry such requests.
func isBrowserEndpoint(f *ir.Func) bool {
	return f.Any(func(n *ir.Node) bool {
		if !n.IsCall() {
			return false
		}
		name := calleeName(n)
		return heuristic.SessionCall.Matches(name) || name == "SetCookie" || catalog.IsOAuthFunc(n.Static)
	})
}

// isMiddleware reports whether f passes the request to a next handler.
func isMiddleware(f *ir.Func) bool {
	return f.Any(func(n *ir.Node) bool {
		return n.Kind == ir.NodeCall && heuristic.NextHandler.Matches(calleeName(n))
	})
}

// enclosingEndpoints returns the nearest functions among f and its callers that serve
// a request. A helper without durable effects that returns a result only inspects it.
func (p *Set) enclosingEndpoints(f *ir.Func) []*ir.Func {
	serves := func(s string) bool {
		g := p.prog.Funcs[s]
		inspects := len(g.Results) > 0 && p.summary.Reach(s)&(ir.Writes|ir.Publishes|ir.WritesOutbox) == 0 && !isMiddleware(g) &&
			slices.ContainsFunc(p.calls.DirectCallers(s), func(c string) bool { return !p.prog.Funcs[c].Synthetic && takesRequest(p.prog.Funcs[c]) })
		return takesRequest(g) && !inspects
	}
	callers := func(s string) []string {
		if serves(s) {
			return nil
		}
		if parent := p.prog.Funcs[s].Parent; p.prog.Funcs[parent] != nil {
			return []string{parent} // not every caller of the helper that runs the closure
		}
		return p.calls.Callers(s)
	}
	var out []*ir.Func
	for s := range cfg.Reachable(callers, f.Symbol) {
		if g := p.prog.Funcs[s]; !g.Test && serves(s) && !p.prog.Limits.Exceeds(limit.Endpoints, len(out)+1, f.Symbol) {
			out = append(out, g)
		}
	}
	return out
}

// namedWebhooks returns the endpoints that read a request body and whose name or route
// suggests a webhook. A type or package of that name counts too, unless it has
// endpoints that manage webhooks.
func (p *Set) namedWebhooks(routes map[string][]string) []*ir.Func {
	var endpoints []*ir.Func
	manages := map[string]bool{}
	owner := func(f *ir.Func) string { return path.Base(f.Package) + "." + f.Receiver() }
	for _, s := range p.prog.Order {
		f := p.prog.Funcs[s]
		if f.Test || f.Synthetic {
			continue
		}
		switch {
		case !takesRequest(f):
		case heuristic.ManagementEndpoint.Matches(baseName(f)):
			manages[owner(f)] = true
		case p.readsBody(f) && !isBrowserEndpoint(f) && !isMiddleware(f):
			endpoints = append(endpoints, f)
		}
	}
	return slices.DeleteFunc(endpoints, func(f *ir.Func) bool {
		names := append(slices.Clip(routes[f.Symbol]), baseName(f))
		if !manages[owner(f)] {
			names = append(names, owner(f))
		}
		payment := heuristic.CallbackName.Find(names...).OK() && heuristic.PaymentName.Find(append(names, owner(f))...).OK()
		return !payment && !heuristic.WebhookName.Find(names...).OK() || !slices.Contains(p.enclosingEndpoints(f), f)
	})
}

// findRoutes returns the URL paths of each endpoint.
func (p *Set) findRoutes() map[string][]string {
	routes := map[string][]string{}
	for _, s := range p.prog.Order {
		if f := p.prog.Funcs[s]; !f.Test && !f.Synthetic {
			p.addRoutes(routes, f)
		}
	}
	return routes
}

// addRoutes records the URL paths under which f registers functions. It omits those
// of stored resources.
func (p *Set) addRoutes(routes map[string][]string, f *ir.Func) {
	for n := range f.All() {
		if n.Kind != ir.NodeCall {
			continue
		}
		route := n.Arg(0)
		if route == nil || route.Kind != ir.ValueConst || !strings.Contains(route.Name, "/") || addressesResource(route.Name) {
			continue
		}
		for _, fn := range p.calls.PossibleFuncs(n.Args[len(n.Args)-1], f.Symbol) {
			for _, s := range p.UnwrapMethodValue(fn) {
				routes[s] = append(routes[s], route.Name)
			}
		}
	}
}

// addressesResource reports whether a URL path has a parameter other than the sender of
// the request, as /webhooks/{id} has and /webhooks/{provider} has not.
func addressesResource(route string) bool {
	return slices.ContainsFunc(strings.Split(route, "/"), func(segment string) bool {
		return strings.ContainsAny(segment, ":{") && !heuristic.SenderParameter.Matches(strings.Trim(segment, `:{}"`))
	})
}

// readsBody reports whether f, or a helper that it passes the request to, appears to
// read or decode the body.
func (p *Set) readsBody(f *ir.Func) bool {
	reads := func(n *ir.Node) bool {
		if n == nil || n.Kind != ir.NodeCall {
			return false
		}
		takesRequest := slices.ContainsFunc(n.Args, func(v *ir.Value) bool { return v != nil && v.Type == "Request" })
		return heuristic.BodyReader.Matches(calleeName(n)) || takesRequest && heuristic.ParseCall.Matches(calleeName(n))
	}
	return f.Any(func(n *ir.Node) bool {
		g := p.prog.Funcs[n.Static]
		return reads(n) || g != nil && takesRequest(g) && !p.summary.Reach(g.Symbol).Has(ir.Writes) && g.Any(reads)
	})
}

// RespondsToWebhook reports whether f responds to a provider that resends
// unaccepted requests: a provider's library verifies them, or f is named like a
// webhook. A signature check alone is not enough, since internal services sign
// requests too.
func (p *Set) RespondsToWebhook(f *ir.Func) bool {
	h, ok := p.roots[f.Symbol]
	return ok && h.Discovery == ByWebhook && h.Ack == ir.AckResponse && (h.Broker != "http" || p.webhookNames[f.Symbol] || heuristic.CallbackName.Matches(f.Symbol))
}

// calleeName returns the callee of n as written, without its qualifier.
func calleeName(n *ir.Node) string { return n.Text[strings.LastIndexByte(n.Text, '.')+1:] }
