package build

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"testing/fstest"
)

// TestSweepSeesFaults sweeps a module with scripts that stand for faulty builds.
func TestSweepSeesFaults(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("the builds are shell scripts")
	}
	m := Module{Checkout: t.TempDir()}
	err := os.CopyFS(m.Checkout, fstest.MapFS{
		"go.mod": {Data: []byte("module shop\n\ngo 1.24\n")},
		"a.go":   {Data: []byte("package shop\n")},
	})
	if err != nil {
		t.Fatal(err)
	}
	report := func(json string) string { return "echo '" + json + "' >" + sweepReport }
	for _, test := range []struct{ script, want string }{
		{"echo 'panic: oops' >&2; exit 2", "panic: oops"},
		{"echo 'earlyack failed: internal error in f: nil map' >&2; exit 2", "internal error in f"},
		{"kill -KILL $$", "killed"},
		{"exit 3", "exit status 3"},
		{report(`{"errors": [{"message": "analysis failed: runtime error: index out of range"}]}`), "index out of range"},
		{report(`{"findings": [{"rule": "earlyack/on-failure", "file": "", "line": 0}]}`), "has no position"},
		{report(`{"findings": [`), "malformed report"},
		{"git diff --quiet HEAD && exit 3", ""}, // there is a change to compare
		{report(`{"findings": [{"file": "a.go", "line": 1}], "errors": [{"message": "undefined: x"}]}`) + "; echo internal error in the source; exit 2", ""},
	} {
		b := &Build{binary: filepath.Join(t.TempDir(), "deliverylint")}
		if err := os.WriteFile(b.binary, []byte("#!/bin/sh\n"+test.script+"\n"), 0o777); err != nil {
			t.Fatal(err)
		}
		runs, err := b.Sweep(m)
		if err != nil || len(runs) != len(sweptCommands) {
			t.Fatalf("%s: %d runs, error %v", test.script, len(runs), err)
		}
		for _, run := range runs {
			if got := strings.Join(run.Faults, "\n"); !strings.Contains(got, test.want) || test.want == "" && got != "" {
				t.Errorf("%s: the faults of %s are %q, want %q", test.script, run.Command, got, test.want)
			}
		}
	}
}
