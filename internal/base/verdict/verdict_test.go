package verdict

import (
	"fmt"
	"slices"
	"testing"

	"github.com/deliverylint/deliverylint/internal/base/limit"
)

func TestCodes(t *testing.T) {
	seen := map[string]bool{}
	for _, c := range Codes() {
		if c.String() == "" || c.Description() == "" || seen[c.String()] {
			t.Errorf("code %d (%s) is incomplete or has a duplicate name", c, c)
		}
		seen[c.String()] = true
		if c.Verdict() == Safe && (c.Basis() == Name || c.Basis() == Limit) {
			t.Errorf("%s is safe but rests on a %s", c, c.Basis())
		}
		if (c.Reason().Advice("rule") != "") != (c.Verdict() == Unknown) {
			t.Errorf("%s: exactly the unknown codes must have advice", c)
		}
	}
}

func TestAdd(t *testing.T) {
	depth, states := Reached(limit.CallDepth, "f"), Reached(limit.PathStates, "f")
	for _, test := range []struct {
		add  []Reason
		want string
	}{
		{nil, "unknown []"},
		{[]Reason{{}, Relay.Reason(), Relay.With("again")}, "safe [relay]"},
		{[]Reason{Relay.Reason(), depth, states}, "unknown [limit/call-depth limit/path-states]"},
		{[]Reason{Relay.Reason(), Finding.Reason(), depth}, "unsafe [finding]"},
	} {
		for range 2 { // in both orders
			var r Result
			for _, reason := range test.add {
				r.Add(reason)
			}
			var ids []string
			for _, reason := range r.Reasons {
				ids = append(ids, reason.ID())
			}
			slices.Sort(ids)
			if got := fmt.Sprint(r.Verdict, ids); got != test.want {
				t.Errorf("adding %v gives %s, want %s", test.add, got, test.want)
			}
			slices.Reverse(test.add)
		}
	}
}
