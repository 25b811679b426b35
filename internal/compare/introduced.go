package compare

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/know/migration"
)

// This file tells what a change introduces from what the base had. A guard that admits a new state is not
// wider, and a key that comes from a renamed field is the same key. The analysis sees only the states
// and fields that are in use, so the changed files must show that.

// introduces reports whether r is about a state, field or column that the base lacks.
func (d *diffReader) introduces(r removal) bool {
	return r.NewState != "" && d.addsState(r.NewState) || slices.ContainsFunc(r.NewNames, d.declares)
}

// growth returns the sum of count over the changed files, in both revisions.
func (d *diffReader) growth(count func(file, text string) int) (before, after int) {
	for file, old := range d.Files {
		before += count(file, string(old))
		after += count(file, strings.Join(d.read(file), "\n"))
	}
	return before, after
}

// addsState reports whether the change spells out a state for the first time, and not only in the guard that admits it.
func (d *diffReader) addsState(state string) bool {
	quoted := `["'` + "`]" + regexp.QuoteMeta(state) + `["'` + "`]"
	mention, constant := regexp.MustCompile(quoted), regexp.MustCompile(`(?m)^\s*(const\s+)?\w+(\s+[\w.]+)?\s*=\s*`+quoted)
	before, after := d.growth(func(_, text string) int {
		return len(mention.FindAllString(text, -1)) + len(constant.FindAllString(text, -1)) // a constant is a second mention
	})
	return before == 0 && after > 1
}

// declares reports whether the change declares a further field with the name, or a migration comes to mention it.
func (d *diffReader) declares(name string) bool {
	word := regexp.MustCompile(`(?i)\b` + regexp.QuoteMeta(name) + `\b`)
	before, after := d.growth(func(file, text string) int {
		if migration.IsFileName(filepath.Base(file)) && !isGoFile(file) {
			return len(word.FindAllString(withoutIndexes.ReplaceAllString(text, ""), -1))
		}
		return countDeclarations(file, text, name)
	})
	return after > before
}

// withoutIndexes matches the statements that name a column without adding it.
var withoutIndexes = regexp.MustCompile(`(?is)create\s+(unique\s+)?index[^;]*`)

// countDeclarations counts the fields of structs in a Go file that have the name of a field or column.
func countDeclarations(file, text, name string) (count int) {
	syntax, _ := parser.ParseFile(token.NewFileSet(), file, text, parser.SkipObjectResolution)
	if syntax == nil || !isGoFile(file) {
		return 0
	}
	for n := range ast.Preorder(syntax) {
		if t, ok := n.(*ast.StructType); ok {
			for _, field := range t.Fields.List {
				count += len(slices.DeleteFunc(slices.Clone(field.Names), func(id *ast.Ident) bool { return id.Name != name }))
			}
		}
	}
	return count
}
