package analysistest

import (
	"fmt"
	"go/token"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/engine"
)

// Verdicts checks the comments of the form "// verdict CODE...", which list the reason
// codes of the sites on their line.
func (c *Cases) Verdicts(t *testing.T) {
	c.sharedFindings(t)
	line := func(pos token.Position) string { return fmt.Sprintf("%s:%d", c.rel(pos.Filename), pos.Line) }
	codes := map[string][]string{}
	for _, r := range results(c.rule, c.program) {
		for _, why := range r.Reasons {
			codes[line(r.Site)] = append(codes[line(r.Site)], why.ID())
		}
	}
	checked := 0
	for _, p := range c.res.Packages {
		for _, f := range p.Files {
			for _, comment := range f.Comments {
				want, ok := strings.CutPrefix(comment.List[0].Text, "// verdict ")
				if !ok || !p.Target {
					continue
				}
				checked++
				at := line(c.res.Fset.Position(comment.Pos()))
				if got := strings.Join(codes[at], " "); got != want {
					t.Errorf("%s: got verdict %q, want %q", at, got, want)
				}
			}
		}
	}
	if checked == 0 {
		t.Error("no verdict comments")
	}
}

// WithoutEvaluator checks that no site becomes safe if the evaluator of outcomes always answers
// unknown, as it does in code that exceeds its bounds. It runs the rule of the cases, and the other
// named rules.
func (c *Cases) WithoutEvaluator(t *testing.T, others ...string) {
	c.sharedFindings(t)
	// The evaluator can say nothing about a function without instructions.
	blind, _ := engine.BuildIn(nil, c.res, engine.Units(c.res, false), c.cat)
	for _, f := range blind.IR.Funcs {
		f.Code.Packed = ""
	}
	blind.Outcomes.DropCaches()
	for _, name := range append(others, c.rule.Name) {
		rule, err := ruleNamed(name)
		if err != nil {
			t.Fatal(err)
		}
		wasSafe := map[token.Position]bool{}
		for _, r := range results(rule, c.program) {
			wasSafe[r.Site] = r.Verdict == verdict.Safe
		}
		for _, r := range results(rule, blind) {
			if r.Verdict == verdict.Safe && !wasSafe[r.Site] {
				t.Errorf("%s:%d: %s says safe (%s) only without the evaluator", c.rel(r.Site.Filename), r.Site.Line, name, r.Reasons[0].ID())
			}
		}
	}
}

// results returns the verdicts of a rule on program.
func results(rule analyzers.Rule, program *engine.Result) []verdict.Result {
	pass := check.NewPass(rule.Name, program)
	rule.Run(pass)
	return pass.Results()
}
