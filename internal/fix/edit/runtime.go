package edit

import (
	"errors"
	"go/ast"
	"go/types"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/fix/scaffold"
)

// A Runtime is the module's package dbtx. It holds only what the module uses, so a fix
// adds the declarations that its edits need.
type Runtime struct {
	// Types is the package as it is, and Whole the package with everything that can be added.
	Types, Whole *types.Package

	// DB is the database that the package is written for, or "" if it does not say.
	DB string

	pkg *Package
	// source is nil if nothing can be added.
	source *scaffold.DBTx
}

// Runtime returns the runtime whose package is pkg.
func (m *Module) Runtime(pkg *types.Package) *Runtime {
	return memo.Get(&m.runtimes, pkg, m.newRuntime)
}

func (m *Module) newRuntime(pkg *types.Package) *Runtime {
	r := &Runtime{Types: pkg, Whole: pkg, pkg: m.byPath(pkg.Path())}
	var doc string
	var imports []string
	for _, file := range r.pkg.Files {
		doc += file.Doc.Text()
		for _, spec := range file.Imports {
			path, _ := strconv.Unquote(spec.Path.Value)
			imports = append(imports, path)
		}
	}
	// The templates are part of this program, so only a bug makes them fail.
	if r.source, _ = scaffold.CompleteDBTx(doc, imports); r.source != nil {
		r.DB = r.source.DB
		whole := Source{Path: pkg.Path()}
		for _, f := range r.source.Files {
			whole.Files = append(whole.Files, f.Data)
		}
		r.Whole = r.pkg.declare(whole)
	}
	return r
}

// Provide adds to c the declarations that the names need and the package lacks. Each is an
// edit of its own, so that fixes which need the same ones combine.
func (r *Runtime) Provide(c *Change, names []string) error {
	if r.source == nil {
		return nil
	}
	dir := r.pkg.Dir()
	for _, d := range r.source.Missing(names, r.Declares) {
		file := r.pkg.File(filepath.Join(dir, d.File))
		if file == nil {
			return errors.New("package dbtx lacks a function that the fix needs, and its file " + d.File + " cannot be edited")
		}
		e := c.In(file)
		e.Between(file.Syntax.FileEnd, file.Syntax.FileEnd, "\n"+strings.TrimLeft(d.Text, "\n")+"\n")
		for _, path := range d.Imports {
			if !file.imports(path) {
				e.ImportAs(file.Alias(path), path)
			}
		}
	}
	return nil
}

// Declares reports whether the package has a declaration, or a method T.m.
func (r *Runtime) Declares(name string) bool {
	name, method, isMethod := strings.Cut(name, ".")
	obj := r.Types.Scope().Lookup(name)
	if obj != nil && isMethod {
		obj, _, _ = types.LookupFieldOrMethod(obj.Type(), true, r.Types, method)
	}
	return obj != nil
}

func (f *File) imports(path string) bool {
	return slices.ContainsFunc(f.Syntax.Imports, func(spec *ast.ImportSpec) bool { return spec.Path.Value == strconv.Quote(path) })
}
