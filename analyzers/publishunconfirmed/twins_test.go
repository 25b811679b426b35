package publishunconfirmed

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

func TestSlowTwins(t *testing.T) {
	enginetest.Cases(t, "testdata/twins.txtar", Name, Run)
}
