package publishoutsidetx

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

func TestSlowTwins(t *testing.T) {
	for _, name := range []string{"outbox", "jobs", "redelivery", "pollers"} {
		t.Run(name, func(t *testing.T) { enginetest.Cases(t, "testdata/"+name+".txtar", Name, Run) })
	}
}
