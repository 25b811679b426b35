package missinginbox

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// TestMessages looks at every sentence that the rule can say.
func TestMessages(t *testing.T) {
	for _, kind := range []store.RepeatKind{store.RepeatAdd, store.RepeatAppend, store.RepeatInsert, store.RepeatKey} {
		for _, table := range []string{"", "accounts"} {
			for _, column := range []string{"", "balance"} {
				for depth := 1; depth <= 3; depth++ {
					s := &candidate{chain: way(depth), repeat: &store.Repeat{Kind: kind, Table: table, Column: column}, level: depth - 1}
					if err := finding.Check(message(s)); err != nil {
						t.Errorf("%s: %v", kind, err)
					}
					for _, step := range steps(s) {
						if err := finding.Check(step.Message); err != nil {
							t.Errorf("%s, a step: %v", kind, err)
						}
					}
				}
			}
		}
	}
}

// way leads through types of different names.
func way(depth int) paths.Chain {
	var w paths.Chain
	for i := range depth {
		f := &ir.Func{Symbol: string(rune('a' + i)), Name: "(*T" + string(rune('a'+i)) + ").Do"}
		w.Path = append(w.Path, ir.Call{Func: f, Node: &ir.Node{Text: "t.Do", Pos: ir.Position{Line: 10 + i}}})
	}
	return w
}
