package missinginbox

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

func TestReachOfKeys(t *testing.T) {
	enginetest.Cases(t, "testdata/keys.txtar", Name, Run)
}
