package analyzers_test

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/front/load"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
)

// A renamer gives new names to the functions, methods, receivers, types and packages of a module,
// and leaves each statement on its line. It keeps the names that are more than the author's choice:
//
//   - those of generated code, and of methods that a library declares too;
//   - those of interface methods without an implementation, which stand in for unread code;
//   - those of types that hold data, which name a table or an event.
type renamer struct {
	res *load.Result
	// written holds the packages that are not generated, by path.
	written map[string]bool
	// freeMethods tells for each name whether all methods that have it can be renamed.
	freeMethods map[string]bool
	// owners holds the concrete types that have a method, by its name.
	owners map[string][]types.Type
	// numbers keeps the new names apart. It is keyed by the old name or import path.
	numbers map[string]int
}

// imitatesGenerated is a test package that stands for the output of sqlboiler.
const imitatesGenerated = "/boilers/models"

func newRenamer(res *load.Result) *renamer {
	r := &renamer{res: res, written: map[string]bool{}, freeMethods: map[string]bool{}, numbers: map[string]int{}}
	for _, p := range res.Packages {
		r.written[p.Path] = p.Main && !slices.ContainsFunc(p.Files, ast.IsGenerated) && !strings.HasSuffix(p.Path, imitatesGenerated)
	}
	r.owners = r.concreteTypes()
	foreign := r.foreignMethods()
	var fixed []string
	for _, p := range res.Packages {
		for _, o := range p.Info.Defs {
			m, ok := o.(*types.Func)
			if !ok || !r.written[p.Path] || m.Signature().Recv() == nil {
				continue
			}
			if slices.ContainsFunc(foreign[m.Name()], func(other *types.Func) bool { return mayMatch(m, other) }) {
				fixed = append(fixed, m.Name())
			}
			if !types.IsInterface(m.Signature().Recv().Type()) {
				r.freeMethods[m.Name()] = true
			}
		}
	}
	// Libraries find these by reflection, or through interfaces that they do not export.
	for _, name := range append(fixed, "Error", "Is", "As", "Unwrap", "TableName", "BeforeCreate", "AfterCreate", "AfterSave", "AfterUpdate") {
		delete(r.freeMethods, name)
	}
	return r
}

// concreteTypes returns pointers to the types of the module other than interfaces, by the names of their methods.
func (r *renamer) concreteTypes() map[string][]types.Type {
	owners := map[string][]types.Type{}
	for _, p := range r.res.Packages {
		for _, o := range p.Info.Defs {
			if _, isType := o.(*types.TypeName); isType && r.written[p.Path] {
				t := types.NewPointer(o.Type())
				for m := range types.NewMethodSet(t).Methods() {
					owners[m.Obj().Name()] = append(owners[m.Obj().Name()], t)
				}
			}
		}
	}
	return owners
}

// hasBody reports whether m, or a method that may implement it, is read.
func (r *renamer) hasBody(m *types.Func) bool {
	isGeneric := func(t types.Type) bool { return ssax.NamedOf(t) != nil && ssax.NamedOf(t).TypeParams().Len() > 0 }
	owner := m.Origin().Signature().Recv().Type()
	iface, ok := owner.Underlying().(*types.Interface)
	return !ok || isGeneric(owner) || slices.ContainsFunc(r.owners[m.Name()], func(t types.Type) bool {
		if !isGeneric(t) {
			return types.Implements(t, iface)
		}
		lacks := func(m *types.Func) bool { return !slices.Contains(r.owners[m.Name()], t) }
		return !slices.ContainsFunc(slices.Collect(iface.Methods()), lacks)
	})
}

// foreignMethods returns the methods of libraries and generated code, by name.
func (r *renamer) foreignMethods() map[string][]*types.Func {
	methods := map[string][]*types.Func{}
	for path, pkg := range r.res.Types {
		for _, name := range pkg.Scope().Names() {
			o, isType := pkg.Scope().Lookup(name).(*types.TypeName)
			if !isType || r.written[path] {
				continue
			}
			t := o.Type()
			if !types.IsInterface(t) {
				t = types.NewPointer(t)
			}
			for m := range types.NewMethodSet(t).Methods() {
				methods[m.Obj().Name()] = append(methods[m.Obj().Name()], m.Obj().(*types.Func))
			}
		}
	}
	return methods
}

// mayMatch reports whether one of two methods of the same name may implement the other.
func mayMatch(own, foreign *types.Func) bool {
	owner := foreign.Signature().Recv().Type()
	if !types.IsInterface(owner) && !types.IsInterface(own.Signature().Recv().Type()) {
		return false
	}
	if named, ok := owner.(*types.Named); ok && named.TypeParams().Len() > 0 {
		return true
	}
	return types.Identical(own.Signature(), foreign.Signature())
}

// isFree reports whether the name of o may change.
func (r *renamer) isFree(o types.Object) bool {
	if o == nil || o.Pkg() == nil || !r.written[o.Pkg().Path()] || o.Name() == "_" {
		return false
	}
	switch o := o.(type) {
	case *types.Func:
		if o.Signature().Recv() != nil {
			return r.freeMethods[o.Name()] && r.hasBody(o)
		}
		return o.Name() != "main" && o.Name() != "init"
	case *types.TypeName:
		return !o.IsAlias() && r.isComponent(o.Type())
	case *types.Var:
		t := o.Type()
		if p, ok := t.(*types.Pointer); ok {
			t = p.Elem()
		}
		named, isNamed := t.(*types.Named)
		return o.Kind() == types.RecvVar || o.Embedded() && isNamed && r.isFree(named.Obj())
	}
	return false
}

