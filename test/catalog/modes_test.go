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
		Patterns: []string{dir + "/..."},
		Enable:   []string{"earlyack", "missinginbox", "outboxrelay", "publishoutsidetx", "publishunconfirmed", "publishunconfirmed/unawaited"},
	})
	if err != nil || len(report.Errors) > 0 {
		t.Fatal(err, report.Errors)
	}
	place := func(file string, line int, rule string) string {
		return fmt.Sprintf("%s/%s:%d: %s", filepath.Base(filepath.Dir(file)), filepath.Base(file), line, rule)
	}
	got := map[string][]string{} // by file, line and rule
	for _, s := range report.Sites {
		at := place(s.Pos.Filename, s.Pos.Line, s.Rule)
		got[at] = append(got[at], cmp.Or(s.Category, string(s.Reasons[0].Code)))
	}
	files, _ := filepath.Glob(dir + "/*.go")
	programs, _ := filepath.Glob(dir + "/*/main.go")
	comment := regexp.MustCompile(` // (\w+): (\S+)$`)
	for _, file := range slices.Concat(files, programs) {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for i, line := range strings.Split(string(text), "\n") {
			if want := comment.FindStringSubmatch(line); want != nil {
				if at := place(file, i+1, want[1]); !slices.Equal(got[at], want[2:]) {
					t.Errorf("%s: got %v, want %s", at, got[at], want[2])
				}
			}
		}
	}
}
