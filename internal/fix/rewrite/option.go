package rewrite

import (
	"bytes"
	"errors"
	"go/ast"
	"go/format"
	"go/token"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// A Placement says where a new field goes in a literal. Fixes with different placements
// do not overlap.
type Placement uint8

// The placements.
const (
	First Placement = iota
	Last
)

// SetOption returns the edits that give f.Option its value at the position of f. It fails
// if the code there is not a literal, element, assignment or option call.
func SetOption(p *edit.Package, f *finding.Finding, where Placement) (*edit.Edits, error) {
	site := p.At(f.Pos)
	if site == nil || f.Option == nil {
		return nil, errNoOption
	}
	edits, value := site.Edits(), f.Option.Value
	if strings.Contains(value, "pkg.") {
		value = strings.ReplaceAll(value, "pkg.", edits.Import(f.Option.Package)+".")
	}
	var old ast.Node
	switch n := site.Around[0].(type) {
	case *ast.CompositeLit:
		old = n
	case *ast.KeyValueExpr:
		old = n.Value
	case *ast.AssignStmt:
		if len(n.Lhs) == 1 {
			old = n.Rhs[0]
		}
	case *ast.CallExpr:
		if len(n.Args) > 0 {
			old = n.Args[len(n.Args)-1]
		}
	}
	switch literal, _ := old.(*ast.CompositeLit); {
	case old == nil, f.Option.Default && literal == nil:
		return nil, errNoOption
	case !f.Option.Default:
		replaceAligned(site.File, edits, old.Pos(), old.End(), value)
	default:
		addField(site.File, edits, literal, f.Option.Name+": "+value, where)
	}
	return edits, nil
}

var errNoOption = errors.New("the producer is not configured by a literal or a single assignment")

// addField adds a field to a literal. On a line of its own, it is set off by a blank line,
// so that the other fields keep their alignment and other fixes can change them.
func addField(f *edit.File, edits *edit.Edits, literal *ast.CompositeLit, field string, where Placement) {
	insert := func(pos token.Pos, text string) { replaceAligned(f, edits, pos, pos, text) }
	indent, fields := f.Line(literal.Rbrace), literal.Elts
	switch multiline := strings.TrimSpace(indent) == ""; {
	case multiline && where == First && len(fields) > 0 && strings.TrimSpace(f.Line(fields[0].Pos())) == "":
		rest := bytes.IndexByte(f.Text[f.Offset(literal.Lbrace):], '\n')
		insert(f.Advance(literal.Lbrace, rest), "\n"+indent+"\t"+field+",\n")
	case multiline:
		insert(f.Advance(literal.Rbrace, -len(indent)), "\n"+indent+"\t"+field+",\n")
	case len(fields) == 0:
		insert(literal.Rbrace, field)
	case where == First:
		insert(fields[0].Pos(), field+", ")
	default:
		insert(fields[len(fields)-1].End(), ", "+field)
	}
}

// replaceAligned replaces a range and, if the file is formatted, realigns the fields and
// comments around it.
func replaceAligned(f *edit.File, edits *edit.Edits, from, to token.Pos, text string) {
	changed, err := format.Source(slices.Concat(f.Text[:f.Offset(from)], []byte(text), f.Text[f.Offset(to):]))
	if err != nil || !f.IsFormatted() {
		edits.Between(from, to, text)
		return
	}
	start, suffix := 0, 0
	for start < min(f.Offset(from), len(changed)) && changed[start] == f.Text[start] {
		start++
	}
	for suffix < min(len(f.Text)-f.Offset(to), len(changed)-start) && changed[len(changed)-1-suffix] == f.Text[len(f.Text)-1-suffix] {
		suffix++
	}
	edits.Between(f.Advance(from, start-f.Offset(from)), f.Advance(to, len(f.Text)-suffix-f.Offset(to)), string(changed[start:len(changed)-suffix]))
}
