package behavior

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/test/servers"
)

// TestBilling repairs variants of a service that keeps its transaction in the context, and runs each
// method whose finding is gone. See testdata/billing/variants.txt.
func TestBilling(t *testing.T) {
	tool, postgres := linter(t), servers.Postgres(t)
	for _, variant := range strings.Split(readFile(t, "testdata/billing/variants.txt"), "\n== ")[1:] {
		edits := strings.Split(variant, "\n@ ")
		name, want, _ := strings.Cut(edits[0], ":")
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := copyModule(t, "testdata/billing", "example.com/billing")
			for _, edit := range edits[1:] {
				applyEdit(t, dir, edit)
			}
			command(t, dir, 0, tool, "scaffold", "inbox", "-dir", "internal/inbox")
			findings := findingsOf(t, tool, dir, "-fix", "-unsafe-fixes")
			left := billingMethods(findings)
			fixed := []string{"Capture", "OnRefunded", "OnSucceeded", "Refund"}
			fixed = slices.DeleteFunc(fixed, func(method string) bool { return slices.Contains(left, method) })
			if !slices.Equal(fixed, strings.Fields(want)) {
				t.Errorf("fixed %v, want %v; left: %v", fixed, strings.Fields(want), findings)
			}

			_, url := newSchema(t, postgres, readMigrations(t, dir))
			probe := filepath.Join(dir, "cmd", "billing", "probe.go")
			check(t, os.Rename(probe+".txt", probe))
			if out := command(t, dir, 0, "go", append([]string{"run", "./cmd/billing", url}, fixed...)...); out != "" {
				t.Errorf("%s\n%s", out, readFile(t, filepath.Join(dir, "internal", "app", "app.go")))
			}
		})
	}
}

// applyEdit applies an edit of variants.txt to the module in dir.
func applyEdit(t *testing.T, dir, edit string) {
	t.Helper()
	file, edit, _ := strings.Cut(edit, "\n")
	before, after, _ := strings.Cut(edit, "=>")
	file, before, after = filepath.Join(dir, file), strings.TrimSpace(before), strings.TrimSpace(after)
	text := readFile(t, file)
	if !strings.Contains(text, before) {
		t.Fatalf("%s lacks %q", file, before)
	}
	check(t, os.WriteFile(file, []byte(strings.Replace(text, before, after, 1)), 0o666))
}

// billingMethods returns the methods that the findings are about.
func billingMethods(findings []finding) (methods []string) {
	for _, f := range findings {
		switch rule, _, _ := strings.Cut(f.Rule, "/"); {
		case rule == "publishoutsidetx" && strings.Contains(f.Function, "Capture"):
			methods = append(methods, "Capture")
		case rule == "publishoutsidetx":
			methods = append(methods, "Refund")
		case rule == "checkthenact":
			methods = append(methods, "OnRefunded")
		case rule == "missinginbox":
			methods = append(methods, "OnSucceeded")
		}
	}
	return methods
}
