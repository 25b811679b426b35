package fix

import (
	"bytes"
	"go/ast"
	"go/format"
	"go/token"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/finding"
)

// SetOption returns the edits that give f.Option its value at the position of f, or nil
// if the code there is not a literal, element, assignment or option call.
func (p *Package) SetOption(f *finding.Finding) *Edits {
	site := p.At(f.Pos)
	if site == nil || f.Option == nil {
		return nil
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
		return nil
	case !f.Option.Default:
		site.replaceAligned(edits, old.Pos(), old.End(), value)
	case strings.TrimSpace(site.Line(literal.Rbrace)) == "":
		// After a blank line the other fields keep their alignment, so other fixes can change them.
		indent := site.Line(literal.Rbrace)
		start := site.Advance(literal.Rbrace, -len(indent))
		edits.Between(start, start, "\n"+indent+"\t"+f.Option.Name+": "+value+",\n")
	case len(literal.Elts) > 0:
		end := literal.Elts[len(literal.Elts)-1].End()
		site.replaceAligned(edits, end, end, ", "+f.Option.Name+": "+value)
	default:
		site.replaceAligned(edits, literal.Rbrace, literal.Rbrace, f.Option.Name+": "+value)
	}
	return edits
}

// replaceAligned replaces a range and, if the file is formatted, realigns the fields and
// comments around it.
func (f *File) replaceAligned(edits *Edits, from, to token.Pos, text string) {
	changed, err := format.Source(slices.Concat(f.Text[:f.offset(from)], []byte(text), f.Text[f.offset(to):]))
	if formatted, _ := format.Source(f.Text); err != nil || !bytes.Equal(formatted, f.Text) {
		edits.Between(from, to, text)
		return
	}
	start, suffix := 0, 0
	for start < min(f.offset(from), len(changed)) && changed[start] == f.Text[start] {
		start++
	}
	for suffix < min(len(f.Text)-f.offset(to), len(changed)-start) && changed[len(changed)-1-suffix] == f.Text[len(f.Text)-1-suffix] {
		suffix++
	}
	edits.Between(f.Advance(from, start-f.offset(from)), f.Advance(to, len(f.Text)-suffix-f.offset(to)), string(changed[start:len(changed)-suffix]))
}
