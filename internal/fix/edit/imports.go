package edit

import (
	"bytes"
	"go/ast"
	"go/format"
	"go/parser"
	"go/token"
	"go/types"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/tools/go/ast/astutil"

	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// Import returns the name of a package in the file, and adds an import if necessary. If the
// package is unknown or may not be imported, no fix is offered.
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
	inTemplate := e.file.isNew() && e.file.imports(importPath)
	if !inTemplate && !slices.Contains(e.imports, importPath) {
		e.imports = append(e.imports, importPath)
	}
	return e.file.importName(pkg)
}

// importName returns the name under which a fix imports pkg. Many modules have a package errors of
// their own, which a fix may need together with the standard one.
func (f *File) importName(pkg *types.Package) string {
	isOtherErrors := func(spec *ast.ImportSpec) bool {
		name := f.Info.PkgNameOf(spec)
		return name != nil && name.Name() == "errors" && name.Imported().Path() != "errors"
	}
	switch {
	case pkg.Name() != "errors":
	case pkg.Path() != "errors":
		return "apperrors"
	case slices.ContainsFunc(f.Syntax.Imports, isOtherErrors):
		return "stderrors"
	}
	return pkg.Name()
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

// known returns a direct or indirect import, or another loaded package, or nil.
func (p *Package) known(importPath string) *types.Package {
	if p.Known != nil {
		if pkg := p.Known(importPath); pkg != nil {
			return pkg
		}
	}
	if p.Module != nil && p.Module.supposed[importPath] != nil {
		return p.Module.supposed[importPath]
	}
	seen := map[*types.Package]bool{}
	var find func(from *types.Package) *types.Package
	find = func(from *types.Package) *types.Package {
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
			if found := find(imp); found != nil {
				return found
			}
		}
		return nil
	}
	return p.withStubs(importPath, find(p.Types))
}

// mayImport reports whether p may import pkg without breaking the rule for internal packages
// or creating a cycle.
func (p *Package) mayImport(pkg *types.Package) bool {
	return !p.IsHidden(pkg.Path()) && !p.IsPartOf(pkg)
}

// IsPartOf reports whether pkg is p, or imports it directly or indirectly.
func (p *Package) IsPartOf(pkg *types.Package) bool {
	seen := map[*types.Package]bool{}
	var needs func(from *types.Package) bool
	needs = func(from *types.Package) bool {
		if seen[from] {
			return false
		}
		seen[from] = true
		return from.Path() == p.Types.Path() || slices.ContainsFunc(from.Imports(), needs)
	}
	return needs(pkg)
}

// IsHidden reports whether importPath is internal to a tree that does not contain p.
func (p *Package) IsHidden(importPath string) bool {
	for rest := importPath; rest != ""; {
		dir, name := path.Split(rest)
		rest = strings.TrimSuffix(dir, "/")
		if name == "internal" {
			return dir == "" || p.Types.Path() != rest && !strings.HasPrefix(p.Types.Path(), dir)
		}
	}
	return false
}

var majorVersion = regexp.MustCompile(`^v[0-9]+$`)

// importEdits returns the edits that import paths. It prefers inserted lines, which
// can be merged with those of other fixes, to one edit that spans existing imports.
func (f *File) importEdits(paths []string) ([]finding.Edit, bool) {
	var edits []finding.Edit
	for _, importPath := range slices.Sorted(slices.Values(paths)) {
		edit, ok := f.withImports([]string{importPath})
		if !ok {
			return nil, false
		}
		if n := len(edits); n > 0 && edits[n-1].Start == edit.Start {
			edits[n-1].NewText += edit.NewText
		} else {
			edits = append(edits, edit)
		}
	}
	SortEdits(edits)
	whole, ok := f.withImports(paths)
	want, _ := Apply(f.Text, []finding.Edit{whole})
	if got, _ := Apply(f.Text, edits); !bytes.Equal(got, want) {
		return []finding.Edit{whole}, ok
	}
	return edits, ok
}

// withImports returns the edit that adds imports as gofmt would place them. The file must be
// formatted down to its imports.
func (f *File) withImports(paths []string) (finding.Edit, bool) {
	clean, err := format.Source(f.header())
	if err != nil {
		return finding.Edit{}, false
	}
	fset := token.NewFileSet()
	syntax, err := parser.ParseFile(fset, f.Name, clean, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil {
		return finding.Edit{}, false
	}
	for _, importPath := range paths {
		astutil.AddNamedImport(fset, syntax, f.Alias(importPath), importPath)
	}
	var out bytes.Buffer
	if err := format.Node(&out, fset, syntax); err != nil {
		return finding.Edit{}, false
	}
	edit := f.difference(clean, out.Bytes())
	return edit, bytes.HasPrefix(f.Text, clean[:edit.End])
}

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

// difference returns a single edit of whole lines that turns from into to.
func (f *File) difference(from, to []byte) finding.Edit {
	old, now := bytes.SplitAfter(from, []byte("\n")), bytes.SplitAfter(to, []byte("\n"))
	start, end := 0, len(from)
	for len(old) > 0 && len(now) > 0 && bytes.Equal(old[0], now[0]) {
		start += len(old[0])
		old, now = old[1:], now[1:]
	}
	for len(old) > 0 && len(now) > 0 && bytes.Equal(old[len(old)-1], now[len(now)-1]) {
		end -= len(old[len(old)-1])
		old, now = old[:len(old)-1], now[:len(now)-1]
	}
	return finding.Edit{File: f.Name, Start: start, End: end, NewText: string(bytes.Join(now, nil))}
}

// addsImports reports whether an edit only adds lines among the imports of a file.
func (f *File) addsImports(e finding.Edit) bool {
	if e.Start != e.End {
		return false
	}
	for _, line := range strings.Split(strings.TrimSuffix(e.NewText, "\n"), "\n") {
		spec := strings.TrimSpace(line)
		if _, quoted, named := strings.Cut(spec, " "); named {
			spec = quoted
		}
		if _, err := strconv.Unquote(spec); err != nil {
			return false
		}
	}
	for _, d := range f.importDecls() {
		if f.tokens.Offset(d.Pos()) <= e.Start && e.End <= f.tokens.Offset(d.End()) {
			return true
		}
	}
	return false
}

// mergeImports adds the sorted edits of another fix. It adds each import once, and sorts
// imports that are inserted at the same offset.
func (f *File) mergeImports(edits, more []finding.Edit) []finding.Edit {
	for _, e := range more {
		i := -1
		if f.addsImports(e) {
			i = slices.IndexFunc(edits, func(have finding.Edit) bool { return have.Start == e.Start && f.addsImports(have) })
		}
		if i < 0 {
			edits = append(edits, e)
			continue
		}
		lines := append(strings.SplitAfter(edits[i].NewText, "\n"), strings.SplitAfter(e.NewText, "\n")...)
		slices.Sort(lines)
		edits[i].NewText = strings.Join(slices.Compact(lines), "")
	}
	return edits
}
