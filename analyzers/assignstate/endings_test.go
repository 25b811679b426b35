package assignstate

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

func TestEndOfSubscription(t *testing.T) {
	enginetest.Cases(t, "testdata/endings.txtar", Name, Run)
}
