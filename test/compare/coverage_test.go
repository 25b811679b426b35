package compare

import (
	"bytes"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
)

// TestCoverage checks what a comparison says of the edits in testdata/coverage.txtar, which describes the notation.
func TestCoverage(t *testing.T) {
	archive, err := txtar.ParseFile(filepath.Join("testdata", "coverage.txtar"))
	if err != nil {
		t.Fatal(err)
	}
	// Some protections have no table in their name, so the edits that break one get a module of their own.
	breaks := func(file txtar.File) bool { return bytes.Contains(file.Data, []byte("// want not-proven")) }
	for _, cases := range slicex.Group(archive.Files, breaks) {
		checkCoverage(t, cases)
	}
}

func checkCoverage(t *testing.T, cases []txtar.File) {
	dir, edit := moduleWithLibraries(t), regexp.MustCompile(`(?s)<<(.*?)~(.*?)>>`)
	write := func(side string) {
		for _, file := range cases {
			writePackage(t, dir, file.Name, edit.ReplaceAllString(string(file.Data), side))
		}
	}
	write("$1")
	commitAll(t, dir)
	write("$2")
	want := map[string]bool{}
	for _, file := range cases {
		for line := range strings.Lines(string(file.Data)) {
			if text, ok := strings.CutPrefix(line, "// want "); ok {
				want[strings.ReplaceAll(strings.TrimSpace(text), "@", file.Name)] = true
			}
		}
	}
	coverage := run(t, deliverylint.Config{Dir: dir, Compare: "HEAD"}).Comparison.Coverage
	got := map[string]bool{}
	for _, p := range coverage.Protections {
		got[string(p.State)+": "+p.Name] = true
	}
	for _, f := range coverage.NotChecked {
		got["not checked: "+filepath.Base(filepath.Dir(f.Pos.Filename))+"."+f.Function] = true
	}
	for _, line := range slices.Sorted(maps.Keys(want)) {
		if !got[line] {
			t.Errorf("missing %q", line)
		}
	}
	for _, line := range slices.Sorted(maps.Keys(got)) {
		if !want[line] {
			t.Errorf("unexpected %q", line)
		}
	}
}
