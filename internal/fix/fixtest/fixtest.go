// Package fixtest analyzes small programs for the tests of facts and rewrites.
package fixtest

import (
	"go/ast"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/check/enginetest"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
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
