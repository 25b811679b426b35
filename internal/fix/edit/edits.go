package edit

import (
	"bytes"
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// Edits collects the edits of one fix. If one of them is impossible, no fix is offered.
type Edits struct {
	file *File
	list []finding.Edit
	// imports holds the alias, or "", of each path that the file has to import.
	imports map[string]string
	invalid bool
}

// Edits begins a fix of the file.
func (f *File) Edits() *Edits { return &Edits{file: f, imports: map[string]string{}} }

// trimBlankLines merges adjacent deletions, and extends them so that they leave no blank line
// after another or before a closing brace.
func (f *File) trimBlankLines(edits []finding.Edit) []finding.Edit {
	list := slices.Clone(edits)
	SortEdits(list)
	var out []finding.Edit
	for _, e := range list {
		if n := len(out); n > 0 && out[n-1].End == e.Start && out[n-1].NewText == "" && e.NewText == "" {
			out[n-1].End = e.End
			continue
		}
		out = append(out, e)
	}
	for i, e := range out {
		above, below := f.Text[:e.Start], f.Text[e.End:]
		if e.NewText != "" || !bytes.HasSuffix(above, []byte("\n\n")) {
			continue
		}
		if bytes.HasPrefix(below, []byte("\n")) && (i+1 == len(out) || out[i+1].Start > e.End) {
			out[i].End++
		} else if bytes.HasPrefix(bytes.TrimLeft(below, "\t"), []byte("}")) && (i == 0 || out[i-1].End < e.Start) {
			out[i].Start--
		}
	}
	return out
}

func (e *Edits) add(start, end int, text string) {
	e.list = append(e.list, finding.Edit{File: e.file.Name, Start: start, End: end, NewText: text})
}

// Replace replaces a node by text.
func (e *Edits) Replace(n ast.Node, text string) { e.Between(n.Pos(), n.End(), text) }

// A Span is a source range that implements [ast.Node].
type Span struct{ From, To token.Pos }

// Pos returns the start of the range.
func (s Span) Pos() token.Pos { return s.From }

// End returns the end of the range.
func (s Span) End() token.Pos { return s.To }

// Before inserts text before a node.
func (e *Edits) Before(n ast.Node, text string) { e.Between(n.Pos(), n.Pos(), text) }

// Behind inserts text after a node.
func (e *Edits) Behind(n ast.Node, text string) { e.Between(n.End(), n.End(), text) }

// Surround inserts text before and after a node, and merges the edits within it into one that
// replaces the node.
func (e *Edits) Surround(n ast.Node, before, after string) {
	start, end := e.file.Offset(n.Pos()), e.file.Offset(n.End())
	var inside, outside []finding.Edit
	for _, edit := range e.list {
		if edit.Start < start || edit.End > end {
			outside = append(outside, edit)
			continue
		}
		edit.Start, edit.End = edit.Start-start, edit.End-start
		if !slices.Contains(inside, edit) {
			inside = append(inside, edit)
		}
	}
	SortEdits(inside)
	text, ok := Apply(e.file.Text[start:end], inside)
	e.list, e.invalid = outside, e.invalid || !ok
	e.add(start, end, before+string(text)+after)
}

// Insert inserts text at a position where other fixes may insert too. The texts are sorted by
// order, which must not be zero, and equal ones are inserted once.
func (e *Edits) Insert(at token.Pos, order int, text string) {
	e.Between(at, at, text)
	e.list[len(e.list)-1].Order = order
}

// Rewritten returns the source of a node with the given edits applied.
func (f *File) Rewritten(n ast.Node, edit func(*Edits)) string {
	e := f.Edits()
	edit(e)
	if e.Surround(n, "", ""); e.invalid || len(e.list) > 1 {
		return ""
	}
	return e.list[0].NewText
}

// Above inserts lines above a statement and its comment. All lines but the first must be
// indented already.
func (e *Edits) Above(s ast.Stmt, lines string) {
	at, _, ok := e.lines(s)
	if !ok || lines == "" {
		e.invalid = true
		return
	}
	e.add(at, at, e.file.Line(s.Pos())+lines+"\n")
}

// Remove deletes the lines of a statement and returns its comments: the one above it, and the
// trailing one with a leading space.
func (e *Edits) Remove(s ast.Stmt) (above, beside string) {
	start, end, ok := e.lines(s)
	if !ok {
		e.invalid = true
		return "", ""
	}
	e.add(start, end, "")
	at := e.file.Offset(s.Pos())
	above = strings.TrimPrefix(string(e.file.Text[start:at]), e.file.Line(s.Pos()))
	return above, strings.TrimRight(string(e.file.Text[e.file.Offset(s.End()):end]), "\r\n")
}

// InsertBefore inserts text on new lines above a statement and its comment, at the same
// indentation.
func (e *Edits) InsertBefore(s ast.Stmt, text string) {
	space := e.file.Line(s.Pos())
	e.Above(s, strings.TrimPrefix(indent(text, space), space))
}

// InsertAbove is like [Edits.InsertBefore], but other fixes may insert there too.
func (e *Edits) InsertAbove(s ast.Stmt, text string) {
	if e.InsertBefore(s, text); !e.invalid {
		e.list[len(e.list)-1].Order = 1
	}
}

// InsertAfter inserts text on new lines below a statement and its trailing comment, at the
// same indentation.
func (e *Edits) InsertAfter(s ast.Stmt, text string) {
	end := e.file.Offset(s.End())
	rest, ok := e.beside(end)
	if !ok || strings.TrimSpace(e.file.Line(s.Pos())) != "" {
		e.invalid = true
		return
	}
	e.add(end+rest, end+rest, "\n"+indent(text, e.file.Line(s.Pos())))
}

// InsertBelow is like [Edits.InsertAfter], but other fixes may insert there too.
func (e *Edits) InsertBelow(s ast.Stmt, text string) {
	if e.InsertAfter(s, text); !e.invalid {
		e.list[len(e.list)-1].Order = 1
	}
}

// beside returns the number of bytes from an offset to the end of the line, and reports
// whether they hold at most a comment.
func (e *Edits) beside(at int) (int, bool) {
	rest, _, found := bytes.Cut(e.file.Text[at:], []byte("\n"))
	text := strings.TrimSpace(string(rest))
	return len(rest), found && (text == "" || strings.HasPrefix(text, "//"))
}

// lines returns the offsets of the lines of a node, with the comment above it and the
// final newline. It reports false if other code shares those lines.
func (e *Edits) lines(s ast.Node) (start, end int, ok bool) {
	space := e.file.Line(s.Pos())
	start = e.file.Offset(s.Pos()) - len(space)
	end = e.file.Offset(s.End())
	rest, ok := e.beside(end)
	if !ok || strings.TrimSpace(space) != "" {
		return 0, 0, false
	}
	for start > 0 {
		above := e.file.Text[:start-1]
		line := above[bytes.LastIndexByte(above, '\n')+1:]
		if text := bytes.TrimSpace(line); bytes.HasSuffix(text, []byte("*/")) {
			return 0, 0, false
		} else if !bytes.HasPrefix(text, []byte("//")) {
			break
		}
		start -= len(line) + 1
	}
	return start, end + rest + 1, true
}

// indent prefixes each non-empty line with space.
func indent(text, space string) string {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		if line != "" {
			lines[i] = space + line
		}
	}
	return strings.Join(lines, "\n")
}

