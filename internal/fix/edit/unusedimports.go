package edit

import (
	"bytes"
	"go/ast"
	"go/parser"
	"go/token"
	"slices"

	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// withoutUnusedImports returns sorted edits of the file on disk, together with those that delete the
// imports whose last use they remove.
func (f *File) withoutUnusedImports(edits []finding.Edit) []finding.Edit {
	text, _ := Apply(f.disk, edits)
	edited, err := parser.ParseFile(token.NewFileSet(), f.Name, text, parser.SkipObjectResolution)
	if err != nil {
		return edits // the type check reports it
	}
	qualifiers := map[string]bool{"_": true, ".": true}
	for sel := range All[*ast.SelectorExpr](edited) {
		if id, ok := sel.X.(*ast.Ident); ok {
			qualifiers[id.Name] = true
		}
	}
	for _, spec := range f.Syntax.Imports {
		remains := slices.ContainsFunc(edited.Imports, func(s *ast.ImportSpec) bool { return s.Path.Value == spec.Path.Value })
		if pkg := f.Info.PkgNameOf(spec); pkg == nil || qualifiers[pkg.Name()] || !remains {
			continue
		}
		for _, deletion := range f.deletionsOf(spec) {
			more := append(slices.Clone(edits), f.encoding.diskEdit(deletion))
			SortEdits(more)
			if _, ok := Apply(f.disk, more); ok {
				edits = more
				break
			}
		}
	}
	return edits
}

// deletionsOf returns the ways to delete an import, the tidiest first. An inserted import may be in the way of some.
func (f *File) deletionsOf(spec *ast.ImportSpec) (ways []finding.Edit) {
	add := func(start, end int) { ways = append(ways, finding.Edit{File: f.Name, Start: start, End: end}) }
	start, end := f.Offset(spec.Pos()), f.Offset(spec.End())
	decl := f.Enclosing(spec).Around[1].(*ast.GenDecl)
	if len(decl.Specs) == 1 {
		add(f.Offset(decl.Pos()), f.Offset(decl.End()))
	}
	if line := start - len(f.Indentation(spec.Pos())); decl.Lparen.IsValid() && f.Text[line-1] == '\n' && bytes.HasPrefix(f.Text[end:], []byte("\n")) {
		add(line, end+1)
		add(line-1, end)
	}
	add(start, end)
	return ways
}
