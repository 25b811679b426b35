package fix_test

import (
	"go/token"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/base/hint"
	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/fixtest"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

func TestSuggest(t *testing.T) {
	file := fixtest.Build(t, "\nfunc one() int { return min(1) }\n")
	p, e := file.Package, file.Edits()
	e.Replace(fixtest.Call(t, file, "min").Call, "3")
	for _, test := range []struct {
		name, reason string
		results      []finding.Fix
		safe, unsafe int
	}{
		{name: "safe", results: edit.Assuming(e.Safe("m")), safe: 1},
		{name: "unsafe", results: e.Unsafe("m", "it holds"), unsafe: 1},
		{name: "fix beats decline", results: slices.Concat(fix.Decline("no"), e.Safe("m")), safe: 1},
		{name: "first decline", results: slices.Concat(fix.Decline("first"), fix.Decline("second")), reason: "first"},
		{name: "untried prerequisite", results: fix.Require("none", finding.Prerequisite{Scaffold: finding.Inbox}), reason: "none"},
		{name: "unrecognized", reason: "knows no edit"},
	} {
		f := finding.Finding{Pos: token.Position{Filename: file.Name}}
		if err := fix.Suggest(p, func(*fix.Package, *finding.Finding) []finding.Fix { return test.results }, &f); err != nil {
			t.Fatal(err)
		}
		if len(f.SuggestedFixes(p.Fset)) != test.safe || len(f.FixesOf(finding.Unsafe)) != test.unsafe {
			t.Errorf("%s: fixes %+v", test.name, f.Fixes)
		}
		if (f.NoFix != nil) != (test.reason != "") || f.NoFix != nil && (!strings.Contains(f.NoFix.Reason, test.reason) || !f.NoFix.Next.Equal(hint.Say(fix.FollowPlan))) {
			t.Errorf("%s: no fix because %+v", test.name, f.NoFix)
		}
	}
}

func TestSuggestReportsPanic(t *testing.T) {
	var f finding.Finding
	err := fix.Suggest(new(fix.Package), func(*fix.Package, *finding.Finding) []finding.Fix { panic("boom") }, &f)
	if err == nil || !strings.Contains(err.Error(), "boom") || f.NoFix == nil || strings.Contains(f.NoFix.Reason, "boom") {
		t.Errorf("error %v, no fix because %+v", err, f.NoFix)
	}
}
