package earlyack

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

// TestSlowSkips: no handler is safe if a limiter, a middleware or a route can drop its work.
func TestSlowSkips(t *testing.T) {
	enginetest.Cases(t, "testdata/skips.txtar", Name, Run)
}

// TestSlowContextEnds: an ack after a timeout or a cancellation is reported unless the code shows that it is meant.
func TestSlowContextEnds(t *testing.T) {
	enginetest.Cases(t, "testdata/contextends.txtar", Name, Run)
}

// TestSlowLeases: a new deadline does not keep a message that is then acknowledged.
func TestSlowLeases(t *testing.T) {
	enginetest.Cases(t, "testdata/leases.txtar", Name, Run)
}
