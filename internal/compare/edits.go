package compare

import (
	"go/parser"
	"go/token"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/relpath"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/compare/protection"
)

// This file finds the functions whose code a change edits. Comments, spaces and moves are no edits.

// An editedDeclaration is a function, constant or variable whose meaning the change may have altered.
type editedDeclaration struct {
	declaration
	// isOnlyUser reports whether its own text is the same, and it only uses an edited constant or variable.
	isOnlyUser bool
}

// editedCode holds the edited declarations of one revision, by file.
type editedCode map[string][]editedDeclaration

// around returns the declaration that contains pos.
func (e editedCode) around(pos token.Position) (x editedDeclaration, ok bool) {
	if i := slices.IndexFunc(e[pos.Filename], func(x editedDeclaration) bool { return x.lines.Has(pos.Line) }); i >= 0 {
		return e[pos.Filename][i], true
	}
	return x, false
}

func (e editedCode) has(pos token.Position) bool {
	_, ok := e.around(pos)
	return ok
}

func (e editedCode) hasCall(c protection.Call) bool { return e.has(c.Pos.Start()) }

// A spelling identifies a declaration by its directory and its tokens.
type spelling struct{ dir, tokens string }

// A spelled is a declaration of a file.
type spelled struct {
	declaration
	spelling
	file string
}

// editsOf returns the declarations of some changed files that only the base has, and those that only the work tree has.
// The latter include the functions of allFiles that use such a constant or variable of their package.
func (d *diffReader) editsOf(changed, allFiles []string) (old, now editedCode) {
	var before, after, deleted []spelled
	for _, file := range changed {
		if relpath.IsGoFile(file) {
			lines := d.read(file)
			before, after = append(before, d.spellOld(file)...), append(after, spell(file, lines, d.decls[file])...)
		}
	}
	for file := range d.Files { // a deleted package is not compared, but its code may have moved
		if relpath.IsGoFile(file) && !slices.Contains(changed, file) && d.read(file) == nil {
			deleted = append(deleted, d.spellOld(file)...)
		}
	}
	inPackage, anywhere := func(x spelled) spelling { return x.spelling }, func(x spelled) spelling { return spelling{tokens: x.tokens} }
	before, after = notIn(before, after, inPackage), notIn(after, before, inPackage)
	before, after = notIn(before, after, anywhere), notIn(after, slices.Concat(before, deleted), anywhere)
	old, now = editedCode{}, editedCode{}
	oldNames, values := map[string][]string{}, map[string][]string{} // of constants and variables, by directory
	for _, x := range before {
		old[x.file], oldNames[x.dir] = append(old[x.file], editedDeclaration{declaration: x.declaration}), append(oldNames[x.dir], x.name)
	}
	for _, x := range after {
		now[x.file] = append(now[x.file], editedDeclaration{declaration: x.declaration})
		if x.isNamedValue() && slices.Contains(oldNames[x.dir], x.name) { // unchanged code cannot use a new one
			values[x.dir] = append(values[x.dir], x.name)
		}
	}
	for _, files := range slicex.Group(allFiles, filepath.Dir) {
		d.addUsers(now, files, values[filepath.Dir(files[0])])
	}
	return old, now
}

// addUsers adds to code the declarations in the files of a package that use one of the names, directly or
// through a constant or variable. It takes a local variable or a field with such a name for a use.
func (d *diffReader) addUsers(code editedCode, files, names []string) {
	for i := 0; i < len(names); i++ { // names grows
		for _, file := range files {
			d.read(file)
			for _, user := range d.decls[file] {
				if !user.uses[names[i]] {
					continue
				}
				if !code.has(token.Position{Filename: file, Line: user.lines.From}) {
					code[file] = append(code[file], editedDeclaration{user, true})
				}
				if user.isNamedValue() {
					names = slicex.AppendNew(names, user.name)
				}
			}
		}
	}
}

func (x declaration) isNamedValue() bool { return x.name != "" && x.name != "_" }

// spellOld returns the declarations that a changed file has in the base.
func (d *diffReader) spellOld(file string) []spelled {
	fset, text := token.NewFileSet(), string(d.Files[file])
	syntax, err := parser.ParseFile(fset, file, text, parser.SkipObjectResolution)
	if err != nil { // the base may lack the file
		return nil
	}
	return spell(file, strings.Split(text, "\n"), declarationsOf(fset, syntax))
}

func spell(file string, lines []string, decls []declaration) (list []spelled) {
	for _, x := range decls {
		// A line directive may give a declaration lines that the file lacks.
		text := strings.Join(lines[min(x.lines.From-1, len(lines)):min(max(x.lines.From, x.lines.To), len(lines))], "\n")
		list = append(list, spelled{x, spelling{filepath.Dir(file), strings.Join(tokensOf(text), " ")}, file})
	}
	return list
}

// notIn returns the declarations of list whose key others lacks.
func notIn(list, others []spelled, key func(spelled) spelling) []spelled {
	known := map[spelling]bool{}
	for _, x := range others {
		known[key(x)] = true
	}
	return slices.DeleteFunc(slices.Clone(list), func(x spelled) bool { return known[key(x)] })
}
