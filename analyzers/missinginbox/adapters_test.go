package missinginbox

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

func TestSlowAdapters(t *testing.T) {
	enginetest.Twins(t, "testdata/adapters.txtar", Name, Run)
}
