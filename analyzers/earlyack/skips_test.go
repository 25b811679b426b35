package earlyack

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

// TestSlowSkips: no handler is safe if a limiter, a middleware or a route can drop its work.
func TestSlowSkips(t *testing.T) {
	enginetest.Twins(t, "testdata/skips.txtar", Name, Run)
}
