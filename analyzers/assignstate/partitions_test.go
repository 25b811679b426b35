package assignstate

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

func TestSlowPartitions(t *testing.T) {
	enginetest.Twins(t, "testdata/partitions.txtar", Name, Run)
}
