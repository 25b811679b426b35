package missinginbox

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

func TestSlowSwitches(t *testing.T) {
	enginetest.Cases(t, "testdata/switches.txtar", Name, Run)
}
