package analysistest

import (
	"slices"
	"testing"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
)

// Handover checks that no write falls between two rules: each one that missinginbox leaves to
// checkthenact, with the code unlocked-guard, is among the calls of a site of that rule.
func (c *Cases) Handover(t *testing.T) {
	c.sharedFindings(t)
	results := func(name string) []verdict.Result {
		rule, err := ruleNamed(name)
		if err != nil {
			t.Fatal(err)
		}
		pass := check.NewPass(name, c.program)
		rule.Run(pass)
		return pass.Results()
	}
	checks, left := results("checkthenact"), 0
	for _, write := range results("missinginbox") {
		if !slices.ContainsFunc(write.Reasons, func(why verdict.Reason) bool { return why.Code == verdict.UnlockedGuard }) {
			continue
		}
		left++
		if !slices.ContainsFunc(checks, func(r verdict.Result) bool { return slices.Contains(r.Calls, write.Site) }) {
			t.Errorf("%s:%d: checkthenact says nothing about this write", c.rel(write.Site.Filename), write.Site.Line)
		}
	}
	if left == 0 {
		t.Error("no write is left to checkthenact")
	}
}
