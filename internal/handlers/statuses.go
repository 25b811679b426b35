package handlers

import (
	"strings"

	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// AnswersHook reports whether a function answers the requests of a provider that sends again
// what was not accepted: one whose library checks them, or one that is called a webhook.
// A signature alone is also what the services of one owner show each other.
func (p *Set) AnswersHook(f *ir.Func) bool {
	h, ok := p.roots[f.Symbol]
	return ok && h.Way == ByWebhook && h.Ack == ir.AckResponse && (h.Broker != "http" || heuristic.HasAny(strings.ToLower(f.Symbol), "webhook", "callback", "notif"))
}
