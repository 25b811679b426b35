package paths

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// Each optional value doubles the paths through the expression for a context. The query visits
// each choice once, and a second query none.
func TestAgeVisitsSharedChoicesOnce(t *testing.T) {
	const values = 40
	ctx := &ir.Value{Kind: ir.ValueConst}
	for range values {
		ctx = &ir.Value{Kind: ir.ValueChoice, Of: []*ir.Value{ctx, {Kind: ir.ValueWithValue, Of: []*ir.Value{ctx}}}}
	}
	known := map[*ir.Value]bool{}
	for _, want := range []int{values, 0} {
		q := ageQuery{known: known}
		if isOlder := q.decide(ctx); !isOlder || len(q.choices) != want {
			t.Errorf("older: %v after %d choices, want true after %d", isOlder, len(q.choices), want)
		}
	}
}
