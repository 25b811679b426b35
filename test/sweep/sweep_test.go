// Package sweep runs each command on the modules of the test data.
package sweep

import (
	"cmp"
	"flag"
	"os"
	"path/filepath"
	"testing"

	"github.com/deliverylint/deliverylint/test/internal/build"
)

var full = flag.Bool("full", false, "also run -plan, -fix and handlers on the rules' cases, which takes minutes")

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
	cases := build.Module{Checkout: "analysistest/testdata"}
	t.Run(cases.Checkout, func(t *testing.T) {
		sweep := b.SweepBriefly
		if *full {
			sweep = func(m build.Module) ([]build.SweptRun, error) { return b.Sweep(m) }
		}
		runs, err := sweep(cases)
		checkRuns(t, runs, err)
	})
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
