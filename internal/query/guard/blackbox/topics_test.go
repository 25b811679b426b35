package blackbox

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

func TestHandlerGroupSharesTopic(t *testing.T) {
	const cqrs = "github.com/ThreeDotsLabs/watermill/components/cqrs."
	chain := func(subscriber, from string) *paths.Chain {
		return &paths.Chain{Handler: handlers.Handler{Subscriber: cqrs + subscriber, From: from}, Path: []ir.Call{{Func: new(ir.Func)}}}
	}
	for _, test := range []struct {
		subscriber, from string
		want             bool
	}{
		{"NewGroupEventHandler", "chats", true},
		{"NewGroupEventHandler", "billing", false},
		{"NewEventHandler", "chats", false},
	} {
		if got := guard.SameTopic(chain(test.subscriber, "chats"), chain(test.subscriber, test.from)); got != test.want {
			t.Errorf("%s in %s: got %t, want %t", test.subscriber, test.from, got, test.want)
		}
	}
}
