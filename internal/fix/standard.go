package fix

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"go/version"
)

// stdlibStub returns the declarations that fixes use from a standard package, for programs
// that do not import it. It returns nil for other packages, and for those newer than the
// module's Go version.
func (p *Package) stdlibStub(importPath string) *types.Package {
	var text string
	switch {
	case importPath == "context":
		text = "package context\nvar Canceled error\n"
	case importPath == "errors":
		text = "package errors\nfunc As(err error, target any) bool\nfunc Is(err, target error) bool\n"
	case importPath == "fmt":
		text = "package fmt\nfunc Sprint(...any) string\nfunc Sprintf(string, ...any) string\n"
	case importPath == "time":
		text = "package time\nconst Second = 1e9\nfunc Sleep(int64)\n"
	case importPath == "net":
		text = "package net\ntype OpError struct{ Op string }\n"
	case importPath == "slices" && version.Compare(p.Types.GoVersion(), "go1.21") >= 0:
		text = "package slices\nfunc Contains[S ~[]E, E comparable](s S, v E) bool { return false }\n"
	default:
		return nil
	}
	fset := token.NewFileSet()
	file, err := parser.ParseFile(fset, importPath, text, 0)
	if err != nil {
		return nil
	}
	pkg, err := (&types.Config{IgnoreFuncBodies: true}).Check(importPath, fset, []*ast.File{file}, nil)
	if err != nil {
		return nil
	}
	return pkg
}
