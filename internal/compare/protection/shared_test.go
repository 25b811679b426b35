package protection_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/compare/protection"
)

// product returns a program whose endpoints each update a table, and then call code that updates many others.
// If isNested is set, that code is below a second function. The update of the table unguarded lacks its condition.
func product(t *testing.T, endpoints, actions int, isNested bool, unguarded string) []protection.Flow {
	update := func(table string) string {
		condition := " AND version < $2"
		if table == unguarded {
			condition = ""
		}
		return fmt.Sprintf(`if _, err := db.Exec("UPDATE %s SET version = $2 WHERE id = $1%s", id, v)`, table, condition) + check
	}
	var src, calls strings.Builder
	for i := range actions {
		fmt.Fprintf(&src, "func action%d(id string, v int) error { %s return nil }\n", i, update(fmt.Sprint("actions", i)))
		fmt.Fprintf(&calls, "if err := action%d(id, v)%s", i, check)
	}
	if isNested {
		fmt.Fprintf(&src, "func automate(id string, v int) error { %s return nil }\n", &calls)
		calls.Reset()
		calls.WriteString("if err := automate(id, v)" + check)
	}
	fmt.Fprintf(&src, "func fire(id string, v int) error { %s %s return nil }\n", update("audits"), &calls)
	for i := range endpoints {
		fmt.Fprintf(&src, "func Endpoint%d(id string, v int) error { %s return fire(id, v) }\n", i, update(fmt.Sprint("things", i)))
	}
	return protection.Extract(t.Context(), enginetest.Build(t, src.String()).Result)
}

func countSteps(flows []protection.Flow) (n int) {
	for _, f := range flows {
		n += len(f.Steps)
	}
	return n
}

// failing returns the subjects of the losses that fail a strict comparison.
func failing(t *testing.T, old, now []protection.Flow) map[string]bool {
	subjects := map[string]bool{}
	for _, l := range protection.NewChange(old, now).Losses(t.Context()) {
		if !l.IsNote {
			subjects[l.Subject] = true
		}
	}
	return subjects
}

func TestSharedCodeIsRelatedOnce(t *testing.T) {
	endpoints, actions := limit.SharedFlowCalls.Max()+1, limit.SharedFlowSize.Max()/2+1
	old := product(t, endpoints, actions, true, "")
	if got, most := countSteps(old), 3*endpoints+actions+1; got > most {
		t.Errorf("the flows have %d steps, want at most %d", got, most)
	}
	for _, table := range []string{"things7", "audits", "actions7"} {
		if got := failing(t, old, product(t, endpoints, actions, true, table)); len(got) != 1 || !got["the update of "+table] {
			t.Errorf("without the condition on %s: got the losses %v", table, got)
		}
	}
	fewer := product(t, endpoints-1, actions, true, "")
	if gained, lost := failing(t, fewer, old), failing(t, old, fewer); len(gained)+len(lost) > 0 {
		t.Errorf("an endpoint that makes the code shared, or its removal, loses %v and %v", gained, lost)
	}
	if got := failing(t, fewer, product(t, endpoints, actions, true, "actions7")); len(got) != 1 || !got["the update of actions7"] {
		t.Errorf("a change that makes the code shared and drops a condition in it: got the losses %v", got)
	}
}

func TestLargeFlowsShareBudget(t *testing.T) {
	actions := limit.SmallFlowSize.Max()/2 + 1
	endpoints := limit.LargeFlowSteps.Max()/actions + 10
	flows := product(t, endpoints, actions, false, "")
	if got, most := countSteps(flows), limit.LargeFlowSteps.Max()+limit.FlowSize.Max(); got > most {
		t.Errorf("the flows have %d steps, want at most %d", got, most)
	}
	for _, endpoint := range []int{0, endpoints - 1} { // one of them comes after the budget is spent
		table := fmt.Sprint("things", endpoint)
		if got := failing(t, flows, product(t, endpoints, actions, false, table)); len(got) != 1 || !got["the update of "+table] {
			t.Errorf("without the condition on %s: got the losses %v", table, got)
		}
	}
}
