package assignstate

import (
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// TestMessages looks at every sentence that the rule can say.
func TestMessages(t *testing.T) {
	for _, s := range stories() {
		checkMessage(t, &s, message(&s))
		for _, step := range steps(&s) {
			checkMessage(t, &s, step.Message)
		}
	}
}

func checkMessage(t *testing.T, s *candidate, text string) {
	t.Helper()
	if err := finding.Check(text); err != nil {
		t.Errorf("%s of %q from %s: %v", s.category(), s.set.Name, s.set.From, err)
	}
	if strings.Contains(text, "%!") {
		t.Errorf("%s: %q", s.category(), text)
	}
}

// stories are all combinations of what a message depends on.
func stories() []candidate {
	var out []candidate
	for _, table := range []string{"", "orders"} {
		for _, set := range assignments() {
			for depth := 1; depth <= 3; depth++ {
				for _, arrival := range []bool{false, true} {
					for clock := -1; clock < depth; clock++ {
						out = append(out, candidate{
							chain: way(depth), set: set, table: table, level: depth - 1,
							field: set.At != nil && !set.At.Initializes, arrival: arrival, clock: clock,
						})
					}
				}
			}
		}
	}
	return out
}

func assignments() []valueflow.Assignment {
	var out []valueflow.Assignment
	f := &ir.Func{Symbol: "f", Name: "(*Order).Apply"}
	for _, name := range []string{"", "status"} {
		out = append(out,
			valueflow.Assignment{Name: name, From: ir.FromMessage},
			valueflow.Assignment{Name: name, From: ir.FromNondeterministic},
			valueflow.Assignment{Name: name, From: ir.FromConst, Consts: []string{"paid"}},
			valueflow.Assignment{Name: name, From: ir.FromConst, Consts: []string{"7"}},
			valueflow.Assignment{Name: name, From: ir.FromConst, Consts: []string{"paid", "open"}},
		)
		for _, value := range []string{"", "evt.Status"} {
			for _, made := range []bool{false, true} {
				at := &ir.Assign{Owner: "Order", Field: "Status", Value: value, Initializes: made}
				out = append(out,
					valueflow.Assignment{Name: name, From: ir.FromMessage, Func: f, At: at},
					valueflow.Assignment{Name: name, From: ir.FromConst, Consts: []string{"paid"}, Func: f, At: at},
				)
			}
		}
	}
	return out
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

// TestSaid holds some sentences to the word.
func TestSaid(t *testing.T) {
	told := valueflow.Assignment{Name: "Status", From: ir.FromMessage, At: &ir.Assign{Owner: "Order", Field: "Status", Value: "evt.Status"}}
	made := valueflow.Assignment{Name: "status", From: ir.FromConst, Consts: []string{"paid"}}
	now := valueflow.Assignment{Name: "paid_at", From: ir.FromNondeterministic}
	for _, c := range []struct {
		s    candidate
		want string
	}{
		{candidate{chain: way(1), set: told, field: true}, "Order.Status is set from evt.Status with no version or transition guard: an out-of-order message overwrites a newer state"},
		{candidate{chain: way(1), set: made, table: "orders"}, "t.Do sets orders.status to paid with no version or transition guard: an out-of-order message overwrites a newer state"},
		{candidate{chain: way(1), set: now, table: "orders", arrival: true, clock: -1}, "t.Do stores the time of arrival in orders.paid_at, which is used for ordering: an out-of-order message counts as the newest"},
	} {
		if got := message(&c.s); got != c.want {
			t.Errorf("got  %s\nwant %s", got, c.want)
		}
	}
}
