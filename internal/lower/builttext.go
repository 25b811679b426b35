package lower

import (
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/sqltext"
)

// builtText is the text of a built statement, with what its placeholders are given.
type builtText struct {
	s      *built
	parts  []sqltext.Part
	params []*ir.Lineage
}

// statement puts the text together.
func (s *built) statement() ([]sqltext.Part, []*ir.Lineage) {
	t := &builtText{s: s}
	switch s.verb {
	case "INSERT", "REPLACE":
		t.insert()
	case "UPDATE":
		t.text("UPDATE ")
		t.parts = append(t.parts, s.table...)
		for i, v := range slices.Concat(s.values...) {
			t.text([]string{" SET ", ", "}[min(i, 1)])
			t.name(s.cols[i])
			t.text(" = ")
			t.value(v)
		}
	default:
		t.text(s.verb + " " + strings.Join(s.cols, ", ") + " FROM ")
		t.parts = append(t.parts, s.table...)
	}
	for i, c := range s.where {
		t.text([]string{" WHERE ", " AND "}[min(i, 1)])
		t.clause(c)
	}
	for _, c := range s.end {
		t.text(" ")
		t.clause(c)
	}
	if s.open {
		t.text(" ")
		t.parts = append(t.parts, sqltext.Hole())
	}
	return t.parts, t.params
}

func (t *builtText) insert() {
	s := t.s
	t.text(s.verb + " INTO ")
	t.parts = append(t.parts, s.table...)
	if len(s.cols) > 0 && !slices.Contains(s.cols, "") {
		t.text(" (" + strings.Join(s.cols, ", ") + ")")
	}
	t.text(" VALUES ")
	for i, row := range s.values {
		t.text([]string{"(", ", ("}[min(i, 1)])
		for j, v := range row {
			if j > 0 {
				t.text(", ")
			}
			t.value(v)
		}
		t.text(")")
	}
}

func (t *builtText) text(x string) { t.parts = append(t.parts, sqltext.Text(x)) }

func (t *builtText) name(x string) {
	if x == "" {
		t.parts = append(t.parts, sqltext.Hole())
		return
	}
	t.text(x)
}

func (t *builtText) clause(c clausePart) {
	t.parts, t.params = append(t.parts, c.text...), append(t.params, c.params...)
}

// value is a placeholder, or what sq.Expr says.
func (t *builtText) value(v ssa.Value) {
	if x, ok := stripped(v).(*ssa.Call); ok && chained(x) == "Expr" {
		t.clause(t.s.clause(x.Call.Args[0], x.Call.Args[1:]))
		return
	}
	t.text("?")
	t.params = append(t.params, t.s.b.lineage(v))
}

// builtInsert is the statement that a builder of an insert runs itself; nil for any other
// call.
func (b *builder) builtInsert(e *catalog.Entry, c *ssa.CallCommon) *built {
	if e.Symbol.Package != squirrel || e.Kind != catalog.Write || e.Op != catalog.Insert || len(c.Args) == 0 {
		return nil
	}
	return b.builtFrom(c.Args[0])
}

// builtEffects are what a built statement does.
func (b *builder) builtEffects(base ir.Effect, s *built, method string) []ir.Effect {
	text, params := s.statement()
	base.Data = ir.Data{Params: params}
	var out []ir.Effect
	for _, st := range sqltext.Parse(text...) {
		if e := base; fromSQL(&e, &st, method) {
			out = append(out, e)
		}
	}
	return out
}
