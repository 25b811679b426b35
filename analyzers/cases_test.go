package analyzers_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers"
	"github.com/deliverylint/deliverylint/internal/check/enginetest"
)

// TestCases runs each rule on its archives. CONTRIBUTING.md shows how to add a case.
func TestCases(t *testing.T) { runArchives(t, "testdata/cases") }

// TestSlowCases is like TestCases, for the archives that the quick suite leaves out.
func TestSlowCases(t *testing.T) { runArchives(t, "testdata/slowcases") }

// runArchives runs the archives in dir. Each is named RULE.txtar or RULE_TOPIC.txtar.
func runArchives(t *testing.T, dir string) {
	archives, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	rules := analyzers.All()
	for _, archive := range archives {
		name := strings.TrimSuffix(archive.Name(), ".txtar")
		t.Run(name, func(t *testing.T) {
			rule, _, _ := strings.Cut(name, "_")
			i := slices.IndexFunc(rules, func(r analyzers.Rule) bool { return r.Name == rule })
			if i < 0 {
				t.Fatalf("%s is not named after a rule", archive.Name())
			}
			enginetest.Cases(t, filepath.Join(dir, archive.Name()), rule, rules[i].Run)
		})
	}
}
