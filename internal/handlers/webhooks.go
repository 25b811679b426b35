package handlers

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/lower"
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
				p.addHandler(s, Handler{Discovery: ByWebhook, Broker: "http", Ack: ir.AckResponse, OnError: ir.Redeliver})
			}
			continue
		}
		for _, server := range p.enclosingEndpoints(f, 3) {
			g := p.prog.Funcs[server]
			if n.Entry == nil && (!mentionsWebhook(f) && !mentionsWebhook(g) || isBrowserEndpoint(g)) || isMiddleware(g) {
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
		case n.Kind == ir.NodeCall && heuristic.SignatureCheckFunc.Matches(n.Text) && (n.Static == "" || heuristic.ContainsAny(strings.ToLower(n.Text), "signature")):
			return n, "http"
		case readsSecretHeader(n):
			return n, "http"
		}
	}
	return nil, ""
}

// readsSecretHeader reports whether n reads a shared-secret header such as
// X-Gitlab-Token, as opposed to a user's credentials.
func readsSecretHeader(n *ir.Node) bool {
	if n.Kind != ir.NodeCall || !strings.HasSuffix(n.Text, "Header.Get") && !strings.HasSuffix(n.Text, "GetHeader") {
		return false
	}
	return slices.ContainsFunc(n.Args, func(v *ir.Value) bool {
		if v == nil || v.Kind != ir.ValueConst {
			return false
		}
		l := strings.ToLower(strings.Trim(v.Name, `"`))
		return strings.HasPrefix(l, "x-") && (strings.HasSuffix(l, "-token") || strings.HasSuffix(l, "-secret")) && !heuristic.ContainsAny(l, "csrf", "xsrf", "auth")
	})
}

