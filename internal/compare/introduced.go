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

// A structName identifies a type by the present directory of its file, and the function that declares it, if any.
// A struct without a name has that of its variable.
type structName struct{ dir, function, name string }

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
	name := structName{dir: dir}
	for n := range ast.Preorder(decl) {
		switch n := n.(type) {
		case *ast.FuncDecl:
			name.function = n.Name.Name
		case *ast.TypeSpec:
			name.name = n.Name.Name
		case *ast.ValueSpec:
			name.name = n.Names[0].Name
		case *ast.StructType:
			all.fields[name] = append(all.fields[name], fieldNames(n)...)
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
	isHarmless := func(m protection.Move) bool { return d.renames(m) || d.addsEnvelope(m, r.Related) }
	return r.NewState != "" && d.addsState(r.NewState) || slices.ContainsFunc(r.Moves, isHarmless)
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

// addsEnvelope reports whether the new field of m belongs to a new struct that the code of the key uses. via holds its functions.
func (d *diffReader) addsEnvelope(m protection.Move, via []protection.Call) bool {
	for name, fields := range d.after().fields {
		declares := func(c protection.Call) bool {
			return filepath.Dir(c.Pos.File) == name.dir && c.Function[strings.LastIndex(c.Function, ".")+1:] == name.function
		}
		isUsed := slices.Contains(m.NewTypes, name.name) || slices.ContainsFunc(via, declares)
		if isUsed && d.before().fields[name] == nil && slices.Contains(fields, m.To[len(m.To)-1]) {
			return true
		}
	}
	return false
}