// isComponent reports whether t stands for code that is read, such as a service or a repository.
func (r *renamer) isComponent(t types.Type) bool {
	named, ok := t.(*types.Named)
	if !ok {
		return false
	}
	switch u := t.Underlying().(type) {
	case *types.Interface:
		return slices.ContainsFunc(slices.Collect(u.Methods()), func(m *types.Func) bool { return r.isFree(m) })
	case *types.Struct:
		isData := func(f *types.Var) bool {
			_, isBasic := f.Type().Underlying().(*types.Basic)
			return isBasic && f.Exported()
		}
		return named.NumMethods() > 0 && !slices.ContainsFunc(slices.Collect(u.Fields()), isData)
	}
	return false
}

// name returns the name that a pattern such as "Get%dLog" gives to old.
func (r *renamer) name(pattern, old string) string {
	if r.numbers[old] == 0 {
		r.numbers[old] = len(r.numbers) + 1
	}
	name := fmt.Sprintf(pattern, r.numbers[old])
	if !token.IsExported(old) {
		name = strings.ToLower(name[:1]) + name[1:]
	}
	return name
}

// importPath moves a package one level down, which keeps it in its tree of internal packages.
func (r *renamer) importPath(to naming, path string) string {
	if r.written[path] {
		return path + "/" + to.pkg
	}
	return path
}

// source returns the text of a file of p with the new names.
func (r *renamer) source(t *testing.T, to naming, p *load.Package, file *ast.File) string {
	tokens := r.res.Fset.File(file.Pos())
	old, err := os.ReadFile(tokens.Name())
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	done := 0
	replace := func(n ast.Node, text string) {
		out.Write(old[done:tokens.Offset(n.Pos())])
		out.WriteString(text)
		done = tokens.Offset(n.End())
	}
	qualifier := func(pkg *types.PkgName) string {
		if path := pkg.Imported().Path(); r.written[path] && pkg.Name() != "_" && pkg.Name() != "." {
			return r.name(to.pattern, "import "+pkg.Name())
		}
		return pkg.Name()
	}
	if r.written[p.Path] && p.Name != "main" {
		replace(file.Name, to.pkg)
	}
	ast.Inspect(file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.ImportSpec:
			if pkg := p.Info.PkgNameOf(n); pkg != nil {
				replace(n, qualifier(pkg)+" "+strconv.Quote(r.importPath(to, pkg.Imported().Path())))
			}
			return false
		case *ast.Ident:
			if pkg, ok := p.Info.Uses[n].(*types.PkgName); ok {
				replace(n, qualifier(pkg))
			} else if r.isFree(p.Info.ObjectOf(n)) {
				replace(n, r.name(to.pattern, n.Name))
			}
		}
		return true
	})
	out.Write(old[done:])
	return out.String()
}

type importer map[string]*types.Package

func (all importer) Import(path string) (*types.Package, error) {
	if all[path] == nil {
		return nil, fmt.Errorf("%s was not loaded", path)
	}
	return all[path], nil
}

// rename returns the module under the new names. It shares its dependencies with the original.
func (r *renamer) rename(t *testing.T, to naming) *load.Result {
	res := &load.Result{Fset: r.res.Fset, Types: maps.Clone(r.res.Types), Imports: map[string][]string{}}
	for path, imports := range r.res.Imports {
		path = r.importPath(to, path)
		for _, imported := range imports {
			res.Imports[path] = append(res.Imports[path], r.importPath(to, imported))
		}
	}
	for _, p := range r.res.Packages { // dependencies come first
		if p.Main {
			delete(res.Types, p.Path)
			p = r.renamePackage(t, to, p, res.Types)
			res.Types[p.Path] = p.Types
		}
		res.Packages = append(res.Packages, p)
	}
	return res
}

func (r *renamer) renamePackage(t *testing.T, to naming, old *load.Package, imports importer) *load.Package {
	p, fset := *old, r.res.Fset
	p.Path, p.Files = r.importPath(to, old.Path), nil
	for _, file := range old.Files {
		renamed, err := parser.ParseFile(fset, fset.File(file.Pos()).Name(), r.source(t, to, old, file), parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		p.Files = append(p.Files, renamed)
	}
	p.Info = &types.Info{
		Types:        map[ast.Expr]types.TypeAndValue{},
		Defs:         map[*ast.Ident]types.Object{},
		Uses:         map[*ast.Ident]types.Object{},
		Implicits:    map[ast.Node]types.Object{},
		Instances:    map[*ast.Ident]types.Instance{},
		Scopes:       map[ast.Node]*types.Scope{},
		Selections:   map[*ast.SelectorExpr]*types.Selection{},
		FileVersions: map[*ast.File]string{},
	}
	var err error
	conf := types.Config{Importer: imports, GoVersion: old.Types.GoVersion()}
	if p.Types, err = conf.Check(p.Path, fset, p.Files, p.Info); err != nil {
		t.Fatal(err)
	}
	return &p
}
