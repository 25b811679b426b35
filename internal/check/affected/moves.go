package affected

import (
	"fmt"
	"go/token"
	"path"
	"reflect"
	"regexp"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// Moves maps the lines of an earlier revision to the present ones.
type Moves struct {
	// byFile holds the unedited functions of each file in which some function has moved or changed.
	byFile map[string][]move
	// names maps the base name of each such file to the file, or to "" if another has that name too.
	names map[string]string
}

// A move shifts the lines of a function.
type move struct {
	from span
	by   int
}

func newMoves(earlier, now *Outline) *Moves {
	m := &Moves{byFile: map[string][]move{}, names: map[string]string{}}
	for symbol, was := range earlier.Funcs {
		if is := now.Funcs[symbol]; (is.Digest != was.Digest || is.Lines != was.Lines) && was.Lines.File != "" {
			m.byFile[was.Lines.File], m.names[path.Base(was.Lines.File)] = nil, was.Lines.File
		}
	}
	for symbol, was := range earlier.Funcs {
		if name := path.Base(was.Lines.File); m.names[name] != "" && m.names[name] != was.Lines.File {
			m.names[name] = ""
		}
		if list, hasChanged := m.byFile[was.Lines.File]; hasChanged && now.Funcs[symbol].Digest == was.Digest {
			m.byFile[was.Lines.File] = append(list, move{was.Lines, now.Funcs[symbol].Lines.First - was.Lines.First})
		}
	}
	return m
}

// line returns the present number of a line, or false if it is in edited code.
func (m *Moves) line(file string, line int) (int, bool) {
	list, hasChanged := m.byFile[file]
	if !hasChanged || line == 0 {
		return line, true
	}
	for _, move := range list {
		if move.from.contains(file, line) {
			return line + move.by, true
		}
	}
	return 0, false
}

// Renumber moves the positions in x, including those that its texts cite as "file.go:12", or as "line 12" of
// the file home. It reports whether all are outside edited code. If not, x is left in an unspecified state.
func Renumber[T any](m *Moves, x *T, home string) bool {
	if len(m.byFile) == 0 {
		return true
	}
	r := &renumbering{Moves: m, home: home, cited: map[citation]int{}}
	r.visit(reflect.ValueOf(x))
	for _, text := range r.texts {
		text.SetString(citationPattern.ReplaceAllStringFunc(text.String(), r.cite))
	}
	return !r.isLost
}

type renumbering struct {
	*Moves
	home string
	// cited maps the lines of the positions seen so far. They tell which file a text means.
	cited  map[citation]int
	texts  []reflect.Value
	isLost bool
}

// A citation has the base name of a file, or "" for the home file.
type citation struct {
	name string
	line int
}

var citationPattern = regexp.MustCompile(`(?:\bline |([^\s(]+\.go):)(\d+)`)

func (r *renumbering) visit(v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer:
		if !v.IsNil() {
			r.visit(v.Elem())
		}
	case reflect.Slice:
		for i := range v.Len() {
			r.visit(v.Index(i))
		}
	case reflect.String:
		if mayCite(v.String()) {
			r.texts = append(r.texts, v)
		}
	case reflect.Struct:
		switch x := v.Addr().Interface().(type) {
		case *token.Position:
			r.move(x.Filename, &x.Line)
		case *ir.Position:
			r.move(x.File, &x.Line)
			r.move(x.File, &x.EndLine)
		default:
			for i := range v.NumField() {
				if v.Field(i).CanSet() {
					r.visit(v.Field(i))
				}
			}
		}
	}
}

func (r *renumbering) move(file string, line *int) {
	now, ok := r.line(file, *line)
	r.isLost = r.isLost || !ok
	r.cited[citation{path.Base(file), *line}] = now
	if file == r.home {
		r.cited[citation{"", *line}] = now
	}
	*line = now
}

// cite returns the present form of a match of citationPattern.
func (r *renumbering) cite(text string) string {
	match := citationPattern.FindStringSubmatch(text)
	line, _ := strconv.Atoi(match[2]) // a number that is too large is no line
	now, ok := r.cited[citation{match[1], line}]
	file, hasChanged := r.names[match[1]]
	if match[1] == "" {
		_, hasChanged = r.byFile[r.home]
	}
	switch {
	case ok:
	case !hasChanged:
		return text
	case file != "":
		now, ok = r.line(file, line)
	}
	r.isLost = r.isLost || !ok
	return fmt.Sprint(text[:len(text)-len(match[2])], now)
}

// mayCite is a quick test for citationPattern.
func mayCite(text string) bool {
	return strings.Contains(text, "line ") || strings.Contains(text, ".go:")
}
