package handlers

import (
	"path"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/limit"
)

// takesRequest reports whether f has a server request parameter.
func takesRequest(f *ir.Func) bool {
	return slices.ContainsFunc(f.Params, func(q ir.Param) bool { return q.Request })
}

// findWebhooks adds the endpoints that verify a provider's signature or are named
// as webhooks. Providers retry them until they respond with a 2xx status.
func (p *Set) findWebhooks() {
	for _, s := range p.prog.Order {
		f := p.prog.Funcs[s]
		if f.Test {
			continue
		}
		n, broker := signatureCheck(f)
		if n == nil {
			if isNamedWebhook(f) && !isBrowserEndpoint(f) {
				p.addHandler(s, Handler{Discovery: ByWebhook, ByName: true, Broker: "http", Ack: ir.AckResponse, OnError: ir.Redeliver})
			}
			continue
		}
		for _, server := range p.enclosingEndpoints(f, limit.EndpointDepth.Max()) {
			g := p.prog.Funcs[server]
			if n.Entry == nil && (!p.signsBody(g, f) && !mentionsWebhook(f) && !mentionsWebhook(g) || isBrowserEndpoint(g)) || isMiddleware(g) {
				continue
			}
			p.addHandler(server, Handler{Discovery: ByWebhook, Broker: broker, Ack: ir.AckResponse, OnError: ir.Redeliver})
		}
	}
}

// signatureCheck returns the node of f that verifies a request signature and the
// provider, or nil.
func signatureCheck(f *ir.Func) (n *ir.Node, broker string) {
	for _, n := range f.Nodes {
		switch {
		case n == nil:
		case n.Entry != nil && n.Entry.Kind == catalog.Verify:
			return n, n.Entry.Broker
		case n.Static == "crypto/hmac.Equal", n.Static == "crypto/subtle.ConstantTimeCompare":
			return n, "http"
		case n.Kind == ir.NodeCall && heuristic.SignatureCheckFunc.Matches(n.Text) && (n.Static == "" || heuristic.SignatureName.Matches(n.Text)):
			return n, "http"
		case readsSecretHeader(n):
			return n, "http"
		}
	}
	return nil, ""
}

// signsBody reports whether verifier computes an HMAC and endpoint, which may be
// the same function, feeds it the bytes that it read from the request.
func (p *Set) signsBody(endpoint, verifier *ir.Func) bool {
	if !slices.ContainsFunc(verifier.Nodes, func(n *ir.Node) bool { return n != nil && n.Static == "crypto/hmac.New" }) {
		return false
	}
	isBody := func(o ir.Origin) bool {
		if o.Kind != 'c' || endpoint.Nodes[o.Index] == nil {
			return false
		}
		read := endpoint.Nodes[o.Index].Static
		return read == "io.ReadAll" || read == "io/ioutil.ReadAll"
	}
	return slices.ContainsFunc(endpoint.Nodes, func(n *ir.Node) bool {
		return n != nil && n.Kind == ir.NodeCall && slices.ContainsFunc(n.DirectOrigins, isBody) &&
			(n.Iface == "hash.Hash" || p.calls.MayCall(endpoint, n, verifier.Symbol))
	})
}

// readsSecretHeader reports whether n reads a shared-secret header such as
// X-Gitlab-Token, as opposed to a user's credentials.
func readsSecretHeader(n *ir.Node) bool {
	if n.Kind != ir.NodeCall || !strings.HasSuffix(n.Text, "Header.Get") && !strings.HasSuffix(n.Text, "GetHeader") {
		return false
	}
	return slices.ContainsFunc(n.Args, func(v *ir.Value) bool {
		return v != nil && v.Kind == ir.ValueConst && heuristic.SecretHeader.Matches(strings.Trim(v.Name, `"`))
	})
}

// mentionsWebhook reports whether f refers to a webhook or signature header. A
// constant-time comparison alone is not enough evidence.
func mentionsWebhook(f *ir.Func) bool {
	if heuristic.WebhookContext.Find(f.Name, path.Base(f.Package)).OK() {
		return true
	}
	return slices.ContainsFunc(f.Nodes, func(n *ir.Node) bool {
		return n != nil && slices.ContainsFunc(n.Args, func(v *ir.Value) bool {
			return v != nil && v.Kind == ir.ValueConst && len(v.Name) < 60 && heuristic.SignatureName.Matches(v.Name) && !strings.Contains(v.Name, " ")
		})
	})
}

// isBrowserEndpoint reports whether f redirects or starts a session, as a login
// callback does. Browsers do not retry such requests.
func isBrowserEndpoint(f *ir.Func) bool {
	return slices.ContainsFunc(f.Nodes, func(n *ir.Node) bool {
		if n == nil || n.Kind > ir.NodeDefer {
			return false
		}
		name := calleeName(n)
		return heuristic.SessionCall.Matches(name) || name == "SetCookie" || strings.HasPrefix(n.Static, "golang.org/x/oauth2.")
	})
}

