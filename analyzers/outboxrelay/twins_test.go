package outboxrelay

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

func TestSlowTwins(t *testing.T) {
	enginetest.Cases(t, "testdata/twins.txtar", Name, Run)
}

// TestQueues checks relays whose table is not named like an outbox, with the default categories.
func TestQueues(t *testing.T) {
	enginetest.Cases(t, "testdata/queues.txtar", Name, Run)
}

// TestRequests checks outboxes that are relayed over HTTP, where a refusal is no error.
func TestRequests(t *testing.T) {
	enginetest.Cases(t, "testdata/requests.txtar", Name, Run)
}
