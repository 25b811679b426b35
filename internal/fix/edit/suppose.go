package edit

import (
	"go/ast"
	"go/parser"
	"go/types"
)

// This file lets fixers run on a module that has more packages than the
// analyzed one. The results of the analysis stay the same.

// A Source is a package that is not on disk.
type Source struct {
	Path  string
	Files [][]byte
}

// Extended returns a copy of the module of p that also has the declarations of the added
// packages, and uses the inbox among them. Each may import those before it.
func (p *Package) Extended(added []Source) *Module {
	m := &Module{Complete: p.Module.Complete, base: p.Module, copies: map[*Package]*Package{}}
	declared := map[string]*types.Package{}
	known := func(path string) *types.Package {
		if declared[path] != nil || p.Known == nil {
			return declared[path]
		}
		return p.Known(path)
	}
	var list []*types.Package
	for _, source := range added {
		pkg := &Package{Fset: p.Fset, Types: p.Types, Info: new(types.Info), Known: known, Module: m}
		pkg.Types = pkg.declare(source)
		declared[source.Path], list = pkg.Types, append(list, pkg.Types)
		m.Packages = append(m.Packages, pkg)
	}
	for _, original := range p.Module.Packages {
		pkg := *original
		pkg.editable, pkg.created, pkg.Module, pkg.Known, pkg.Inbox = nil, nil, m, known, Inboxes(list)
		pkg.Beside = func(file string) *Package {
			if p.holding(file) == nil {
				return nil
			}
			return m.PackageOf(file)
		}
		m.Packages, m.copies[original] = append(m.Packages, &pkg), &pkg
	}
	return m
}

// declare type-checks the declarations of a source with the imports that p knows. It ignores
// errors, since the source may import packages that the module does not use yet.
func (p *Package) declare(source Source) *types.Package {
	var files []*ast.File
	for _, text := range source.Files {
		if file, err := parser.ParseFile(p.Fset, source.Path, text, parser.SkipObjectResolution); err == nil {
			files = append(files, file)
		}
	}
	conf := types.Config{Importer: importer{p}, IgnoreFuncBodies: true, Error: func(error) {}}
	pkg, _ := conf.Check(source.Path, p.Fset, files, nil)
	return pkg
}

// Original returns the analyzed module: m, or the one that m extends.
func (m *Module) Original() *Module {
	if m.base == nil {
		return m
	}
	return m.base.Original()
}

// CopyOf returns the package of m that stands for a package of the original module.
func (m *Module) CopyOf(p *Package) *Package {
	if m.base == nil {
		return p
	}
	return m.copies[m.base.CopyOf(p)]
}
