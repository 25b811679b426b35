package handlers

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
)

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
