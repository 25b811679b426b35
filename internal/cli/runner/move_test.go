package runner

import (
	"go/token"
	"path/filepath"
	"testing"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/front/edits"
	"github.com/deliverylint/deliverylint/internal/front/load"
)

func TestTextsThatCiteMovedLines(t *testing.T) {
	const head, tail = "package p\nvar a = 1\n", "var b = 2\nvar c = func() {}\n" // lines 3 and 4 move
	edited, other := filepath.FromSlash("/m/a.go"), filepath.FromSlash("/m/b.go")
	change := &load.Change{Files: map[string]*edits.File{edited: edits.Compare([]byte(head+tail), []byte(head+"\n"+tail))}}
	for _, c := range []struct {
		file, text string
		holds      bool
	}{
		{other, "Save (a.go:2)", true},
		{other, "Save (a.go:3)", false},
		{other, "Save (b.go:3)", true},
		{other, "--- a.go\n+++ a.go\n@@ -1,2 +1,2 @@", false},
		{edited, "Save (line 2)", true},
		{edited, "Save (line 3)", false},
		{other, "Save (line 3)", true},
		{other, "func at line 3 in Run", true},
		{other, "func at line 4 in Run", false},
	} {
		site := verdict.Result{Site: token.Position{Filename: c.file, Line: 2}, Reasons: []verdict.Reason{{Detail: c.text}}}
		if o := (outcome{Sites: []verdict.Result{site}}); o.move(change) != c.holds {
			t.Errorf("%q at a site in %s: want %v", c.text, c.file, c.holds)
		}
	}
}