// Apart returns a blank line if one separates the two statements, and otherwise "".
func (f *File) Apart(a, b ast.Stmt) string {
	if strings.Count(string(f.Text[f.Offset(a.End()):f.Offset(b.Pos())]), "\n") > 1 {
		return "\n"
	}
	return ""
}

// Indented returns text with each line but the first indented like the line of n.
func (f *File) Indented(n ast.Node, text string) string {
	return strings.ReplaceAll(text, "\n", "\n"+f.Indentation(n.Pos()))
}

// Discarded returns a statement that makes the call and discards its results.
func (f *File) Discarded(call *ast.CallExpr) string {
	n := 1
	if results, ok := f.Info.TypeOf(call).(*types.Tuple); ok {
		n = results.Len()
	}
	if n == 0 {
		return f.Source(call)
	}
	return strings.Repeat("_, ", n-1) + "_ = " + f.Source(call)
}

// Unindented returns the source of statements, one after another, without the
// indentation of their block.
func (f *File) Unindented(list ...ast.Stmt) string {
	var lines []string
	for _, stmt := range list {
		lines = append(lines, strings.ReplaceAll(f.Source(stmt), "\n"+f.Line(stmt.Pos()), "\n"))
	}
	return strings.Join(lines, "\n")
}

// Braced returns a block that holds the non-empty statements.
func Braced(stmts ...string) string {
	stmts = slices.DeleteFunc(slices.Clone(stmts), func(s string) bool { return s == "" })
	return "{\n" + indent(strings.Join(stmts, "\n"), "\t") + "\n}"
}

// Between replaces the text between two positions.
func (e *Edits) Between(from, to token.Pos, text string) {
	e.add(e.file.Offset(from), e.file.Offset(to), text)
}

// Spoil marks the edits as impossible, so that no fix is offered.
func (e *Edits) Spoil() { e.invalid = true }
