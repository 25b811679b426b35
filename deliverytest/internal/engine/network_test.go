package engine

import (
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/sandbox"
)

func TestOnlyLiveProcessIsBlamedForDial(t *testing.T) {
	for _, isKilled := range []bool{false, true} {
		r, err := New(&Spec{Database: &op.Backend{Port: 5432}}).newRun(nil)
		if err != nil {
			t.Fatal(err)
		}
		p, _ := r.newProcess()
		if isKilled {
			r.locked(p.end)
		}
		(&host{Process: p}).Refused(sandbox.Address{Host: "db.test", Port: 5432}, sandbox.Refuse)
		if (r.err() == nil) != isKilled {
			t.Errorf("with isKilled %v, the run has the problem %v", isKilled, r.err())
		}
	}
}
