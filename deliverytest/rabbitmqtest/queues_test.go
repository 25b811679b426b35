package rabbitmqtest

import (
	"testing"
	"time"
)

// TestDeliversAll checks when the test may stop waiting for a message that is in no queue.
func TestDeliversAll(t *testing.T) {
	parked := &route{"", "parked"}
	for name, test := range map[string]struct {
		sales  queue
		ledger ledger
		want   bool
	}{
		"a queue with dead letters": {sales: queue{isConsumed: true, deadLetters: parked}, want: true},
		"a queue without a reader":  {sales: queue{isConsumed: true}},
		"a private queue":           {sales: queue{isConsumed: true, deadLetters: parked, isPrivate: true}},
		"a purged queue":            {sales: queue{isConsumed: true, deadLetters: parked, mayDiscard: true}},
		"a queue with a TTL":        {sales: queue{isConsumed: true, deadLetters: parked, ttl: time.Second}},
		"a rejected message":        {sales: queue{isConsumed: true, deadLetters: parked}, ledger: ledger{hasFailed: true}},
		"a message that expires":    {sales: queue{isConsumed: true, deadLetters: parked}, ledger: ledger{hasExpiring: true}},
	} {
		s := &server{queues: map[string]*queue{"sales": &test.sales, "parked": {}}, ledger: test.ledger}
		if got := s.deliversAll(); got != test.want {
			t.Errorf("%s: got %t, want %t", name, got, test.want)
		}
	}
}
