package edit

import (
	"bytes"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"slices"
	"sort"

	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// validInExcerpt reports whether sorted edits can be shown to be well formatted and well
// typed by checking only the imports and the functions that they touch. This keeps the
// cost of a fix independent of the size of its package. It applies to edits of imports and
// function bodies; false means that the whole package must be checked.
func (f *File) validInExcerpt(edits []finding.Edit) bool {
	before, after, funcs := f.excerpt(edits)
	if len(funcs) == 0 || bytes.Equal(before, after) || !staysFormatted(before, after) {
		return false
	}
	syntax, err := parser.ParseFile(f.Fset, f.Name, after, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil {
		return false
	}
	defer f.Fset.RemoveFile(f.Fset.File(syntax.FileStart))
	if len(syntax.Decls) != len(f.importDecls())+len(funcs) {
		return false
	}
	// Turn each function into "func _(receiver, parameters)", so that it declares nothing,
	// and check it in a package that borrows the original objects.
	for _, d := range syntax.Decls {
		if fn, ok := d.(*ast.FuncDecl); ok {
			fn.Name.Name = "_"
			if fn.Recv != nil && len(fn.Recv.List[0].Names) > 0 {
				fn.Type.Params.List = append(fn.Recv.List, fn.Type.Params.List...)
			}
			fn.Recv = nil
		}
	}
	pkg := types.NewPackage(f.Types.Path(), f.Types.Name())
	for id := range All[*ast.Ident](syntax) {
		if obj := f.Types.Scope().Lookup(id.Name); obj != nil {
			pkg.Scope().Insert(obj)
		}
	}
	info := &types.Info{Uses: map[*ast.Ident]types.Object{}}
	conf := &types.Config{GoVersion: f.Types.GoVersion(), Importer: importer{f.Package}, DisableUnusedImportCheck: true}
	return types.NewChecker(conf, f.Fset, pkg, info).Files([]*ast.File{syntax}) == nil && f.usesAllImports(syntax, info, funcs)
}

// excerpt returns the imports and the edited functions of f as a file of their own,
// before and after the edits. It returns nothing if an edit lies elsewhere.
func (f *File) excerpt(edits []finding.Edit) (before, after []byte, funcs []*ast.FuncDecl) {
	var shifted []finding.Edit
	header := f.header()
	before = slices.Clone(header)
	for _, e := range edits {
		if e.End > len(header) {
			fn := f.funcAround(e)
			if fn == nil {
				return nil, nil, nil
			}
			if !slices.Contains(funcs, fn) {
				funcs = append(funcs, fn)
				before = append(before, "\n"+f.Source(fn)+"\n"...)
			}
			shift := len(before) - len("\n") - f.Offset(fn.End())
			e.Start, e.End = e.Start+shift, e.End+shift
		}
		shifted = append(shifted, e)
	}
	after, ok := Apply(before, shifted)
	if !ok {
		return nil, nil, nil
	}
	return before, after, funcs
}

// funcAround returns the function whose body contains an edit. One-line functions do
// not count, because gofmt aligns them with their neighbors.
func (f *File) funcAround(e finding.Edit) *ast.FuncDecl {
	decls := f.Syntax.Decls
	i := sort.Search(len(decls), func(i int) bool { return f.Offset(decls[i].End()) > e.End })
	if i == len(decls) {
		return nil
	}
	fn, ok := decls[i].(*ast.FuncDecl)
	if !ok || fn.Body == nil || e.Start <= f.Offset(fn.Body.Lbrace) || f.tokens.Line(fn.Pos()) == f.tokens.Line(fn.End()) {
		return nil
	}
	return fn
}

// usesAllImports reports whether each import of an edited excerpt is used in the excerpt
// or in the rest of the file.
func (f *File) usesAllImports(excerpt *ast.File, info *types.Info, replaced []*ast.FuncDecl) bool {
	if f.importUses == nil {
		f.importUses = countImportUses(f.Info, f.Syntax)
	}
	change := countImportUses(info, excerpt)
	for _, fn := range replaced {
		for name, n := range countImportUses(f.Info, fn) {
			change[name] -= n
		}
	}
	for _, spec := range excerpt.Imports {
		pkg, err := importer{f.Package}.Import(spec.Path.Value[1 : len(spec.Path.Value)-1])
		if err != nil {
			return false
		}
		name := pkg.Name()
		if spec.Name != nil {
			name = spec.Name.Name
		}
		if name != "_" && f.importUses[name]+change[name] == 0 {
			return false
		}
	}
	return true
}

func countImportUses(info *types.Info, root ast.Node) map[string]int {
	uses := map[string]int{}
	for id := range All[*ast.Ident](root) {
		if _, ok := info.Uses[id].(*types.PkgName); ok {
			uses[id.Name]++
		}
	}
	return uses
}

// header returns the lines of f up to its last import, or its package clause.
func (f *File) header() []byte {
	end := f.Offset(f.Syntax.Name.End())
	if decls := f.importDecls(); len(decls) > 0 {
		end = f.Offset(decls[len(decls)-1].End())
	}
	return f.Text[:end+bytes.IndexByte(f.Text[end:], '\n')+1]
}

func (f *File) importDecls() []ast.Decl {
	for i, d := range f.Syntax.Decls {
		if gen, ok := d.(*ast.GenDecl); !ok || gen.Tok != token.IMPORT {
			return f.Syntax.Decls[:i]
		}
	}
	return f.Syntax.Decls
}
