package repair

import (
	"go/token"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/compare/match"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

func writesTo(tables string) (list []verdict.Operation) {
	for table := range strings.FieldsSeq(tables) {
		list = append(list, verdict.Operation{Verb: "write", Object: table})
	}
	return list
}

// siteIn returns a site in p.Handle, which is a finding unless it has reasons. Line 0 is an edited line.
func siteIn(rule string, line int, tables string, safe ...verdict.Reason) verdict.Result {
	s := verdict.Result{
		Rule: rule, Package: "p", Function: "Handle", Callee: "save", Site: token.Position{Line: line},
		Kind: verdict.Write, Verdict: verdict.Unsafe, Reasons: safe,
		Footprint: verdict.Footprint{Entries: []string{"p.Handle"}, Operations: writesTo(tables), Work: writesTo(tables)},
	}
	if len(safe) > 0 {
		s.Verdict = verdict.Safe
	}
	return s
}

func TestFateOfRemainingCode(t *testing.T) {
	const check, write = rulename.CheckThenAct, rulename.MissingInbox
	type sites = []verdict.Result
	safe := verdict.Reason{Code: verdict.ConditionalWrite}
	for name, test := range map[string]struct {
		old, now sites
		// tables are those that the function still writes.
		tables   string
		want     Status
		evidence string
	}{
		"only the mark is deleted": {sites{siteIn(check, 0, "accounts inbox")}, nil, "accounts", NotProven, "a write remains"},
		"all is deleted":           {sites{siteIn(check, 0, "accounts inbox")}, nil, "", Removed, "(write accounts, write inbox)"},
		"one of two tables":        {sites{siteIn(write, 0, "accounts log")}, nil, "accounts", Removed, "(write log)"},
		"row type and table":       {sites{siteIn(check, 0, "Account")}, sites{siteIn(check, 1, "accounts", safe)}, "accounts", Repaired, ""},
		"another table":            {sites{siteIn(check, 0, "Account")}, sites{siteIn(check, 1, "orders", safe)}, "orders", NotProven, ""},
		"untouched beside a sibling": {
			sites{siteIn(write, 1, "accounts"), siteIn(write, 2, "accounts")}, sites{siteIn(write, 2, "accounts")}, "accounts", NotProven, "no rule gives a verdict",
		},
		"deleted beside a sibling": {
			sites{siteIn(write, 0, "accounts"), siteIn(write, 2, "accounts")}, sites{siteIn(write, 2, "accounts")}, "accounts", Removed, "still writes",
		},
	} {
		inv := match.Inventories{Old: match.Inventory{"p.Handle": test.old[0].Footprint.Work}, Now: match.Inventory{"p.Handle": writesTo(test.tables)}}
		if got, gone := ByVerdicts(match.Pair(test.old, test.now, inv), 0); !gone || got.Status != test.want || !strings.Contains(got.Evidence, test.evidence) {
			t.Errorf("%s: got %s: %s; want %s: %s", name, got.Status, got.Evidence, test.want, test.evidence)
		}
	}
}
