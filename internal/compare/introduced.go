package compare

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/relpath"
	"github.com/deliverylint/deliverylint/internal/compare/protection"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// This file tells what a change introduces from what the base had. A guard that admits a new state is not
// wider, and a key that comes from a renamed field is the same key. Flows have only the states and
// fields that are in use, so the declarations of the changed files are compared.

// declared holds what the changed Go files of one revision declare.
type declared struct {
	// fields lists the fields of each struct.
	fields map[structName][]field
	// filled holds the names of the types that a literal gives values, and blank those of which an empty value is made.
	filled, blank map[string]bool
	// texts holds the string literals, with the declarations that have each.
	texts map[string][]ast.Decl
	// constants holds those that are the value of a constant.
	constants map[string]bool
}

// A field is a field of a struct, with the unqualified name of its type and the name that its tag gives it in JSON.
type field struct{ name, typeName, jsonName string }

func hasField(fields []field, name string) bool {
	return slices.ContainsFunc(fields, func(f field) bool { return f.name == name })
}

// A structName identifies a type by the present directory of its file, and the function that declares it, if any.
// A struct without a name has that of its variable.
type structName struct{ dir, function, name string }

// readDeclared returns the declarations of the changed files, given their texts in one revision.
func (d *diffReader) readDeclared(textOf func(file string) string) declared {
	all := declared{
		fields: map[structName][]field{}, filled: map[string]bool{}, blank: map[string]bool{},
		texts: map[string][]ast.Decl{}, constants: map[string]bool{},
	}
	for file := range d.Files {
		if !relpath.IsGoFile(file) || strings.HasSuffix(file, "_test.go") {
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
			if n.Type != nil && n.Values == nil {
				all.blank[typeName(n.Type)] = true
			}
		case *ast.CompositeLit:
			if n.Type != nil && len(n.Elts) > 0 {
				all.filled[typeName(n.Type)] = true
			} else if n.Type != nil {
				all.blank[typeName(n.Type)] = true
			}
		case *ast.StructType:
			all.fields[name] = append(all.fields[name], fieldsOf(n)...)
		case *ast.BasicLit:
			if text, err := strconv.Unquote(n.Value); err == nil && !slices.Contains(all.texts[text], decl) {
				all.texts[text] = append(all.texts[text], decl)
				all.constants[text] = all.constants[text] || group != nil && group.Tok == token.CONST
			}
		}
	}
}

func fieldsOf(t *ast.StructType) (fields []field) {
	for _, f := range t.Fields.List {
		var jsonName string
		if f.Tag != nil {
			tag, _ := strconv.Unquote(f.Tag.Value)
			jsonName, _, _ = strings.Cut(reflect.StructTag(tag).Get("json"), ",")
		}
		if f.Names == nil { // it is embedded
			fields = append(fields, field{typeName(f.Type), typeName(f.Type), jsonName})
		}
		for _, id := range f.Names {
			fields = append(fields, field{id.Name, typeName(f.Type), jsonName})
		}
	}
	return fields
}

func typeName(t ast.Expr) string {
	name := strings.TrimPrefix(types.ExprString(t), "*")
	return name[strings.LastIndex(name, ".")+1:]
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

// renames reports whether the old field of m has left a struct that has gained the new one, directly or in a
// field on the path to it, or whether the new field has taken over its name in JSON.
func (d *diffReader) renames(m protection.Move) bool {
	before, after, to := d.before().fields, d.after().fields, m.To[len(m.To)-1]
	gains := func(typeName string) bool {
		for name, fields := range after {
			if name.name == typeName && hasField(fields, to) && !hasField(before[name], to) {
				return true
			}
		}
		return false
	}
	for name, old := range before {
		i := slices.IndexFunc(old, func(f field) bool { return f.name == m.From })
		if i < 0 {
			continue
		}
		isNew := func(f field) bool {
			return slices.Contains(m.To, f.name) && (!hasField(old, f.name) || gains(f.typeName))
		}
		takesTag := func(f field) bool {
			return f.name == to && f.jsonName == old[i].jsonName && f.jsonName != "" && f.jsonName != "-"
		}
		for successor, fields := range after {
			isSuccessor := successor == name || after[name] == nil && before[successor] == nil // the type may be renamed too
			if isSuccessor && (!hasField(fields, m.From) && slices.ContainsFunc(fields, isNew) || slices.ContainsFunc(fields, takesTag)) {
				return true
			}
		}
	}
	return false
}

// envelopesOf returns the fields of the new structs that have the new field of m, and that the code of the key may receive.
// via holds its functions.
func (d *diffReader) envelopesOf(m protection.Move, via []protection.Call) (envelopes [][]field) {
	after, to := d.after(), m.To[len(m.To)-1]
	for name, fields := range after.fields {
		declares := func(c protection.Call) bool {
			return filepath.Dir(c.Pos.File) == name.dir && c.Function[strings.LastIndex(c.Function, ".")+1:] == name.function
		}
		isUsed := slices.Contains(m.NewTypes, name.name) || slices.ContainsFunc(via, declares)
		mayBeDecoded := after.blank[name.name] || !after.filled[name.name]
		mayCarryID := heuristic.UniqueMessageField.Matches(to) // as in a context, through which values are not traced
		if isUsed && (mayBeDecoded || mayCarryID) && d.before().fields[name] == nil && hasField(fields, to) {
			envelopes = append(envelopes, fields)
		}
	}
	return envelopes
}

// addsEnvelope reports whether the new field of m belongs to an envelope in which it takes the place of the old one.
func (d *diffReader) addsEnvelope(m protection.Move, via []protection.Call) bool {
	return slices.ContainsFunc(d.envelopesOf(m, via), func(fields []field) bool { return !d.keepsOldField(m, fields) })
}

// passesOver reports whether r is about a field that the new type of the message still offers, so that it has no other name there.
func (d *diffReader) passesOver(r removal) bool {
	return slices.ContainsFunc(r.Moves, func(m protection.Move) bool {
		return slices.ContainsFunc(d.envelopesOf(m, r.Related), func(fields []field) bool { return d.keepsOldField(m, fields) })
	})
}

// keepsOldField reports whether an envelope with the given fields still offers the old field of m.
// An ID of its own supersedes a field of its payload.
func (d *diffReader) keepsOldField(m protection.Move, envelope []field) bool {
	if hasField(envelope, m.From) {
		return true
	}
	if to := m.To[len(m.To)-1]; heuristic.PrimaryKeyColumn.Matches(to) || heuristic.UniqueMessageField.Matches(to) || heuristic.IdempotencyKeyName.Matches(to) {
		return false
	}
	for name, payload := range d.after().fields {
		if hasField(payload, m.From) && slices.ContainsFunc(envelope, func(f field) bool { return f.typeName == name.name }) {
			return true
		}
	}
	return false
}
