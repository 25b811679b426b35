package perpackage_test

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/base/slowtest"
)

func TestMain(m *testing.M) {
	slowtest.SkipIfShort()
	m.Run()
}
