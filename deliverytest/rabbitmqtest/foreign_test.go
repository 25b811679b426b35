package rabbitmqtest

import (
	"strings"
	"testing"
)

// TestWhyStuck checks the advice for a missing exchange and a missing queue with the same name.
func TestWhyStuck(t *testing.T) {
	s := &server{wanted: map[entity]bool{}}
	for _, reason := range []string{"no exchange 'vans' in vhost '/'", "no queue 'vans' in vhost '/'", "no binding vans"} {
		if missing, ok := missingIn("NOT_FOUND - " + reason); ok {
			s.wanted[missing] = true
		}
	}
	queue, ok := strings.CutPrefix(s.WhyStuck(), adviceOn("vans")+".\n")
	if !ok || !strings.HasPrefix(queue, `RabbitMQ has no queue "vans"`) || len(s.wanted) != 2 {
		t.Errorf("got %q", s.WhyStuck())
	}
	s.kinds = map[string]string{"vans": "topic"}
	if got := s.WhyStuck(); got != queue {
		t.Errorf("with the exchange, got %q", got)
	}
}
