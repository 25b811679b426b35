package natstest

import (
	"errors"
	"strings"
	"testing"

	"github.com/nats-io/nats.go"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// TestMissingStreams checks the advice for a consumer whose stream belongs to another service.
func TestMissingStreams(t *testing.T) {
	s := must(open()).(*server)
	defer s.Close()
	l := must(op.Listen(s, stopper{}))
	defer l.Close()
	conn := must(nats.Connect(l.Addr(), nats.Timeout(requestTimeout), nats.NoReconnect()))
	defer conn.Close()
	js := must(conn.JetStream(nats.MaxWait(requestTimeout)))

	// Both calls fail, since there is no stream.
	js.SubscribeSync("orders.>")
	js.AddConsumer("VANS", &nats.ConsumerConfig{Durable: "porter"})
	for _, want := range []string{`natstest.Stream(p, "ORDERS", "orders.>")`, `natstest.Stream(p, "VANS", "SUBJECT")`} {
		if got := s.WhyStuck(); !strings.Contains(got, want) {
			t.Errorf("got %q, want %s", got, want)
		}
	}
	err := errors.Join(s.createForeign("SHOP", []string{"orders.placed"}), s.createForeign("VANS", nil))
	if got := s.WhyStuck(); err != nil || got != "" {
		t.Errorf("with the streams, got %q and the error %v", got, err)
	}
}
