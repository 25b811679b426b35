package edit

import (
	"bytes"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/types"
	"maps"
	"slices"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
)

// Check type-checks the package with new contents for some of its files, which may import
// any known package.
func (p *Package) Check(changed map[string][]byte) error {
	_, err := p.check(changed, &types.Config{Importer: importer{p}})
	return err
}

func (p *Package) check(changed map[string][]byte, conf *types.Config) (*types.Package, error) {
	var files, parsed []*ast.File
	defer func() {
		for _, f := range parsed {
			p.Fset.RemoveFile(p.Fset.File(f.FileStart))
		}
	}()
	all := slices.Clone(p.Files)
	for _, name := range slices.Sorted(maps.Keys(p.created)) {
		if changed[name] != nil {
			all = append(all, p.created[name].Syntax)
		}
	}
	for _, f := range all {
		name := p.Fset.File(f.FileStart).Name()
		if text, ok := changed[name]; ok {
			var err error
			if f, err = parser.ParseFile(p.Fset, name, text, parser.ParseComments|parser.SkipObjectResolution); err != nil {
				return nil, err
			}
			parsed = append(parsed, f)
		}
		files = append(files, f)
	}
	// A new file without edits is a template, which may import packages that are not loaded.
	var first error
	ignoresErrors := conf.Error != nil
	conf.Error = func(err error) {
		at, _ := errors.AsType[types.Error](err)
		name := p.Fset.Position(at.Pos).Filename
		if f := p.created[name]; first == nil && !ignoresErrors && (f == nil || !bytes.Equal(f.Text, changed[name])) {
			first = err
		}
	}
	conf.GoVersion = p.Types.GoVersion()
	pkg, _ := conf.Check(p.Types.Path(), p.Fset, files, nil)
	return pkg, first
}

// checkTogether type-checks edited packages, each against the new declarations of the others.
func checkTogether(edited []*Package, texts map[string][]byte) error {
	r := rechecker{edited: edited, texts: texts, checked: map[*Package]*types.Package{}}
	for _, p := range edited {
		if _, err := r.recheck(p); err != nil {
			return err
		}
	}
	return nil
}

// A rechecker imports, on behalf of one package, the edited versions of others.
type rechecker struct {
	from    *Package
	edited  []*Package
	texts   map[string][]byte
	checked map[*Package]*types.Package // nil while in progress
}

// Import implements types.Importer.
func (r rechecker) Import(path string) (*types.Package, error) {
	if m := r.from.Module; m != nil && m.byPath(path) != nil {
		return r.recheck(m.byPath(path))
	}
	return importer{r.from}.Import(path)
}

// recheck returns the types of p, which are new if p or one of its dependencies is edited.
func (r rechecker) recheck(p *Package) (pkg *types.Package, err error) {
	if pkg, ok := r.checked[p]; ok && pkg == nil {
		return nil, fmt.Errorf("import cycle through %s", p.Types.Path())
	} else if ok {
		return pkg, nil
	}
	r.from, r.checked[p] = p, nil
	isEdited := slices.Contains(r.edited, p)
	stale := isEdited
	for _, old := range p.Types.Imports() {
		now, err := r.Import(old.Path())
		if err != nil {
			return nil, err
		}
		stale = stale || now != old
	}
	switch pkg = p.Types; {
	case len(p.Files) == 0:
		// A dry run has only supposed the package, so there is no syntax to check again.
	case isEdited && ssax.IsUnitPackage(p.Types):
		// A fix adds only generated declarations to it, which may import packages that are not loaded.
		pkg, _ = p.check(r.texts, &types.Config{Importer: r, IgnoreFuncBodies: true, Error: func(error) {}})
	case stale:
		pkg, err = p.check(r.texts, &types.Config{Importer: r, IgnoreFuncBodies: !isEdited})
	}
	r.checked[p] = pkg
	return pkg, err
}

// An importer resolves the imports of an edited package.
type importer struct{ pkg *Package }

// Import implements types.Importer.
func (i importer) Import(path string) (*types.Package, error) {
	if path == "unsafe" {
		return types.Unsafe, nil
	}
	for _, imp := range i.pkg.Types.Imports() {
		if imp.Path() == path {
			return imp, nil
		}
	}
	if imp := i.pkg.known(path); imp != nil {
		return imp, nil
	}
	return nil, fmt.Errorf("package %s is not known", path)
}
