package outboxrelay

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

func TestSlowTwins(t *testing.T) {
	enginetest.Twins(t, "testdata/twins.txtar", Name, Run)
}
