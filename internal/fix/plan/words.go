package plan

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file puts operations, places and values into words.

// distinct returns list without repetitions and empty strings.
func distinct(list []string) (out []string) {
	for _, s := range list {
		if s != "" && !slices.Contains(out, s) {
			out = append(out, s)
		}
	}
	return out
}

// place returns a position. One in another package has its folder, since layers often have files of one name.
func (p *planner) place(pos token.Position) string {
	dir, name := filepath.Split(pos.Filename)
	if filepath.Dir(pos.Filename) != filepath.Dir(p.f.Pos.Filename) {
		name = filepath.Base(dir) + "/" + name
	}
	return fmt.Sprintf("%s:%d", name, pos.Line)
}

// placeList returns a heading and all places, in lines that fit a comment in a step's code.
func (p *planner) placeList(heading string, places []token.Position) string {
	lines := []string{heading}
	for _, place := range distinct(slicex.Map(places, p.place)) {
		if len("// "+lines[len(lines)-1]+" "+place+",") > codeWidth {
			lines = append(lines, " ")
		}
		lines[len(lines)-1] += " " + place + ","
	}
	return strings.TrimSuffix(strings.Join(lines, "\n"), ",")
}

// comment turns lines of text into a Go comment.
func comment(text string) string { return "// " + strings.ReplaceAll(text, "\n", "\n// ") }

// cite names a call and its place.
func (p *planner) cite(f facts.Frame) string { return f.Callee + " (" + p.place(f.Pos) + ")" }

// citeAll names the calls that stand for ops, without saying what they do.
func (p *planner) citeAll(ops ...*facts.Operation) string {
	return enumerate(slicex.Map(ops, func(op *facts.Operation) string { return p.cite(op.At) }))
}

// enumerate joins the first few distinct items as in a sentence, and counts the rest.
func enumerate(items []string) string {
	const maxNamed = 2
	if items = distinct(items); len(items) > maxNamed+1 {
		items = append(items[:maxNamed], fmt.Sprintf("%d more", len(items)-maxNamed))
	}
	if last := len(items) - 1; last > 0 {
		return strings.Join(items[:last], ", ") + " and " + items[last]
	}
	return strings.Join(items, "")
}

func sentence(clause string) string {
	first := min(1, len(clause))
	return strings.ToUpper(clause[:first]) + clause[first:] + when(clause != "", ".")
}

// when returns text if a condition holds, and otherwise "".
func when(holds bool, text string) string {
	if holds {
		return text
	}
	return ""
}

// literals spells constants as in SQL.
func literals(values []string) string {
	return strings.Join(slicex.Map(distinct(values), func(v string) string {
		if _, err := strconv.Atoi(v); err == nil || v == "true" || v == "false" {
			return v
		}
		return "'" + strings.ReplaceAll(v, "'", "''") + "'"
	}), ", ")
}

// quote returns the source of a call, or else its name.
func quote(f facts.Frame) string {
	if s := f.Site(); s != nil && !edit.Contains(s.Call, func(*ast.FuncLit) bool { return true }) {
		return rewritten(s, func(*edit.Edits) {})
	}
	if strings.Contains(f.Callee, " ") { // a description, such as "a closure"
		return "<the call of " + f.Callee + ">"
	}
	return f.Callee + "(...)"
}

// rewritten returns the call of s with edits, as if its first line were not indented.
// If each argument has a line to itself, they are joined and lose their comments, which keeps the plan short.
func rewritten(s *edit.Site, edits func(*edit.Edits)) string {
	text := s.Rewritten(s.Call, edits)
	expr, err := parser.ParseExpr(text) // it fails if an edit has added a blank
	if call, ok := expr.(*ast.CallExpr); err == nil && ok && !call.Ellipsis.IsValid() {
		source := func(x ast.Expr) string { return text[x.Pos()-1 : x.End()-1] }
		if line := source(call.Fun) + "(" + strings.Join(slicex.Map(call.Args, source), ", ") + ")"; !strings.Contains(line, "\n") {
			return line
		}
	}
	return strings.ReplaceAll(text, "\n"+s.Indentation(s.Call.Pos()), "\n")
}

// unindent removes the indentation that the lines after the first share.
func unindent(text string) string {
	lines, shared := strings.Split(strings.TrimSpace(text), "\n"), len(text)
	for _, line := range lines[1:] {
		if rest := strings.TrimLeft(line, " \t"); rest != "" {
			shared = min(shared, len(line)-len(rest))
		}
	}
	for i, line := range lines[1:] {
		lines[i+1] = line[min(shared, len(line)):]
	}
	return strings.Join(lines, "\n")
}

// breakPoints match where a line of SQL or Go may be broken, which is after their group: before a
// clause or a method of a chain, or failing that after a comma.
var breakPoints = []*regexp.Regexp{
	regexp.MustCompile(`(?i)( )(?:WHERE|RETURNING|ON CONFLICT|DO UPDATE|PRIMARY KEY|AND) |\)(\.)[A-Z]`),
	regexp.MustCompile(`,( )`),
}

// closedText matches a string or a blank, and openText the start of one.
var (
	closedText = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|<[a-zA-Z][^<>]*>|'[^']*'`)
	openText   = regexp.MustCompile(`["']|<[a-zA-Z]`)
)

// codeWidth is the width of the report, without the indentation of a step's code.
const codeWidth = 108

// fitCode breaks the lines of code that would not fit the report, where that keeps their meaning.
func fitCode(code string) string {
	var lines []string
	for line := range strings.SplitSeq(code, "\n") {
		indent := line[:len(line)-len(strings.TrimLeft(line, "\t"))] + "\t"
		for len(line) > codeWidth && !strings.Contains(line, "//") && !strings.Contains(line, "--") {
			at := lastBreak(line[:codeWidth])
			if strings.TrimSpace(line[:at]) == "" {
				break
			}
			lines, line = append(lines, strings.TrimRight(line[:at], " ")), indent+line[at:]
		}
		lines = append(lines, line)
	}
	return strings.Join(lines, "\n")
}

// lastBreak returns the offset of the best place to break a line outside its strings and blanks, or 0.
func lastBreak(line string) (at int) {
	for _, point := range breakPoints {
		for _, m := range point.FindAllStringSubmatchIndex(line, -1) {
			if !openText.MatchString(closedText.ReplaceAllString(line[:m[0]], "")) {
				at = slices.Max(m[2:])
			}
		}
		if at > 0 {
			break
		}
	}
	return at
}

// signature returns the name and the parameters of a function of the module.
func signature(fn *types.Func) string {
	return finding.ShortSymbol(fn.FullName()) + strings.TrimPrefix(types.TypeString(fn.Signature(),
		(*types.Package).Name), "func")
}

// knownStates returns a sentence that helps to fill in a list of states, after a space.
func knownStates(states []string) string {
	return when(len(states) > 0, " Known states: "+literals(states)+".")
}

// either returns text if a condition holds, and otherwise the alternative.
func either(holds bool, text, alternative string) string {
	if holds {
		return text
	}
	return alternative
}
