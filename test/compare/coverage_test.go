package compare

import (
	"bytes"
	"go/token"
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
	report := run(t, deliverylint.Config{Dir: dir, Compare: "HEAD"})
	coverage, got := report.Comparison.Coverage, map[string]bool{}
	checkReview(t, cases, report)
	for _, p := range coverage.Missing {
		got["missing: "+p.Message] = true
	}
	for _, p := range coverage.Protections {
		got[string(p.State)+": "+p.Name] = true
	}
	for _, f := range coverage.NotChecked {
		got["not checked: "+packageAt(f.Pos)+"."+f.Function] = true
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

func packageAt(pos token.Position) string { return filepath.Base(filepath.Dir(pos.Filename)) }

// checkReview checks the edited functions and the notes of the cases that list them.
func checkReview(t *testing.T, cases []txtar.File, report deliverylint.Report) {
	edited, notes := map[string][]string{}, map[string][]string{}
	for _, f := range report.Comparison.Coverage.Edited {
		edited[packageAt(f.Pos)] = append(edited[packageAt(f.Pos)], f.Function)
	}
	for _, f := range report.Notes {
		notes[packageAt(f.Pos)] = append(notes[packageAt(f.Pos)], f.Message)
	}
	for _, file := range cases {
		for line := range strings.Lines(string(file.Data)) {
			for prefix, got := range map[string][]string{"// review:": edited[file.Name], "// notes:": notes[file.Name]} {
				if want, ok := strings.CutPrefix(line, prefix); ok && strings.Join(got, ", ") != strings.TrimSpace(want) {
					t.Errorf("%s: got %q, want %s", file.Name, got, line)
				}
			}
		}
	}
}
