package earlyack

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

func TestDeliveriesThroughHelpers(t *testing.T) {
	enginetest.Cases(t, "testdata/helpers.txtar", Name, Run)
}
