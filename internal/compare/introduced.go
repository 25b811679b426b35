package compare

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/compare/protection"
)

// This file tells what a change introduces from what the base had. A guard that admits a new state is not
// wider, and a key that comes from a renamed field is the same key. Flows have only the states and
// fields that are in use, so the declarations of the changed files are compared.

// declared holds what the changed Go files of one revision declare.
type declared struct {
	// fields lists the fields of each struct.
	fields map[structName][]string
	// texts holds the string literals, with the declarations that have each.
	texts map[string][]ast.Decl
	// constants holds those that are the value of a constant.
	constants map[string]bool
}

// A structName identifies a type by the present directory of its file. A struct without a name counts as part of its declaration.
type structName struct{ dir, name string }

// readDeclared returns the declarations of the changed files, given their texts in one revision.
func (d *diffReader) readDeclared(textOf func(file string) string) declared {
	all := declared{fields: map[structName][]string{}, texts: map[string][]ast.Decl{}, constants: map[string]bool{}}
	for file := range d.Files {
		if !isGoFile(file) || strings.HasSuffix(file, "_test.go") {
			continue
		}
		if syntax, _ := parser.ParseFile(token.NewFileSet(), file, textOf(file), parser.SkipObjectResolution); syntax != nil {
			for _, decl := range syntax.Decls {
				all.add(filepath.Dir(d.Lines.Rename(file)), decl)
			}
		}
	}
	return all
}

func (all declared) add(dir string, decl ast.Decl) {
	group, _ := decl.(*ast.GenDecl)
	var name string
	for n := range ast.Preorder(decl) {
		switch n := n.(type) {
		case *ast.TypeSpec:
			name = n.Name.Name
		case *ast.ValueSpec:
			name = n.Names[0].Name
		case *ast.StructType:
			all.fields[structName{dir, name}] = append(all.fields[structName{dir, name}], fieldNames(n)...)
		case *ast.BasicLit:
			if text, err := strconv.Unquote(n.Value); err == nil && !slices.Contains(all.texts[text], decl) {
				all.texts[text] = append(all.texts[text], decl)
				all.constants[text] = all.constants[text] || group != nil && group.Tok == token.CONST
			}
		}
	}
}

func fieldNames(t *ast.StructType) (names []string) {
	for _, field := range t.Fields.List {
		if field.Names == nil { // it is embedded
			name := strings.TrimPrefix(types.ExprString(field.Type), "*")
			names = append(names, name[strings.LastIndex(name, ".")+1:])
		}
		for _, id := range field.Names {
			names = append(names, id.Name)
		}
	}
	return names
}

// introduces reports whether r is about a state that the base lacks, or a field that has only got another name.
func (d *diffReader) introduces(r removal) bool {
	return r.NewState != "" && d.addsState(r.NewState) || slices.ContainsFunc(r.Moves, d.renames)
}

// addsState reports whether the change declares a state, or names it for the first time and not only in the guard that admits it.
func (d *diffReader) addsState(state string) bool {
	return len(d.before().texts[state]) == 0 && (d.after().constants[state] || len(d.after().texts[state]) > 1)
}

// renames reports whether the old field of m has left a struct that has gained the new one, or a field on the path to it.
func (d *diffReader) renames(m protection.Move) bool {
	before, after := d.before().fields, d.after().fields
	isNewField := func(old []string) func(string) bool {
		return func(name string) bool { return slices.Contains(m.To, name) && !slices.Contains(old, name) }
	}
	for name, old := range before {
		for successor, fields := range after {
			isSuccessor := successor == name || after[name] == nil && before[successor] == nil // the type may be renamed too
			if isSuccessor && slices.Contains(old, m.From) && !slices.Contains(fields, m.From) && slices.ContainsFunc(fields, isNewField(old)) {
				return true
			}
		}
	}
	return false
}
