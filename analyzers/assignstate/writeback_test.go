package assignstate

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

func TestSlowWriteBack(t *testing.T) {
	enginetest.Cases(t, "testdata/writeback.txtar", Name, Run)
}
