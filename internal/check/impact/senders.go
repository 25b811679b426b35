package impact

import (
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
)

// This file finds where the messages of a finding come from: the handlers that reach its code and, for
// webhooks, their sender. A sender is the service that calls a webhook, such as Stripe or GitHub.

// sender returns the sender of the webhooks that reach s. If there are several, [catalog.Sender.Or]
// combines them. It returns nil if no handler reaches s, or if one of them is not a webhook.
func (s subject) sender() (common *catalog.Sender) {
	for _, h := range s.handlers() {
		switch {
		case !h.IsWebhook():
			return nil
		case common == nil:
			common = new(h.Sender())
		default:
			*common = common.Or(h.Sender())
		}
	}
	return common
}

// handlers returns the handlers that reach s. It follows each chain of callers up to its first handler.
func (s subject) handlers() (list []handlers.Handler) {
	start := s.At.Func
	if len(s.Calls) > 0 {
		start = s.Calls[0].Func
	}
	callers := func(f *ir.Func) []*ir.Func {
		if s.prog.IsHandler(f) || !s.prog.Handlers.Reaches(f.Symbol) {
			return nil
		}
		return s.prog.IR.Lookup(s.prog.Calls.Callers(f.Symbol)...)
	}
	for f := range cfg.Reachable(callers, start) {
		if h, ok := s.prog.Handlers.HandlerFor(f.Symbol); ok {
			list = append(list, h)
		}
	}
	return list
}
