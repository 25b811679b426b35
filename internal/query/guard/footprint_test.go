package guard

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

func TestLeavesDocument(t *testing.T) {
	for _, test := range []struct {
		field, written string
		want           bool
	}{
		{"wallet.status", "payments", true},
		{"wallet.status", "profiles", false}, // the row that holds the field
		{"wallet.status", "wallets", false},  // an associated row
		{"status", "payments", false},        // not nested
	} {
		handler := new(footprint)
		handler.written.Add(ir.TableNamed(test.written))
		if got := handler.leaves(valueflow.Read{Table: "profiles", Field: test.field}); got != test.want {
			t.Errorf("profiles.%s with a write to %s: got %t, want %t", test.field, test.written, got, test.want)
		}
	}
}
