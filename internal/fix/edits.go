package fix

import (
	"bytes"
	"go/ast"
	"go/token"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/know/finding"
)

// Edits collects the edits of one fix. One that can't be made spoils the fix.
type Edits struct {
	file *File
	list []finding.Edit
	// imports are the paths of packages that the file has to import.
	imports []string
	wrong   bool
}

// Edits begins a fix of the file.
func (f *File) Edits() *Edits { return &Edits{file: f} }

// offer adds the imports and returns the fix, or nil if it is not valid.
func (e *Edits) offer(message string) []finding.Fix {
	if e.wrong {
		return nil
	}
	list := e.file.closed(e.list)
	if len(e.imports) > 0 {
		edits, ok := e.file.importEdits(e.imports)
		if !ok {
			return nil
		}
		list = append(list, edits...)
	}
	return e.file.validated(message, list)
}

// closed takes out with lines the empty one that would be left beside another, or above the
// end of a block.
func (f *File) closed(edits []finding.Edit) []finding.Edit {
	list := slices.Clone(edits)
	sortEdits(list)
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

// Replace puts text in the place of a node.
func (e *Edits) Replace(n ast.Node, text string) {
	e.add(e.file.offset(n.Pos()), e.file.offset(n.End()), text)
}

// Span is a piece of a file, as a node is.
type Span struct{ From, To token.Pos }

// Pos is where it begins.
func (s Span) Pos() token.Pos { return s.From }

// End is where it ends.
func (s Span) End() token.Pos { return s.To }

// Before puts text before a node.
func (e *Edits) Before(n ast.Node, text string) {
	at := e.file.offset(n.Pos())
	e.add(at, at, text)
}

// Behind puts text behind a node.
func (e *Edits) Behind(n ast.Node, text string) {
	at := e.file.offset(n.End())
	e.add(at, at, text)
}

// Rewritten is the text of a node with edits inside it.
func (f *File) Rewritten(n ast.Node, edit func(*Edits)) string {
	e := f.Edits()
	edit(e)
	start, end := f.offset(n.Pos()), f.offset(n.End())
	for i := range e.list {
		e.list[i].Start -= start
		e.list[i].End -= start
	}
	text, ok := apply(f.Text[start:end], e.list)
	if !ok || e.wrong {
		return ""
	}
	return string(text)
}

// Above puts lines above a statement and its comment. They are indented already, but
// for the first.
func (e *Edits) Above(s ast.Stmt, lines string) {
	at, _, ok := e.lines(s)
	if !ok || lines == "" {
		e.wrong = true
		return
	}
	e.add(at, at, e.file.Line(s.Pos())+lines+"\n")
}

// Remove takes a statement's lines out with its comments, which are returned: the one
// above as it stands before the statement, the one beside it with a space before it.
func (e *Edits) Remove(s ast.Stmt) (above, beside string) {
	start, end, ok := e.lines(s)
	if !ok {
		e.wrong = true
		return "", ""
	}
	e.add(start, end, "")
	at := e.file.offset(s.Pos())
	above = strings.TrimPrefix(string(e.file.Text[start:at]), e.file.Line(s.Pos()))
	return above, strings.TrimRight(string(e.file.Text[e.file.offset(s.End()):end]), "\r\n")
}

// Move puts a statement with its lines and comments below another of the same block.
func (e *Edits) Move(s, below ast.Stmt) {
	start, end, ok := e.lines(s)
	if !ok {
		e.wrong = true
		return
	}
	e.add(start, end, "")
	e.insertBelow(below, string(e.file.Text[start:end-1]))
}

// InsertBefore puts a statement on lines of its own above one and its comment. Lines of
// the text are indented as the statement is.
func (e *Edits) InsertBefore(s ast.Stmt, text string) {
	space := e.file.Line(s.Pos())
	e.Above(s, strings.TrimPrefix(indent(text, space), space))
}

// InsertAfter puts a statement below one; what is beside that stays there. Lines
// of the text are indented as that statement is.
func (e *Edits) InsertAfter(s ast.Stmt, text string) {
	e.insertBelow(s, indent(text, e.file.Line(s.Pos())))
}

func (e *Edits) insertBelow(s ast.Stmt, lines string) {
	end := e.file.offset(s.End())
	rest, ok := e.beside(end)
	if !ok || strings.TrimSpace(e.file.Line(s.Pos())) != "" {
		e.wrong = true
		return
	}
	e.add(end+rest, end+rest, "\n"+lines)
}

// beside counts the bytes from an offset to the end of the line; false if there is
// anything but a comment.
func (e *Edits) beside(at int) (int, bool) {
	rest, _, found := strings.Cut(string(e.file.Text[at:]), "\n")
	text := strings.TrimSpace(rest)
	return len(rest), found && (text == "" || strings.HasPrefix(text, "//"))
}

// lines are the bytes of a statement's lines, with the comment right above it and the
// newline; false where other code is on them.
func (e *Edits) lines(s ast.Stmt) (start, end int, ok bool) {
	space := e.file.Line(s.Pos())
	start = e.file.offset(s.Pos()) - len(space)
	end = e.file.offset(s.End())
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

// indent puts space before each line that has anything on it.
func indent(text, space string) string {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		if line != "" {
			lines[i] = space + line
		}
	}
	return strings.Join(lines, "\n")
}

// Apart is an empty line if there is one between two statements, else nothing.
func (f *File) Apart(a, b ast.Stmt) string {
	if strings.Count(string(f.Text[f.offset(a.End()):f.offset(b.Pos())]), "\n") > 1 {
		return "\n"
	}
	return ""
}
