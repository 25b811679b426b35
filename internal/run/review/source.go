package review

import (
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/front/load"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// A Source provides excerpts of the user's own code.
type Source struct {
	fset  *token.FileSet
	files map[string]*sourceFile
}

type sourceFile struct {
	syntax *ast.File
	info   *types.Info
	lines  []string // read on first use
}

// NewSource returns the source of the main modules in res.
func NewSource(res *load.Result) *Source {
	s := &Source{res.Fset, map[string]*sourceFile{}}
	for _, p := range res.Packages {
		if p.IsOwn() || p.Target {
			for _, f := range p.Files {
				s.files[res.Fset.Position(f.Package).Filename] = &sourceFile{syntax: f, info: p.Info}
			}
		}
	}
	return s
}

// A mark is code that an excerpt must show.
type mark struct {
	pos, end token.Position
	note     string
	// wide asks for more context, and optional for none: the note is only added to a
	// line that is shown for another mark.
	wide, optional bool
}

// The context of a mark, in lines. More follows than precedes a call, since its error
// is handled there.
const (
	wideAbove, wideBelow = 12, 8
	above, below         = 2, 3
	maxFilledGap         = 4
	maxCallLines         = 8
	maxLineBytes         = 200
)

// excerpts returns an excerpt for each function with marks, in the order of the marks.
// It includes the function's comment and signature. The optional marks must come last.
func (s *Source) excerpts(marks []mark) []Excerpt {
	var out []Excerpt
	for _, group := range slicex.Group(marks, func(m mark) *ast.FuncDecl { return s.declAt(m.pos) }) {
		if decl := s.declAt(group[0].pos); decl != nil && !group[0].optional {
			out = append(out, s.excerpt(decl, group))
		}
	}
	return out
}

func (s *Source) line(pos token.Pos) int { return s.fset.Position(pos).Line }

func (s *Source) declAt(pos token.Position) *ast.FuncDecl {
	if f := s.files[pos.Filename]; f != nil {
		for _, d := range f.syntax.Decls {
			if decl, ok := d.(*ast.FuncDecl); ok && s.line(decl.Pos()) <= pos.Line && pos.Line <= s.line(decl.End()) {
				return decl
			}
		}
	}
	return nil
}

func (s *Source) excerpt(decl *ast.FuncDecl, marks []mark) Excerpt {
	first, last := s.line(decl.Pos()), s.line(decl.End())
	if decl.Doc != nil {
		first = s.line(decl.Doc.Pos())
	}
	notes := map[int][]string{} // has a key for each line to show
	show := func(from, to int) {
		for n := max(from, first); n <= min(to, last); n++ {
			notes[n] = append(notes[n], "")
		}
	}
	show(first, s.line(decl.Pos()))
	for _, m := range marks {
		end := min(max(m.end.Line, m.pos.Line), m.pos.Line+maxCallLines)
		switch {
		case m.wide && m.pos.Line == s.line(decl.Pos()): // the site is a whole handler
			show(first, end+wideAbove+wideBelow)
		case m.wide:
			show(m.pos.Line-wideAbove, end+wideBelow)
		case !m.optional:
			show(m.pos.Line-above, end+below)
		}
		if notes[m.pos.Line] != nil && !slices.Contains(notes[m.pos.Line], m.note) {
			notes[m.pos.Line] = append(notes[m.pos.Line], m.note)
		}
	}
	shown := slices.Sorted(maps.Keys(notes))
	for i := 1; i < len(shown); i++ {
		if shown[i]-shown[i-1] <= maxFilledGap {
			show(shown[i-1], shown[i])
		}
	}
	out := Excerpt{File: marks[0].pos.Filename, Function: decl.Name.Name}
	lines := s.files[out.File].read(out.File)
	for _, n := range slices.Sorted(maps.Keys(notes)) {
		if n > len(lines) {
			break
		}
		text := strings.TrimRight(lines[n-1], " \t\r")
		if len(text) > maxLineBytes {
			text = strings.ToValidUTF8(text[:maxLineBytes], "") + "…"
		}
		note := strings.Join(slices.DeleteFunc(notes[n], func(s string) bool { return s == "" }), "; ")
		out.Lines = append(out.Lines, Line{n, text, note})
	}
	return out
}

// read returns the lines of the file. One that cannot be read is shown without source.
func (f *sourceFile) read(name string) []string {
	if f.lines == nil {
		if data, err := os.ReadFile(name); err == nil {
			f.lines = strings.Split(string(data), "\n")
		}
	}
	return f.lines
}

// constantSQL returns the constant SQL argument of a call at pos, or "".
func (s *Source) constantSQL(pos token.Position) string {
	decl := s.declAt(pos)
	if decl == nil || s.files[pos.Filename].info == nil {
		return ""
	}
	for n := range ast.Preorder(decl) {
		call, ok := n.(*ast.CallExpr)
		if !ok || s.line(call.Pos()) != pos.Line {
			continue
		}
		for _, arg := range call.Args {
			if v := s.files[pos.Filename].info.Types[arg].Value; v != nil && v.Kind() == constant.String {
				if sqltext.ParseText(constant.StringVal(v))[0].Table != "" {
					return constant.StringVal(v)
				}
			}
		}
	}
	return ""
}

// quotedOrComment matches a SQL string, a quoted name, or a comment to the end of its line.
var quotedOrComment = regexp.MustCompile("'[^']*'|\"[^\"]*\"|`[^`]*`|--.*")

// oneLine joins the lines of a SQL text. It drops the line comments, which would
// otherwise appear to cover the rest of the statement.
func oneLine(sql string) string {
	sql = quotedOrComment.ReplaceAllStringFunc(sql, func(text string) string {
		if strings.HasPrefix(text, "--") {
			return ""
		}
		return text
	})
	return strings.Join(strings.Fields(sql), " ")
}
