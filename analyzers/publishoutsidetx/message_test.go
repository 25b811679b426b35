package publishoutsidetx

import (
	"fmt"
	"testing"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// TestMessages looks at every sentence that the rule can say.
func TestMessages(t *testing.T) {
	for _, category := range []string{afterCommit, dualWrite, insideTx, beforeWrite, outsideTx} {
		for depth := 1; depth <= 6; depth++ {
			for _, byName := range []bool{false, true} {
				for _, file := range []string{"a.go", "b.go"} {
					e := &ir.Effect{ByName: byName}
					s := &paths.Candidate{
						Category: category, AtFirst: category == beforeWrite,
						First: witness(e, depth, "a.go"), Second: witness(e, depth, file),
					}
					if err := finding.Check(message(s)); err != nil {
						t.Errorf("%s, %d deep: %v", category, depth, err)
					}
					for _, step := range steps(s, eventStep(s, "orders.placed"), changeStep(category, "orders")) {
						if err := finding.Check(step.Message); err != nil {
							t.Errorf("%s, %d deep, a step: %v", category, depth, err)
						}
					}
				}
			}
		}
	}
}

// witness is a call through helpers of different names.
func witness(e *ir.Effect, depth int, file string) paths.Witness {
	w := paths.Witness{Effect: e}
	for i := range depth {
		f := &ir.Func{Symbol: fmt.Sprintf("p.(*T).Helper%d", i), Name: fmt.Sprintf("(*T).Helper%d", i)}
		n := &ir.Node{Text: fmt.Sprintf("t.Helper%d", i+1), Pos: ir.Position{File: file, Line: 100 + i}}
		w.Path = append(w.Path, ir.Call{Func: f, Node: n})
	}
	return w
}
