package edit

import (
	"go/ast"
	"go/types"
	"path"
	"regexp"
	"slices"
	"strings"
)

// This file decides whether the code that a fix writes may refer to a package, and by which name.
// It records the imports that are missing, and importlines.go turns them into edits.

// Import returns the name of a package in the file, and adds an import if necessary. It returns "" for the
// file's own package. If the package is unknown or may not be imported, Import marks the edits as invalid,
// so that no fix is offered.
func (e *Edits) Import(importPath string) (name string) {
	if importPath == e.file.Types.Path() {
		return "" // names of the same package need no qualifier
	}
	for _, spec := range e.file.Syntax.Imports {
		pkg := e.file.Info.PkgNameOf(spec)
		if pkg != nil && pkg.Imported().Path() == importPath && pkg.Name() != "_" && pkg.Name() != "." {
			return pkg.Name()
		}
	}
	pkg := e.file.known(importPath)
	if pkg == nil || pkg.Name() == "main" || !e.file.mayImport(pkg) {
		e.invalid = true
		return ""
	}
	// A file that a fix has created has no type information, so the loop above misses its imports.
	if inTemplate := e.file.isNew() && e.file.imports(importPath); !inTemplate {
		e.ImportAs(e.file.Alias(importPath), importPath)
	}
	return e.file.importName(pkg)
}

// ImportAs adds an import without checking it. alias may be "".
func (e *Edits) ImportAs(alias, importPath string) { e.imports[importPath] = alias }

// importName returns the name under which a fix imports pkg. Many modules have a package errors of
// their own, which a fix may need together with the standard one.
func (f *File) importName(pkg *types.Package) string {
	isOtherErrors := func(spec *ast.ImportSpec) bool {
		name := f.Info.PkgNameOf(spec)
		return name != nil && name.Name() == "errors" && name.Imported().Path() != "errors"
	}
	switch {
	case pkg.Name() != "errors":
		return pkg.Name()
	case pkg.Path() != "errors":
		return "apperrors"
	case slices.ContainsFunc(f.Syntax.Imports, isOtherErrors):
		return "stderrors"
	}
	return pkg.Name()
}

// majorVersion matches the last element of a path such as github.com/jackc/pgx/v5.
var majorVersion = regexp.MustCompile(`^v[0-9]+$`)

// Alias returns the explicit name that an import needs if its path does not end in its package
// name, or "".
func (f *File) Alias(importPath string) string {
	pkg := f.known(importPath)
	if pkg == nil { // an import of generated code, which needs no alias
		return ""
	}
	name := f.importName(pkg)
	base := path.Base(importPath)
	if majorVersion.MatchString(base) {
		base = path.Base(path.Dir(importPath))
	}
	if name == base {
		return ""
	}
	return name
}

// Qualified returns the name of a package-level object as the file must write it.
func (e *Edits) Qualified(obj types.Object) string {
	if obj.Pkg() == nil {
		return obj.Name()
	}
	if name := e.Import(obj.Pkg().Path()); name != "" {
		return name + "." + obj.Name()
	}
	return obj.Name()
}

// Lookup returns a package-level object of p or of a known package, or nil.
func (p *Package) Lookup(importPath, name string) types.Object {
	if importPath == p.Types.Path() {
		return p.Types.Scope().Lookup(name)
	}
	if pkg := p.known(importPath); pkg != nil {
		return pkg.Scope().Lookup(name)
	}
	return nil
}

// known returns the package with the given path, or nil. It tries the loaded packages, those that are yet
// to be generated, and the dependencies of p. Stubs supply the library declarations that fixes need.
func (p *Package) known(importPath string) *types.Package {
	if p.Known != nil {
		if pkg := p.Known(importPath); pkg != nil {
			return pkg
		}
	}
	if p.Module != nil && p.Module.supposed[importPath] != nil {
		return p.Module.supposed[importPath]
	}
	return p.withStubs(importPath, findDependency(p.Types, importPath, map[*types.Package]bool{}))
}

// findDependency returns the package with the given path that from imports directly or indirectly, or nil.
// It prefers a direct import. seen holds the packages that were searched already.
func findDependency(from *types.Package, importPath string, seen map[*types.Package]bool) *types.Package {
	for _, imp := range from.Imports() {
		if imp.Path() == importPath {
			return imp
		}
	}
	for _, imp := range from.Imports() {
		if seen[imp] {
			continue
		}
		seen[imp] = true
		if found := findDependency(imp, importPath, seen); found != nil {
			return found
		}
	}
	return nil
}

// mayImport reports whether p may import pkg without breaking the rule for internal packages
// or creating a cycle.
func (p *Package) mayImport(pkg *types.Package) bool {
	return !p.IsHidden(pkg.Path()) && !p.IsPartOf(pkg)
}

// IsPartOf reports whether pkg is p, or imports it directly or indirectly.
func (p *Package) IsPartOf(pkg *types.Package) bool {
	return pkg.Path() == p.Types.Path() || findDependency(pkg, p.Types.Path(), map[*types.Package]bool{}) != nil
}

// IsHidden reports whether importPath is internal to a tree that does not contain p.
func (p *Package) IsHidden(importPath string) bool {
	for rest := importPath; rest != ""; {
		dir, name := path.Split(rest)
		rest = strings.TrimSuffix(dir, "/")
		if name == "internal" {
			isOfStandardLibrary := dir == ""
			isInTree := p.Types.Path() == rest || strings.HasPrefix(p.Types.Path(), dir)
			return isOfStandardLibrary || !isInTree
		}
	}
	return false
}
