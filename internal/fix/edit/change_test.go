package edit

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// TestChangesCombine merges two changes that share an edit and add different imports.
func TestChangesCombine(t *testing.T) {
	const (
		before = "\uFEFFpackage p\n\nimport \"errors\"\n\nvar one, two, three = 1, 2, 3\n\nvar _ = errors.Is\n"
		after  = "\uFEFFpackage p\n\nimport (\n\t\"errors\"\n\t\"fmt\"\n\t\"time\"\n)\n\nvar one, two, three = time.Second, fmt.Sprint(), 4 + 5\n\nvar _ = errors.Is\n"
	)
	for _, newline := range []string{"\n", "\r\n"} {
		p, dir := load(t, map[string]string{"a.go": strings.ReplaceAll(before, "\n", newline)})
		file := p.File(filepath.Join(dir, "a.go"))
		change := func(old, pkg, name string) finding.Finding {
			c := p.Change()
			e := c.In(file)
			e.list = append(replacing(file, old, e.Import(pkg)+name).list, replacing(file, "3", "4+5").list...)
			return finding.Finding{Fixes: c.Unsafe("m", "it holds")}
		}
		plan := NewPlan([]*Package{p}, []finding.Finding{change("1", "time", ".Second"), change("2", "fmt", ".Sprint()"), change("2", "time", ".Second")})
		if got, want := string(plan.New[file.Name]), strings.ReplaceAll(after, "\n", newline); got != want || len(plan.Dropped) != 1 {
			t.Errorf("got %q with %d fixes dropped, want %q with 1", got, len(plan.Dropped), want)
		}
		if change("1", "time", ".Missing").Fixes[0].Declined == nil {
			t.Error("a change that does not compile is offered")
		}
	}
}
