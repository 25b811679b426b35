package analysistest

import (
	"fmt"
	"go/token"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/check"
)

// Verdicts checks the comments of the form "// verdict CODE...", which list the reason
// codes of the sites on their line.
func (c *Cases) Verdicts(t *testing.T) {
	c.sharedFindings(t)
	pass := check.NewPass(c.rule.Name, c.program)
	c.rule.Run(pass)
	line := func(pos token.Position) string { return fmt.Sprintf("%s:%d", c.rel(pos.Filename), pos.Line) }
	codes := map[string][]string{}
	for _, r := range pass.Results() {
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
