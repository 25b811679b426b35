package missinginbox

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

func TestSlowAdapters(t *testing.T) {
	enginetest.Cases(t, "testdata/adapters.txtar", Name, Run)
}

// TestSlowProviders: an endpoint of several providers is a handler although one of them signs nothing.
func TestSlowProviders(t *testing.T) {
	enginetest.Cases(t, "testdata/providers.txtar", Name, Run)
}
