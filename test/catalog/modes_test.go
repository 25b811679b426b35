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
func TestModes(t *testing.T) { checkVerdicts(t, librariesDir, "./testdata/modes") }

// TestOlderReleases does the same for the modules that require an older release of a library.
func TestOlderReleases(t *testing.T) {
	modules, _ := filepath.Glob("testdata/older/*")
	if len(modules) == 0 {
		t.Fatal("no modules")
	}
	for _, module := range modules {
		t.Run(filepath.Base(module), func(t *testing.T) {
			alone := filepath.Join(t.TempDir(), filepath.Base(module)) // this repository configures dead letter exchanges
			if err := os.CopyFS(alone, os.DirFS(module)); err != nil {
				t.Fatal(err)
			}
			checkVerdicts(t, alone, ".")
		})
	}
}

// checkVerdicts compares the verdicts on a folder of a module with the comments in its files.
func checkVerdicts(t *testing.T, module, dir string) {
	report, err := deliverylint.Run(t.Context(), deliverylint.Config{
		Dir:      module,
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
	files, _ := filepath.Glob(filepath.Join(module, dir, "*.go"))
	programs, _ := filepath.Glob(filepath.Join(module, dir, "*", "main.go"))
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
