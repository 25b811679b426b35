package load

import (
	"cmp"
	"go/ast"
	"go/token"
	"slices"
)

// An excerpt is the source text of the declarations that are kept of one file.
type excerpt struct {
	Source int // an index in node.sources
	Text   []byte
}

// keptText returns source text for the syntax that is left of f. Each declaration is copied to its
// own line and column, so that a message names the same place whether or not the text was cached.
func (f *file) keptText() []byte {
	w := &excerptWriter{file: f, line: 1}
	if v := f.syntax.GoVersion; v != "" { // it selects the version of the language
		w.out = append(w.out, "//go:build "+v...)
	}
	w.statement(f.syntax.Package, f.syntax.Name.End())
	for _, decl := range f.syntax.Decls {
		switch decl := decl.(type) {
		case *ast.FuncDecl:
			w.funcDecl(decl)
		case *ast.GenDecl:
			w.genDecl(decl)
		}
	}
	return w.out
}

// An excerptWriter copies ranges of a file, in order.
type excerptWriter struct {
	*file
	out       []byte
	line      int // the number of the last line of out
	lineStart int // its offset
	// lastEnd is the line on which the previous statement of the current list has ended, or 0.
	lastEnd int
}

// emptied is a pair of braces whose contents [trimDecl] has dropped.
type emptied struct{ open, close token.Pos }

func (w *excerptWriter) funcDecl(decl *ast.FuncDecl) {
	if decl.Body == nil {
		w.statement(decl.Pos(), decl.End())
		return
	}
	w.statement(decl.Pos(), decl.End(), emptied{decl.Body.Lbrace, decl.Body.Rbrace})
}

func (w *excerptWriter) genDecl(decl *ast.GenDecl) {
	if !decl.Lparen.IsValid() {
		w.statement(decl.Pos(), decl.End(), emptiedIn(decl.Specs[0])...)
		return
	}
	w.statement(decl.Pos(), decl.Lparen+1)
	w.lastEnd = 0 // a new list starts
	for _, spec := range decl.Specs {
		w.statement(spec.Pos(), spec.End(), emptiedIn(spec)...)
	}
	w.copy(decl.Rparen, decl.Rparen+1)
	w.lastEnd = w.line
}

// emptiedIn returns the function bodies and composite literals in spec that have no contents.
func emptiedIn(spec ast.Spec) (list []emptied) {
	if _, ok := spec.(*ast.ValueSpec); !ok {
		return nil
	}
	for n := range ast.Preorder(spec) {
		if body, ok := n.(*ast.BlockStmt); ok && len(body.List) == 0 {
			list = append(list, emptied{body.Lbrace, body.Rbrace})
		} else if lit, ok := n.(*ast.CompositeLit); ok && len(lit.Elts) == 0 {
			list = append(list, emptied{lit.Lbrace, lit.Rbrace})
		}
	}
	slices.SortFunc(list, func(a, b emptied) int { return cmp.Compare(a.open, b.open) })
	return list
}

// statement copies a declaration or specification, without the contents of the given braces.
func (w *excerptWriter) statement(start, end token.Pos, omitted ...emptied) {
	if w.tokens.Line(start) == w.lastEnd { // otherwise a newline parts the two
		w.out = append(w.out, ';')
	}
	for _, braces := range omitted {
		w.copy(start, braces.open+1)
		start = braces.close
	}
	w.copy(start, end)
	w.lastEnd = w.line
}

// copy writes a range of the source at its line and column.
func (w *excerptWriter) copy(start, end token.Pos) {
	at := w.tokens.Position(start)
	for ; w.line < at.Line; w.line++ {
		w.out = append(w.out, '\n')
		w.lineStart = len(w.out)
	}
	for len(w.out)-w.lineStart < at.Column-1 {
		w.out = append(w.out, ' ')
	}
	for _, c := range w.src[at.Offset:w.tokens.Offset(end)] {
		if w.out = append(w.out, c); c == '\n' {
			w.line, w.lineStart = w.line+1, len(w.out)
		}
	}
}
