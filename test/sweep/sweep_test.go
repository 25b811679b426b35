// Package sweep runs each command on the modules of the test data.
package sweep

import (
	"cmp"
	"flag"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"testing"

	"github.com/deliverylint/deliverylint/test/internal/build"
)

var full = flag.Bool("full", false, "also run -plan, -fix and handlers on the rules' cases, which takes minutes")

// casesDir is the module with the rules' cases. Without -full or DELIVERYLINT_LONG_TESTS, only a
// sample of the cases is swept.
const casesDir = "analysistest/testdata"

// TestNoCommandCrashes fails for an internal error, and for a finding without a position. It leaves
// out the fixtures of test/compat, which are many copies of a few small services.
func TestNoCommandCrashes(t *testing.T) {
	if testing.Short() {
		t.Skip("analyzes each module several times")
	}
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(root) // a compiled command goes to bin
	b, err := build.Open(cmp.Or(os.Getenv("DELIVERYLINT"), "."), "")
	if err != nil {
		t.Fatal(err)
	}
	for _, pattern := range []string{"plugin/testdata/*/go.mod", "testdata/*/go.mod", "examples/*/go.mod"} {
		files, err := filepath.Glob(pattern)
		if len(files) == 0 {
			t.Errorf("nothing matches %s: %v", pattern, err)
		}
		for _, file := range files {
			dir := filepath.Dir(file)
			t.Run(filepath.ToSlash(dir), func(t *testing.T) {
				runs, err := b.Sweep(build.Module{Checkout: dir})
				checkRuns(t, runs, err)
			})
		}
	}
	// The rules' cases hold over a thousand findings. The tests of the rules apply their fixes and list their handlers.
	t.Run(casesDir, func(t *testing.T) {
		cases := build.Module{Checkout: casesDir}
		if !*full && os.Getenv("DELIVERYLINT_LONG_TESTS") == "" {
			cases.Checkout = sampleOfCases(t)
		}
		sweep := b.SweepBriefly
		if *full {
			sweep = func(m build.Module) ([]build.SweptRun, error) { return b.Sweep(m) }
		}
		runs, err := sweep(cases)
		checkRuns(t, runs, err)
	})
}

// sampleOfCases returns a copy of the rules' cases that keeps, for each rule, the files in the rule's
// own folder and every fourth subfolder. No subfolder imports another.
func sampleOfCases(t *testing.T) string {
	sample := t.TempDir()
	if err := os.CopyFS(sample, os.DirFS(casesDir)); err != nil {
		t.Fatal(err)
	}
	files := os.DirFS(sample)
	names, _ := fs.Glob(files, "*/*") // the pattern is valid
	subfolders := map[string]int{}    // how many subfolders of each rule have been visited
	for _, name := range names {
		if info, err := fs.Stat(files, name); err != nil || !info.IsDir() {
			continue
		}
		rule := path.Dir(name)
		if subfolders[rule]%4 != 0 {
			if err := os.RemoveAll(filepath.Join(sample, name)); err != nil {
				t.Fatal(err)
			}
		}
		subfolders[rule]++
	}
	return sample
}

func checkRuns(t *testing.T, runs []build.SweptRun, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
	for _, run := range runs {
		for _, fault := range run.Faults {
			t.Errorf("deliverylint %s: %s", run.Command, fault)
		}
		// These modules compile. A command that refuses one would not have been tested.
		if run.Exit == 2 && len(run.Faults) == 0 {
			t.Errorf("deliverylint %s did not finish:\n%s", run.Command, run.Stderr)
		}
	}
}
