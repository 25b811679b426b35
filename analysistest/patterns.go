package analysistest

import (
	"fmt"
	"go/token"
	"maps"
	"slices"
	"testing"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
)

// checkPatterns checks that the verdicts in a package do not depend on which others the patterns name.
// It reports on every second package, and then on the rest, which parts the packages of each case.
func (c *Cases) checkPatterns(t *testing.T) {
	all := c.program.IR.Targets
	defer func() { c.program.IR.Targets = all }()
	want, got := c.verdicts(), map[token.Position]string{}
	for half := range 2 {
		c.program.IR.Targets = map[string]bool{}
		for i, path := range slices.Sorted(maps.Keys(all)) {
			c.program.IR.Targets[path] = i%2 == half
		}
		maps.Copy(got, c.verdicts())
	}
	for pos, w := range want {
		if got[pos] != w {
			t.Errorf("%s:%d: %q with all packages, but %q with some", c.rel(pos.Filename), pos.Line, w, got[pos])
		}
	}
	for pos, g := range got {
		if want[pos] == "" {
			t.Errorf("%s:%d: no site with all packages, but %q with some", c.rel(pos.Filename), pos.Line, g)
		}
	}
}

// verdicts describes each site of the rule, except those that stand in for a finding outside the patterns.
func (c *Cases) verdicts() map[token.Position]string {
	sites := map[token.Position]string{}
	for _, r := range results(c.rule, c.program) {
		if !slices.ContainsFunc(r.Reasons, func(why verdict.Reason) bool { return why.Code == verdict.FaultElsewhere }) {
			sites[r.Site] = fmt.Sprint(r.Verdict, " ", r.Category, " ", r.Reasons[0].ID())
		}
	}
	return sites
}