// isMiddleware reports whether f passes the request to a next handler.
func isMiddleware(f *ir.Func) bool {
	return slices.ContainsFunc(f.Nodes, func(n *ir.Node) bool {
		return n != nil && n.Kind == ir.NodeCall && heuristic.NextHandler.Matches(calleeName(n))
	})
}

// enclosingEndpoints returns the nearest functions among f and its callers that
// take a request.
func (p *Set) enclosingEndpoints(f *ir.Func, depth int) []string {
	if f.Test {
		return nil
	}
	var out []string
	if takesRequest(f) && !isRequestValidator(f) {
		return []string{f.Symbol}
	}
	if p.prog.Limits.Exhausted(limit.EndpointDepth, depth, f.Symbol) {
		return nil
	}
	for _, c := range p.calls.Callers(f.Symbol) {
		if c != f.Symbol && !p.prog.Limits.Exceeds(limit.Endpoints, len(out)+1, f.Symbol) {
			out = append(out, p.enclosingEndpoints(p.prog.Funcs[c], depth-1)...)
		}
	}
	return out
}

// isRequestValidator reports whether the name and results of f suggest that it only
// authenticates a request.
func isRequestValidator(f *ir.Func) bool {
	return heuristic.RequestValidator.Matches(f.Name) && (f.ErrResult >= 0 || f.BoolResult >= 0)
}

// isNamedWebhook reports whether f reads a request body and its name, receiver or
// package identifies it as a webhook. Management endpoints are excluded.
func isNamedWebhook(f *ir.Func) bool {
	if !takesRequest(f) || !readsBody(f) {
		return false
	}
	name := strings.ToLower(baseName(f))
	typ := strings.Trim(strings.TrimSuffix(strings.ToLower(f.Name), name), "(*).")
	pkg := path.Base(f.Package)
	named := heuristic.WebhookFunc.Matches(name) || heuristic.WebhookType.Matches(typ) || heuristic.WebhookPackage.Matches(pkg) ||
		heuristic.IsPaymentCallbackName(name, typ+pkg)
	return named && !heuristic.ManagementEndpoint.Matches(name)
}

// listLikelyWebhooks lists endpoints that are named like webhooks but verify no
// known signature. They appear in the handler list, but rules ignore them because
// nothing shows that requests are retried.
func (p *Set) listLikelyWebhooks() {
	const durable = ir.Writes | ir.Publishes | ir.WritesOutbox | ir.Transacts | ir.CallsExternal
	for _, s := range p.prog.Order {
		f := p.prog.Funcs[s]
		if _, known := p.roots[s]; known || f.Test || f.Synthetic || f.Parent != "" || p.summary.Reach(s)&durable == 0 {
			continue
		}
		if takesRequest(f) && heuristic.LikelyWebhook.Matches(baseName(f)) && readsBody(f) && !isBrowserEndpoint(f) {
			p.delegates[s] = Handler{Symbol: s, Discovery: ByWebhook, Broker: "http", Ack: ir.AckResponse, OnError: ir.Redeliver, Messages: messageParams(f, ByWebhook)}
		}
	}
}

// listPushEndpoints lists the endpoints that decode a Pub/Sub push envelope.
func (p *Set) listPushEndpoints() {
	for _, s := range p.prog.Order {
		f := p.prog.Funcs[s]
		if f.Test || !slices.ContainsFunc(f.Nodes, func(n *ir.Node) bool { return n != nil && n.PubSubPush }) {
			continue
		}
		for _, server := range p.enclosingEndpoints(f, limit.EndpointDepth.Max()) {
			if _, known := p.roots[server]; !known {
				g := p.prog.Funcs[server]
				p.delegates[server] = Handler{Symbol: server, Discovery: ByWebhook, Broker: "pubsub", Ack: ir.AckResponse, OnError: ir.Redeliver, Messages: messageParams(g, ByWebhook)}
			}
		}
	}
}

// readsBody reports whether f appears to read or decode a request body.
func readsBody(f *ir.Func) bool {
	return slices.ContainsFunc(f.Nodes, func(n *ir.Node) bool {
		return n != nil && n.Kind == ir.NodeCall && heuristic.BodyReader.Matches(calleeName(n))
	})
}

// RespondsToWebhook reports whether f responds to a provider that resends
// unaccepted requests: a provider's library verifies them, or f is named like a
// webhook. A signature check alone is not enough, since internal services sign
// requests too.
func (p *Set) RespondsToWebhook(f *ir.Func) bool {
	h, ok := p.roots[f.Symbol]
	return ok && h.Discovery == ByWebhook && h.Ack == ir.AckResponse && (h.Broker != "http" || heuristic.RetriedEndpoint.Matches(f.Symbol))
}

// calleeName returns the callee of n as written, without its qualifier.
func calleeName(n *ir.Node) string { return n.Text[strings.LastIndexByte(n.Text, '.')+1:] }
