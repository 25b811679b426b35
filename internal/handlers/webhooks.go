package handlers

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/lower"
)

// takesRequest: a parameter is a request to a server.
func takesRequest(f *ir.Func) bool {
	return slices.ContainsFunc(f.Params, func(q ir.Param) bool { return q.Request })
}

// markWebhooks marks the functions that serve such requests.
func (p *Set) markWebhooks() {
	for _, s := range p.prog.Order {
		f := p.prog.Funcs[s]
		if f.Test {
			continue
		}
		n, broker := verifies(f)
		if n == nil {
			if namedWebhook(f) && !browsed(f) {
				p.addHandler(s, Handler{Way: ByWebhook, Broker: "http", Ack: ir.AckResponse, OnError: ir.Redeliver})
			}
			continue
		}
		for _, server := range p.servers(f, 3) {
			g := p.prog.Funcs[server]
			if n.Entry == nil && (!signed(f) && !signed(g) || browsed(g)) || passesOn(g) {
				continue
			}
			p.addHandler(server, Handler{Way: ByWebhook, Broker: broker, Ack: ir.AckResponse, OnError: ir.Redeliver})
		}
	}
}

// verifies finds the node that checks a signature.
func verifies(f *ir.Func) (n *ir.Node, broker string) {
	for _, n := range f.Nodes {
		switch {
		case n == nil:
		case n.Entry != nil && n.Entry.Kind == catalog.Verify:
			return n, n.Entry.Broker
		case n.Static == "crypto/hmac.Equal", n.Static == "crypto/subtle.ConstantTimeCompare":
			return n, "http"
		case n.Kind == ir.NodeCall && heuristic.VerifiesByName(n.Text) && (n.Static == "" || heuristic.HasAny(strings.ToLower(n.Text), "signature")):
			return n, "http"
		case asksForToken(n):
			return n, "http"
		}
	}
	return nil, ""
}

// asksForToken: the sender shows a secret of its own in a header, such as
// X-Gitlab-Token; users have theirs in Authorization.
func asksForToken(n *ir.Node) bool {
	if n.Kind != ir.NodeCall || !strings.HasSuffix(n.Text, "Header.Get") && !strings.HasSuffix(n.Text, "GetHeader") {
		return false
	}
	return slices.ContainsFunc(n.Args, func(v *ir.Value) bool {
		if v == nil || v.Kind != ir.ValueConst {
			return false
		}
		l := strings.ToLower(strings.Trim(v.Name, `"`))
		return strings.HasPrefix(l, "x-") && (strings.HasSuffix(l, "-token") || strings.HasSuffix(l, "-secret")) && !heuristic.HasAny(l, "csrf", "xsrf", "auth")
	})
}

