package catalog

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint"
)

// TestModes checks the verdicts on programs that use the options of real libraries.
func TestModes(t *testing.T) {
	const dir = "./testdata/modes"
	report, err := deliverylint.Run(t.Context(), deliverylint.Config{
		Env:      []string{"GOWORK=off"},
		Patterns: []string{dir}, Enable: []string{"earlyack", "missinginbox", "publishunconfirmed", "publishunconfirmed/unawaited"},
	})
	if err != nil || len(report.Errors) > 0 {
		t.Fatal(err, report.Errors)
	}
	got := map[string][]string{} // by file, line and rule
	for _, s := range report.Sites {
		at := fmt.Sprintf("%s:%d: %s", filepath.Base(s.Pos.Filename), s.Pos.Line, s.Rule)
		got[at] = append(got[at], cmp.Or(s.Category, string(s.Reasons[0].Code)))
	}
	files, _ := filepath.Glob(dir + "/*.go")
	comment := regexp.MustCompile(` // (\w+): (\S+)$`)
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for i, line := range strings.Split(string(text), "\n") {
			if want := comment.FindStringSubmatch(line); want != nil {
				if at := fmt.Sprintf("%s:%d: %s", filepath.Base(file), i+1, want[1]); !slices.Equal(got[at], want[2:]) {
					t.Errorf("%s: got %v, want %s", at, got[at], want[2])
				}
			}
		}
	}
}
