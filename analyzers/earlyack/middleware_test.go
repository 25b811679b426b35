package earlyack

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

func TestSlowMiddleware(t *testing.T) {
	enginetest.Cases(t, "testdata/middleware.txtar", Name, Run)
}
