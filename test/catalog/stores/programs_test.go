package stores

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/deliverylint/deliverylint"
)

var wantComment = regexp.MustCompile(`// want (\w+) ([\w|]+)$`)

// TestPrograms checks the comments "want RULE VERDICT" in modules that are about more than one
// statement. A bar separates verdicts that are equally right.
func TestPrograms(t *testing.T) {
	for _, name := range []string{"transactions", "neighbors", "consumers", "commands", "conditionalset", "unread", "assumptions"} {
		archive, dir := txtar.Parse([]byte(read(t, "testdata/programs/"+name+".txtar"))), t.TempDir()
		files, err := txtar.FS(archive)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.CopyFS(dir, files); err != nil {
			t.Fatal(err)
		}
		writeRequirements(t, dir)
		report, err := deliverylint.Run(t.Context(), deliverylint.Config{Dir: dir, Env: []string{"GOWORK=off"}, SkipPlans: true})
		if err != nil || len(report.Errors) > 0 {
			t.Fatal(err, report.Errors)
		}
		for _, f := range archive.Files {
			for i, line := range strings.Split(string(f.Data), "\n") {
				want := wantComment.FindStringSubmatch(line)
				if want == nil {
					continue
				}
				here := slices.DeleteFunc(slices.Clone(report.Sites), func(s deliverylint.Site) bool {
					return s.Pos.Line != i+1 || !strings.HasSuffix(filepath.ToSlash(s.Pos.Filename), "/"+f.Name)
				})
				if got, why := worst(here, want[1:2]); !slices.Contains(strings.Split(want[2], "|"), string(got)) {
					t.Errorf("%s:%d: got %s (%s): %s", f.Name, i+1, got, why, line)
				}
			}
		}
	}
}
