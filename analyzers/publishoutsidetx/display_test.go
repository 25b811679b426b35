package publishoutsidetx

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

func TestMessagesForDisplay(t *testing.T) {
	enginetest.Cases(t, "testdata/display.txtar", Name, Run)
}
