package handlers

import (
	"strings"

	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/lower"
)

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
