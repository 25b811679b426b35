package assignstatefix

import (
	"slices"
	"testing"

	"github.com/deliverylint/deliverylint/internal/result/finding"
)

func TestFinalStates(t *testing.T) {
	for _, c := range []struct {
		values, final, want []string
		open                bool
	}{
		{values: []string{"shipped", "payment_completed"}},
		{values: []string{"paid"}, final: []string{"void", "paid"}, want: []string{"void"}},
		{values: []string{"paid"}, open: true, final: []string{"paid"}, want: []string{"paid"}},
		{values: []string{"new", "paid"}, final: []string{"paid"}, want: []string{"paid"}},
	} {
		var got []string
		for _, s := range finalStates(&finding.Overwrite{Values: c.values, Open: c.open}, c.final, nil) {
			got = append(got, s.value)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}
