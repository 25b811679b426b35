package compare

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint"
	"golang.org/x/tools/txtar"
)

// TestRemedies checks what a comparison says about a finding that is gone, and what it leaves to the user.
func TestRemedies(t *testing.T) {
	archive, err := txtar.ParseFile("testdata/remedies.txtar")
	if err != nil {
		t.Fatal(err)
	}
	header := string(archive.Files[0].Data)
	for _, f := range archive.Files[1:] {
		t.Run(f.Name, func(t *testing.T) {
			t.Parallel()
			dir := moduleWithLibraries(t)
			code, patterns, _ := strings.Cut(string(f.Data), "WANT\n")
			code, settings, _ := strings.Cut(code, "SETTINGS\n")
			if err := os.WriteFile(filepath.Join(dir, ".deliverylint.yml"), []byte(settings), 0o666); err != nil {
				t.Fatal(err)
			}
			writeService(t, dir, f.Name, header+inlineEdits.ReplaceAllString(code, "$1"))
			commitAll(t, dir)
			writeService(t, dir, f.Name, header+inlineEdits.ReplaceAllString(code, "$2"))
			report := run(t, deliverylint.Config{Dir: dir, Compare: "HEAD", SkipPlans: true})
			var text strings.Builder
			for _, g := range report.Gone {
				fmt.Fprintf(&text, "%s %s: %s; was: %s; to do: %s\n", g.Status, g.Name(), g.Reason, g.Message, filepath.ToSlash(g.Next))
			}
			for _, list := range report.Checklists {
				fmt.Fprintln(&text, strings.Join(list.Items, "\n"))
			}
			for line := range strings.Lines(patterns) {
				pattern, isForbidden := strings.CutPrefix(strings.TrimSpace(line), "! ")
				if regexp.MustCompile(pattern).MatchString(text.String()) == isForbidden {
					t.Errorf("want %s, got:\n%s", line, &text)
				}
			}
		})
	}
}
