// Package sweep runs each command on the modules of the test data.
package sweep

import (
	"cmp"
	"os"
	"path/filepath"
	"testing"

	"github.com/deliverylint/deliverylint/test/internal/build"
)

// TestNoCommandCrashes fails for an internal error, and for a finding without a position. It leaves
// out the fixtures of test/compat, which are many copies of a few small services, and the rules'
// cases in analysistest/testdata, on which one command takes over a minute.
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
			t.Run(filepath.ToSlash(dir), func(t *testing.T) { sweep(t, b, dir) })
		}
	}
}

func sweep(t *testing.T, b *build.Build, dir string) {
	runs, err := b.Sweep(build.Module{Checkout: dir})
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
