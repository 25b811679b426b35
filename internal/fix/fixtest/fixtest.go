// Package fixtest analyzes small programs for the tests of facts and rewrites.
package fixtest

import (
	"go/ast"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// Build analyzes src as [enginetest.Build] does, and returns its file.
func Build(t testing.TB, src string) *edit.File {
	t.Helper()
	return BuildWith(t, "", src)
}

// BuildWith is like [Build], with the given contents of a settings file.
func BuildWith(t testing.TB, settings, src string) *edit.File {
	t.Helper()
	prog := enginetest.BuildWith(t, settings, src)
	p := &edit.Package{
		Fset: prog.Files, Files: prog.Unit.Files, Types: prog.Unit.Types, Info: prog.Unit.Info,
		Read: func(string) ([]byte, error) { return []byte(prog.Source), nil },
	}
	p.Module = &edit.Module{Packages: []*edit.Package{p}, Complete: true}
	facts.Attach(p.Module, prog.Result)
	return p.File(p.Fset.File(p.Files[0].FileStart).Name())
}

// Call returns the first call in f whose text starts with prefix.
func Call(t testing.TB, f *edit.File, prefix string) *edit.Site {
	t.Helper()
	for call := range edit.All[*ast.CallExpr](f.Syntax) {
		if strings.HasPrefix(f.Source(call), prefix) {
			return f.Enclosing(call)
		}
	}
	t.Fatalf("no call starts with %q", prefix)
	return nil
}

// Expect runs a fixer on the first of the findings in f. want is a part of the new code, or else
// "no: " and a part of the reason for declining.
func Expect(t testing.TB, f *edit.File, findings []finding.Finding, by fix.Fixer, want string) {
	t.Helper()
	if len(findings) == 0 {
		t.Fatal("there is no finding")
	}
	edit.SetFindings(f.Module, findings)
	first := &findings[0]
	if err := fix.Suggest(f.Package, by, first); err != nil {
		t.Fatal(err)
	}
	var got string
	if first.NoFix != nil {
		got = first.NoFix.Reason
	} else {
		for _, e := range first.Fixes[0].Edits {
			got += e.NewText
		}
	}
	if part, declines := strings.CutPrefix(want, "no: "); declines != (first.NoFix != nil) || !strings.Contains(got, part) {
		t.Errorf("got %q, want %q", got, want)
	}
}
