package compare

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/deliverylint/deliverylint"
)

// TestChanges compares the two revisions of each program in testdata/changes.txtar, which describes the notation.
func TestChanges(t *testing.T) { checkChanges(t, "changes.txtar") }

func checkChanges(t *testing.T, name string) {
	archive, err := txtar.ParseFile(filepath.Join("testdata", name))
	if err != nil {
		t.Fatal(err)
	}
	sources := map[string]string{}
	var frame string
	for _, file := range archive.Files {
		if strings.HasSuffix(file.Name, ":") {
			frame = string(file.Data)
		} else {
			sources[file.Name] = strings.Replace(frame, "CASE\n", string(file.Data), 1)
		}
	}
	dir, edit := moduleWithLibraries(t), regexp.MustCompile(`(?s)<<(.*?)~(.*?)>>`)
	for name, src := range sources {
		writeSource(t, dir, name, edit.ReplaceAllString(src, "$1"))
	}
	commitAll(t, dir)
	want, got, wantNotes := map[string][]string{}, map[string][]string{}, map[string]int{}
	for name, src := range sources {
		var lines []string
		for i, line := range strings.Split(edit.ReplaceAllString(src, "$2"), "\n") {
			line, isNoted := strings.CutSuffix(line, " // note")
			if isNoted {
				wantNotes[name] = i + 1
			}
			code, rule, isMarked := strings.Cut(line, " // want ")
			if lines = append(lines, code); isMarked {
				want[name] = append(want[name], fmt.Sprint(i+1, " ", rule))
			}
		}
		writeSource(t, dir, name, strings.Join(lines, "\n"))
	}
	report := run(t, deliverylint.Config{Dir: dir, Compare: "HEAD"})
	for _, f := range report.Notes {
		if name := filepath.Base(filepath.Dir(f.Pos.Filename)); wantNotes[name] == f.Pos.Line {
			delete(wantNotes, name)
		}
	}
	if len(wantNotes) > 0 {
		t.Errorf("no notes at %v", wantNotes)
	}
	for _, f := range report.Findings {
		name := filepath.Base(filepath.Dir(f.Pos.Filename))
		got[name] = append(got[name], fmt.Sprint(f.Pos.Line, " ", f.Rule, "/", f.Category))
		t.Logf("%s: %s", name, f.Message)
	}
	for name := range sources {
		if !slices.Equal(got[name], want[name]) {
			t.Errorf("%s: got %q, want %q", name, got[name], want[name])
		}
	}
}