// mentionsWebhook reports whether f refers to a webhook or signature header. A
// constant-time comparison alone is not enough evidence.
func mentionsWebhook(f *ir.Func) bool {
	name := strings.ToLower(f.Name)
	for _, w := range []string{"webhook", "callback", "ipn"} {
		if strings.Contains(name, w) || strings.Contains(strings.ToLower(lower.PathBase(f.Package)), w) {
			return true
		}
	}
	return slices.ContainsFunc(f.Nodes, func(n *ir.Node) bool {
		return n != nil && slices.ContainsFunc(n.Args, func(v *ir.Value) bool {
			return v != nil && v.Kind == ir.ValueConst && len(v.Name) < 60 && strings.Contains(strings.ToLower(v.Name), "signature") && !strings.Contains(v.Name, " ")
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
		name := n.Text[strings.LastIndexByte(n.Text, '.')+1:]
		if l := strings.ToLower(name); strings.HasPrefix(l, "redirect") || heuristic.ContainsAny(l, "setupsession", "setsession", "newsession", "login", "signin") {
			return true
		}
		return name == "Redirect" || name == "SetCookie" || strings.HasPrefix(n.Static, "golang.org/x/oauth2.")
	})
}

// isMiddleware reports whether f passes the request to a next handler.
func isMiddleware(f *ir.Func) bool {
	return slices.ContainsFunc(f.Nodes, func(n *ir.Node) bool {
		return n != nil && n.Kind == ir.NodeCall && slices.Contains([]string{"Next", "next", "ServeHTTP"}, n.Text[strings.LastIndexByte(n.Text, '.')+1:])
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
	if depth == 0 {
		return nil
	}
	for _, c := range p.calls.Callers(f.Symbol) {
		if c != f.Symbol && len(out) < 8 {
			out = append(out, p.enclosingEndpoints(p.prog.Funcs[c], depth-1)...)
		}
	}
	return out
}

// isRequestValidator reports whether the name and results of f suggest that it only
// authenticates a request.
func isRequestValidator(f *ir.Func) bool {
	l := strings.ToLower(f.Name)
	for _, w := range []string{"valid", "verify", "check", "genuine", "authentic", "signature"} {
		if strings.Contains(l, w) {
			return f.ErrResult >= 0 || f.BoolResult >= 0
		}
	}
	return false
}

// isNamedWebhook reports whether f reads a request body and its name, receiver or
// package identifies it as a webhook. Management endpoints are excluded.
func isNamedWebhook(f *ir.Func) bool {
	if !takesRequest(f) || !readsBody(f) {
		return false
	}
	name := strings.ToLower(baseName(f))
	typ := strings.Trim(strings.TrimSuffix(strings.ToLower(f.Name), name), "(*).")
	if !strings.Contains(name, "webhook") && !strings.HasSuffix(typ, "webhook") && !strings.HasSuffix(typ, "webhooks") && !strings.HasSuffix(typ, "hooks") && !strings.HasSuffix(lower.PathBase(f.Package), "webhook") && !heuristic.IsPaymentCallbackName(name, typ+lower.PathBase(f.Package)) {
		return false
	}
	for _, w := range []string{"create", "list", "get", "update", "delete", "register", "add", "remove", "edit", "test", "patch", "new", "set", "post", "put", "manage", "enable", "disable", "send", "replay", "resend"} {
		if strings.HasPrefix(strings.TrimPrefix(name, "handle"), w) {
			return false
		}
	}
	return true
}

// listLikelyWebhooks lists endpoints that are named like webhooks but verify no
// known signature. They appear in the handler list, but rules ignore them because
// nothing shows that requests are retried.
func (p *Set) listLikelyWebhooks() {
	const lasting = ir.Writes | ir.Publishes | ir.WritesOutbox | ir.Transacts | ir.CallsExternal
	for _, s := range p.prog.Order {
		f := p.prog.Funcs[s]
		if _, known := p.roots[s]; known || f.Test || f.Synthetic || f.Parent != "" || p.summary.Reach(s)&lasting == 0 {
			continue
		}
		if takesRequest(f) && hasWebhookLikeName(f) && readsBody(f) && !isBrowserEndpoint(f) {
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
		for _, server := range p.enclosingEndpoints(f, 3) {
			if _, known := p.roots[server]; !known {
				g := p.prog.Funcs[server]
				p.delegates[server] = Handler{Symbol: server, Discovery: ByWebhook, Broker: "pubsub", Ack: ir.AckResponse, OnError: ir.Redeliver, Messages: messageParams(g, ByWebhook)}
			}
		}
	}
}

// hasWebhookLikeName reports whether f is named like a provider's callback, as
// opposed to a webhook management or login endpoint.
func hasWebhookLikeName(f *ir.Func) bool {
	l := strings.ToLower(baseName(f))
	handling := slices.ContainsFunc([]string{"handle", "process", "receive", "on"}, func(verb string) bool { return strings.HasPrefix(l, verb) })
	for _, other := range []string{"oauth", "login", "sso", "signin", "mock", "test", "verify", "valid"} {
		if strings.Contains(l, other) {
			return false
		}
	}
	for _, verb := range []string{
		"create", "list", "get", "delete", "update", "register", "add", "remove", "send", "new", "enable", "disable",
		"find", "save", "edit", "show", "resend", "retry", "set", "subscribe", "unsubscribe", "trigger",
	} {
		if strings.HasPrefix(strings.TrimPrefix(l, "handle"), verb) {
			return false
		}
	}
	switch {
	case strings.Contains(l, "webhook"):
		return handling || strings.HasSuffix(l, "webhook") || strings.HasSuffix(l, "webhookhandler") || strings.HasSuffix(l, "webhookevent")
	case strings.Contains(l, "notification"):
		return strings.HasSuffix(l, "notificationhandler") || handling && strings.HasSuffix(l, "notification")
	case strings.Contains(l, "callback"):
		return heuristic.ContainsAny(l, "pay", "order", "transaction", "checkout", "invoice", "refund")
	}
	return false
}

// readsBody reports whether f appears to read or decode a request body.
func readsBody(f *ir.Func) bool {
	return slices.ContainsFunc(f.Nodes, func(n *ir.Node) bool {
		if n == nil || n.Kind != ir.NodeCall {
			return false
		}
		name := strings.ToLower(n.Text[strings.LastIndexByte(n.Text, '.')+1:])
		return strings.Contains(name, "bind") || slices.Contains([]string{"bodyparser", "decode", "readall", "unmarshal", "getrawdata", "body", "parseform", "postform"}, name)
	})
}

// RespondsToWebhook reports whether f responds to a provider that resends
// unaccepted requests: a provider's library verifies them, or f is named like a
// webhook. A signature check alone is not enough, since internal services sign
// requests too.
func (p *Set) RespondsToWebhook(f *ir.Func) bool {
	h, ok := p.roots[f.Symbol]
	return ok && h.Discovery == ByWebhook && h.Ack == ir.AckResponse && (h.Broker != "http" || heuristic.ContainsAny(strings.ToLower(f.Symbol), "webhook", "callback", "notif"))
}
