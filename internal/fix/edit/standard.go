package edit

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"go/version"
	"slices"
)

// withStubs returns a library with the declarations that fixes use. partial is what the
// program has loaded of it: nil, or the declarations that other packages refer to. It returns
// partial for other packages, and for those newer than the module's Go version.
func (p *Package) withStubs(importPath string, partial *types.Package) *types.Package {
	var text string
	switch {
	case importPath == "context":
		text = "package context\ntype Context interface{ Err() error }\nfunc Background() Context\nfunc WithCancel(Context) (Context, func())\n"
	case importPath == "errors":
		text = "package errors\nfunc As(err error, target any) bool\nfunc Is(err, target error) bool\n"
	case importPath == "fmt":
		text = "package fmt\nfunc Sprint(...any) string\nfunc Sprintf(string, ...any) string\nfunc Errorf(string, ...any) error\n"
	case importPath == "encoding/json":
		text = "package json\ntype RawMessage []byte\nfunc Marshal(any) ([]byte, error)\nfunc Unmarshal([]byte, any) error\n"
	case importPath == "time":
		text = "package time\ntype Duration int64\nconst Second Duration = 1e9\nfunc Sleep(Duration)\nfunc After(Duration) <-chan int\n"
	case importPath == "crypto/sha256":
		text = "package sha256\nfunc Sum256([]byte) [32]byte\n"
	case importPath == "github.com/go-sql-driver/mysql":
		text = "package mysql\ntype MySQLError struct{ Number uint16 }\n"
	case importPath == "log":
		text = "package log\nfunc Print(...any)\n"
	case importPath == "database/sql", importPath == "github.com/jackc/pgx/v4", importPath == "github.com/jackc/pgx/v5":
		if partial == nil { // the module does not use it
			return nil
		}
		text = "package " + partial.Name() + "\nvar ErrNoRows error\n"
	case importPath == "slices" && version.Compare(p.Types.GoVersion(), "go1.21") >= 0:
		text = "package slices\nfunc Contains[S ~[]E, E comparable](s S, v E) bool { return false }\n"
	default:
		return partial
	}
	fset := token.NewFileSet()
	file, err := parser.ParseFile(fset, importPath, text, 0)
	if err != nil {
		return partial
	}
	// The loaded objects are shared, so that their types stay identical to those of the program.
	pkg := types.NewPackage(importPath, file.Name.Name)
	if partial != nil {
		for _, name := range partial.Scope().Names() {
			pkg.Scope().Insert(partial.Scope().Lookup(name))
		}
	}
	file.Decls = slices.DeleteFunc(file.Decls, func(decl ast.Decl) bool {
		for name := range All[*ast.Ident](decl) {
			return pkg.Scope().Lookup(name.Name) != nil
		}
		return false
	})
	if len(file.Decls) == 0 || types.NewChecker(&types.Config{IgnoreFuncBodies: true}, fset, pkg, nil).Files([]*ast.File{file}) != nil {
		return partial
	}
	return pkg
}
