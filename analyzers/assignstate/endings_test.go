package assignstate

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

func TestEndOfSubscription(t *testing.T) {
	enginetest.Reasons(t, "testdata/endings.txtar", "", Name, Run)
}
