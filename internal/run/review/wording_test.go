package review

import (
	"testing"

	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

func TestDeltaVerb(t *testing.T) {
	for set, want := range map[string]string{
		"a = a + $1, note = $2":  "adds to",
		"a = a - $1, b = b - 1":  "subtracts from",
		"a = a * 2":              "scales",
		"a = a - $1, b = b + $1": "adjusts",
	} {
		if got := deltaVerb(&sqltext.ParseText("UPDATE t SET " + set)[0]); got != want {
			t.Errorf("%s: got %q, want %q", set, got, want)
		}
	}
}

func TestPredicateFollowsRule(t *testing.T) {
	o := &operation{object: "orders", sets: []string{"status"}, adds: []string{"version"}, delta: "adds to"}
	for rule, want := range map[string]string{
		rulename.AssignState:  "sets orders.status",
		rulename.MissingInbox: "adds to orders.version",
	} {
		if got := o.predicate(rule); got != want {
			t.Errorf("%s: got %q, want %q", rule, got, want)
		}
	}
}
