package missinginbox

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

func TestSlowStoredOffsets(t *testing.T) {
	enginetest.Cases(t, "testdata/offsets.txtar", Name, Run)
}
