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

// TestCases runs each rule on the archive that is named after it. CONTRIBUTING.md shows how to add a case.
func TestCases(t *testing.T) {
	const dir = "testdata/cases"
	archives, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	rules := analyzers.All()
	for _, archive := range archives {
		name := strings.TrimSuffix(archive.Name(), ".txtar")
		t.Run(name, func(t *testing.T) {
			i := slices.IndexFunc(rules, func(r analyzers.Rule) bool { return r.Name == name })
			if i < 0 {
				t.Fatalf("%s is not named after a rule", archive.Name())
			}
			enginetest.Cases(t, filepath.Join(dir, archive.Name()), name, rules[i].Run)
		})
	}
}
