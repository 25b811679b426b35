package main

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"path"
	"slices"
	"strings"
)

// refactor proposes changes to a declared function that keep its behavior.
func (f *function) refactor() {
	if f.literal != nil || f.effects == 0 || f.decl.Name.Name == "init" {
		return
	}
	f.renameFunction()
	f.renameVariables()
	f.moveToNewFile()
	f.propose(refactor, "add-closure", f.decl, f.span(f.body.List[0]).prepend("defer func() { fmt.Println(\"done\") }()\n"))
	for _, s := range slices.Backward(f.steps()) {
		if !s.does(writes | publishes | acks) {
			continue
		}
		if isError(f.typeOf(s.CallExpr)) {
			f.propose(refactor, "wrap-in-closure", f.decl, f.span(s).prepend("func() error { return "), f.span(s).append(" }()"))
		}
		f.extract(s)
	}
}

func (f *function) rename(id *ast.Ident) (edits []edit) {
	for _, use := range append([]*ast.Ident{id}, f.uses[f.objects[id]]...) {
		edits = append(edits, f.span(use).append("V2"))
	}
	return edits
}

// renameFunction skips exported functions, on whose names other packages and interfaces may depend.
func (f *function) renameFunction() {
	if name := f.decl.Name; !name.IsExported() && f.uses[f.objects[name]] != nil {
		f.propose(refactor, "rename-function", f.decl, f.rename(name)...)
	}
}

func (f *function) renameVariables() {
	var edits []edit
	for _, id := range find[*ast.Ident](f.decl) {
		if v, ok := f.pkg.Info.Defs[id].(*types.Var); ok && !v.IsField() && id.Name != "_" {
			edits = append(edits, f.rename(id)...)
		}
	}
	f.propose(refactor, "rename-variables", f.decl, edits...)
}

func (f *function) moveToNewFile() {
	decl := f.span(f.decl)
	if f.decl.Doc != nil {
		decl = f.between(f.decl.Doc.Pos(), f.decl.End())
	}
	text := "package " + f.pkg.Name + "\n\n"
	for _, spec := range f.file.Imports {
		if slices.ContainsFunc(f.uses[f.pkg.Info.PkgNameOf(spec)], func(id *ast.Ident) bool { return contains(f.decl, id.Pos()) }) {
			text += "import " + f.text(spec) + "\n"
		}
	}
	file := span{File: path.Join(path.Dir(decl.File), "moved_"+path.Base(decl.File))}
	f.propose(refactor, "move-function", f.decl, decl.remove(), file.replace(text+"\n"+f.textAt(decl)+"\n"))
}

// extract moves the call of s to a new function, to which it passes the local variables that it uses.
func (f *function) extract(s step) {
	takesAddress := slices.ContainsFunc(find[*ast.UnaryExpr](s.CallExpr), func(e *ast.UnaryExpr) bool {
		return e.Op == token.AND && !is[*ast.CompositeLit](e.X)
	})
	if takesAddress || find[*ast.FuncLit](s.CallExpr) != nil {
		return // the call could write to a copy
	}
	var args, params, results []string
	for _, id := range find[*ast.Ident](s.CallExpr) {
		if v, ok := f.objects[id].(*types.Var); ok && !v.IsField() && contains(f.decl, v.Pos()) && !slices.Contains(args, id.Name) {
			args, params = append(args, id.Name), append(params, id.Name+" "+f.typeText(v.Type()))
		}
	}
	signature, ok := f.typeOf(s.Fun).Underlying().(*types.Signature)
	if !ok {
		return
	}
	for v := range signature.Results().Variables() {
		results = append(results, f.typeText(v.Type()))
	}
	name, body := "step"+f.decl.Name.Name, f.text(s)
	if results != nil {
		body = "return " + body
	}
	f.propose(refactor, "extract", f.decl,
		f.span(s).replace(name+"("+strings.Join(args, ", ")+")"),
		f.span(f.decl).append(fmt.Sprintf("\n\nfunc %s(%s) (%s) {\n\t%s\n}", name, strings.Join(params, ", "), strings.Join(results, ", "), body)))
}