// signed reports whether a function speaks of a webhook or of a signature's
// header: comparing codes in constant time alone is no sign of one.
func signed(f *ir.Func) bool {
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

// browsed reports whether a browser comes here, as it does after a login
// elsewhere: nothing delivers again what it was sent with.
func browsed(f *ir.Func) bool {
	return slices.ContainsFunc(f.Nodes, func(n *ir.Node) bool {
		if n == nil || n.Kind > ir.NodeDefer {
			return false
		}
		name := n.Text[strings.LastIndexByte(n.Text, '.')+1:]
		if l := strings.ToLower(name); strings.HasPrefix(l, "redirect") || heuristic.HasAny(l, "setupsession", "setsession", "newsession", "login", "signin") {
			return true
		}
		return name == "Redirect" || name == "SetCookie" || strings.HasPrefix(n.Static, "golang.org/x/oauth2.")
	})
}

// passesOn: a middleware that checks who asks, and hands the request to what is asked for.
func passesOn(f *ir.Func) bool {
	return slices.ContainsFunc(f.Nodes, func(n *ir.Node) bool {
		return n != nil && n.Kind == ir.NodeCall && slices.Contains([]string{"Next", "next", "ServeHTTP"}, n.Text[strings.LastIndexByte(n.Text, '.')+1:])
	})
}

// servers are the nearest functions, itself or its callers, that take a request.
func (p *Set) servers(f *ir.Func, depth int) []string {
	if f.Test {
		return nil
	}
	var out []string
	if takesRequest(f) && !validates(f) {
		return []string{f.Symbol}
	}
	if depth == 0 {
		return nil
	}
	for _, c := range p.calls.Callers(f.Symbol) {
		if c != f.Symbol && len(out) < 8 {
			out = append(out, p.servers(p.prog.Funcs[c], depth-1)...)
		}
	}
	return out
}

// validates reports whether a function only says whether a request is genuine.
func validates(f *ir.Func) bool {
	l := strings.ToLower(f.Name)
	for _, w := range []string{"valid", "verify", "check", "genuine", "authentic", "signature"} {
		if strings.Contains(l, w) {
			return f.ErrResult >= 0 || f.BoolResult >= 0
		}
	}
	return false
}

// namedWebhook: a function that takes a request and reads what it carries, and that is
// called a webhook, as its type is or its package. Endpoints that manage webhooks are none.
func namedWebhook(f *ir.Func) bool {
	if !takesRequest(f) || !readsBody(f) {
		return false
	}
	name := strings.ToLower(ownName(f))
	typ := strings.Trim(strings.TrimSuffix(strings.ToLower(f.Name), name), "(*).")
	if !strings.Contains(name, "webhook") && !strings.HasSuffix(typ, "webhook") && !strings.HasSuffix(typ, "webhooks") && !strings.HasSuffix(typ, "hooks") && !strings.HasSuffix(lower.PathBase(f.Package), "webhook") && !heuristic.TellsOfPayment(name, typ+lower.PathBase(f.Package)) {
		return false
	}
	for _, w := range []string{"create", "list", "get", "update", "delete", "register", "add", "remove", "edit", "test", "patch", "new", "set", "post", "put", "manage", "enable", "disable", "send", "replay", "resend"} {
		if strings.HasPrefix(strings.TrimPrefix(name, "handle"), w) {
			return false
		}
	}
	return true
}

// markNamedWebhooks lists the endpoints that by their names serve a provider's messages
// and check no signature, or one that isn't known: people count them as handlers. To the
// rules those are none that aren't called webhooks (namedWebhook), since nothing proves that
// anybody delivers again.
func (p *Set) markNamedWebhooks() {
	const lasting = ir.Writes | ir.Publishes | ir.Outboxes | ir.Transacts | ir.Outside
	for _, s := range p.prog.Order {
		f := p.prog.Funcs[s]
		if _, known := p.roots[s]; known || f.Test || f.Synthetic || f.Parent != "" || p.summary.Reach(s)&lasting == 0 {
			continue
		}
		if takesRequest(f) && namesWebhook(f) && readsBody(f) && !browsed(f) {
			p.delegates[s] = Handler{Symbol: s, Way: ByWebhook, Broker: "http", Ack: ir.AckResponse, OnError: ir.Redeliver, Messages: messageParams(f, ByWebhook)}
		}
	}
}

// markPushed lists the endpoints that Pub/Sub pushes to, told by the envelope that they
// decode.
func (p *Set) markPushed() {
	for _, s := range p.prog.Order {
		f := p.prog.Funcs[s]
		if f.Test || !slices.ContainsFunc(f.Nodes, func(n *ir.Node) bool { return n != nil && n.Pushed }) {
			continue
		}
		for _, server := range p.servers(f, 3) {
			if _, known := p.roots[server]; !known {
				g := p.prog.Funcs[server]
				p.delegates[server] = Handler{Symbol: server, Way: ByWebhook, Broker: "pubsub", Ack: ir.AckResponse, OnError: ir.Redeliver, Messages: messageParams(g, ByWebhook)}
			}
		}
	}
}

// namesWebhook: the function's name is that of an endpoint for a provider, not of one
// that manages webhooks or logs people in.
func namesWebhook(f *ir.Func) bool {
	l := strings.ToLower(ownName(f))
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
		return heuristic.HasAny(l, "pay", "order", "transaction", "checkout", "invoice", "refund")
	}
	return false
}

// readsBody: the function takes its request's body apart.
func readsBody(f *ir.Func) bool {
	return slices.ContainsFunc(f.Nodes, func(n *ir.Node) bool {
		if n == nil || n.Kind != ir.NodeCall {
			return false
		}
		name := strings.ToLower(n.Text[strings.LastIndexByte(n.Text, '.')+1:])
		return strings.Contains(name, "bind") || slices.Contains([]string{"bodyparser", "decode", "readall", "unmarshal", "getrawdata", "body", "parseform", "postform"}, name)
	})
}

// AnswersHook reports whether a function answers the requests of a provider that sends again
// what was not accepted: one whose library checks them, or one that is called a webhook.
// A signature alone is also what the services of one owner show each other.
func (p *Set) AnswersHook(f *ir.Func) bool {
	h, ok := p.roots[f.Symbol]
	return ok && h.Way == ByWebhook && h.Ack == ir.AckResponse && (h.Broker != "http" || heuristic.HasAny(strings.ToLower(f.Symbol), "webhook", "callback", "notif"))
}
