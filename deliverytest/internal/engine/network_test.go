package engine

import (
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest/internal/closed"
	"github.com/deliverylint/deliverylint/deliverytest/internal/step"
)

func TestOnlyLiveProcessIsBlamedForDial(t *testing.T) {
	for _, isKilled := range []bool{false, true} {
		r, err := New(&Spec{Database: &step.Product{Port: 5432}}).newRun(nil)
		if err != nil {
			t.Fatal(err)
		}
		p, _ := r.newProcess()
		if isKilled {
			r.locked(p.end)
		}
		(&host{Process: p}).Refused(closed.Address{Host: "db.test", Port: 5432}, closed.Refuse)
		if (r.err() == nil) != isKilled {
			t.Errorf("with isKilled %v, the run has the problem %v", isKilled, r.err())
		}
	}
}
