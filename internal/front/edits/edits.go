// Package edits recognizes the edits of a Go file that leave its code as it was.
//
// Two versions of a file have the same code if they have the same tokens in the same
// columns. Blank lines and prose comments may differ, which only moves lines. The new
// version may also add functions and imports; whether those matter is for the caller to
// decide, with [File.Excerpt] and [SelfContained].
package edits

import (
	"cmp"
	"go/ast"
	"go/parser"
	"go/scanner"
	"go/token"
	"regexp"
	"slices"
	"strings"
)

// A File is a file whose old code is unchanged.
type File struct {
	// Funcs and Imports are the declarations that were added.
	Funcs   []*ast.FuncDecl
	Imports []*ast.ImportSpec

	old, new *version
	lines    map[int]int // the new number of each old line that has code
}

// Compare returns the difference between two versions of a file, or nil if the old code has
// changed or a version does not parse. The old text of a new file is nil.
func Compare(oldText, newText []byte) *File {
	after := parse(newText)
	if after == nil {
		return nil
	}
	if oldText == nil {
		oldText = []byte("package " + after.syntax.Name.Name)
	}
	before := parse(oldText)
	if before == nil {
		return nil
	}
	f := &File{old: before, new: after, lines: map[int]int{}}
	if !f.findImports() {
		return nil
	}
	f.findFuncs()
	if !f.align(before.items(nil), after.items(f.Funcs)) {
		return nil
	}
	return f
}

// findImports sets f.Imports, and reports whether all the old ones remain.
func (f *File) findImports() bool {
	f.Imports = slices.Clone(f.new.syntax.Imports)
	for _, old := range f.old.syntax.Imports {
		i := slices.IndexFunc(f.Imports, func(spec *ast.ImportSpec) bool { return f.new.source(spec) == f.old.source(old) })
		if i < 0 {
			return false
		}
		f.Imports = slices.Delete(f.Imports, i, i+1)
	}
	return true
}

// findFuncs sets f.Funcs. A new method is a change of the code, since its type may then
// implement another interface, and so is a function with a directive.
func (f *File) findFuncs() {
	old := declared(f.old.syntax)
	for _, decl := range f.new.syntax.Decls {
		if fn, ok := decl.(*ast.FuncDecl); ok && fn.Recv == nil && !old[fn.Name.Name] && !hasDirective(fn.Doc) {
			f.Funcs = append(f.Funcs, fn)
		}
	}
}

// align sets f.lines, and reports whether the items differ only in their lines.
func (f *File) align(old, new []item) bool {
	if len(old) != len(new) {
		return false
	}
	for i, a := range old {
		b := new[i]
		if a.text != b.text || a.column != b.column {
			return false
		}
		if i > 0 {
			was, is := a.line-old[i-1].endLine, b.line-new[i-1].endLine
			// A directive applies to the code on its own line or the next.
			if keepsDistance := was == 0 || is == 0 || old[i-1].isDirective; keepsDistance && was != is {
				return false
			}
		}
		f.lines[a.line], f.lines[a.endLine] = b.line, b.endLine
	}
	return true
}

// Move returns the new place of a position in the old code. It reports false for a position
// in an import or on a line without code.
func (f *File) Move(pos token.Position) (token.Position, bool) {
	line, ok := f.lines[pos.Line]
	if !ok {
		return pos, false
	}
	if pos.Offset > 0 { // positions from the IR have none
		pos.Offset += f.new.offset(f.new.tokens.LineStart(line)) - f.old.offset(f.old.tokens.LineStart(pos.Line))
	}
	pos.Line = line
	return pos, true
}

// Moves reports whether the old version has code on a line that now has another number.
func (f *File) Moves(line int) bool {
	now, ok := f.lines[line]
	return ok && now != line
}

// HadFuncLit reports whether a function literal began on a line of the old version.
func (f *File) HadFuncLit(line int) bool {
	for n := range ast.Preorder(f.old.syntax) {
		if lit, ok := n.(*ast.FuncLit); ok && f.old.line(lit.Pos()) == line {
			return true
		}
	}
	return false
}

// A version is a parsed file. It ignores //line comments, as the loader does.
type version struct {
	text   []byte
	syntax *ast.File
	tokens *token.File
}

func parse(text []byte) *version {
	fset := token.NewFileSet()
	syntax, err := parser.ParseFile(fset, "", text, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil {
		return nil
	}
	return &version{text, syntax, fset.File(syntax.FileStart)}
}

func (v *version) offset(pos token.Pos) int { return v.tokens.Offset(pos) }

func (v *version) line(pos token.Pos) int { return v.tokens.PositionFor(pos, false).Line }

func (v *version) source(n ast.Node) string {
	return string(v.text[v.offset(n.Pos()):v.offset(n.End())])
}

// An item is a token, or a comment that a tool may read.
type item struct {
	text                  string
	column, line, endLine int
	isDirective           bool
}

// items returns the code of v without its imports and the given functions. The directives
// among those remain, so that adding one is a change.
func (v *version) items(without []*ast.FuncDecl) []item {
	var omitted []ast.Node
	for _, decl := range v.syntax.Decls {
		if d, ok := decl.(*ast.GenDecl); ok && d.Tok == token.IMPORT {
			omitted = append(omitted, d)
		}
	}
	for _, fn := range without {
		omitted = append(omitted, fn)
	}
	directives := v.directives()
	var (
		list []item
		s    scanner.Scanner
	)
	s.Init(token.NewFileSet().AddFile("", v.tokens.Base(), len(v.text)), v.text, nil, scanner.ScanComments)
	for pos, tok, text := s.Scan(); tok != token.EOF; pos, tok, text = s.Scan() {
		isOmitted := slices.ContainsFunc(omitted, func(n ast.Node) bool { return n.Pos() <= pos && pos < n.End() })
		switch {
		case directives[pos]:
		case tok == token.COMMENT, isOmitted, tok == token.SEMICOLON && text == "\n":
			continue
		}
		at := v.tokens.PositionFor(pos, false)
		list = append(list, item{cmp.Or(text, tok.String()), at.Column, at.Line, at.Line + strings.Count(text, "\n"), directives[pos]})
	}
	return list
}

// directive matches the comments that are addressed to the compiler, to a linter or to another tool.
var directive = regexp.MustCompile(`^/[/*](line |export |[a-z0-9]+:)|deliverylint|nolint`)

func hasDirective(group *ast.CommentGroup) bool {
	return group != nil && slices.ContainsFunc(group.List, func(c *ast.Comment) bool { return directive.MatchString(c.Text) })
}

// directives returns the positions of the comments that are not prose. These include the
// rest of a directive's group, which it covers, and the header, which marks generated files.
func (v *version) directives() map[token.Pos]bool {
	found := map[token.Pos]bool{}
	for _, group := range v.syntax.Comments {
		if group.Pos() < v.syntax.Package || hasDirective(group) {
			for _, c := range group.List {
				found[c.Pos()] = true
			}
		}
	}
	return found
}
