package impact

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
)

func TestRedeliveryAfterEarlyAck(t *testing.T) {
	for want, h := range map[string]handlers.Handler{
		"never": {Broker: "amqp", Ack: ir.AckAuto, OnError: ir.Drop},
		"whenever the sender gets no 2xx response in time": {Broker: "http", Ack: ir.AckAuto, OnError: ir.Redeliver, Discovery: handlers.ByWebhook},
	} {
		if got := Redelivery(&h); got != want {
			t.Errorf("%s: got %q, want %q", h.Broker, got, want)
		}
	}
}
