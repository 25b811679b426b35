package lower

import (
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// conflictHandling records in v how a chain treats a row that already exists.
func (q *queryReader) conflictHandling(links []link, v *ir.Operands) {
	for i, l := range links {
		v.OnConflict = v.OnConflict || i > 0 && heuristic.UpsertFunc.Matches(ssax.CalleeName(l.call))
		_, args := ssax.ReceiverAndArgs(l.call)
		for _, a := range args {
			elements, ok := ssax.VariadicArgs(a)
			if !ok {
				elements = []ssa.Value{a}
			}
			if j := slices.IndexFunc(elements, isConflictClause); j >= 0 {
				q.conflictClause(l.at.With(elements[j]), v)
				return
			}
		}
	}
}

// conflictClause reads the fields of a GORM OnConflict clause.
func (q *queryReader) conflictClause(clause defs.Value, v *ir.Operands) {
	updates, conditional := false, false
	for _, m := range q.members(clause) {
		field, _, _ := strings.Cut(m.Field, ".")
		updates = updates || field == "UpdateAll" || field == "DoUpdates"
		conditional = conditional || field == "Where"
		if field == "Where" {
			v.Clauses = append(v.Clauses, ir.Clause{Kind: ir.ConflictCondition, Text: q.expressionText(m.Value, 0)})
		}
		if call, ok := m.Value.SSA.(*ssa.Call); ok && field == "DoUpdates" && len(call.Call.Args) == 1 {
			v.Clauses = append(v.Clauses, q.expressionsIn(classify.ConflictUpdate, m.Value.With(call.Call.Args[0]))...)
			switch ssax.CalleeName(&call.Call) {
			case "AssignmentColumns":
				v.Only = append(v.Only, columnList(call.Call.Args)...)
			case "Assignments":
				for _, entry := range q.mapEntries(m.Value.With(call.Call.Args[0])) {
					v.Only = append(v.Only, columnName(entry.Key.SSA))
				}
			}
		}
	}
	v.OnConflict, v.Overwrites = true, updates && !conditional
}

// expressionText returns the SQL of the first GORM expression within v, or "".
func (q *queryReader) expressionText(v defs.Value, depth int) string {
	v.SSA = ssax.Unbox(v.SSA)
	if call, ok := v.SSA.(*ssa.Call); ok {
		if ssax.CalleeName(&call.Call) == "Expr" && len(call.Call.Args) > 0 {
			return q.knownText(v.With(call.Call.Args[0]))
		}
		return "" // it may be a negation
	}
	if depth > limit.FieldDepth.Max() {
		return ""
	}
	for _, m := range q.members(v) {
		if m.Field == "SQL" {
			return q.knownText(m.Value)
		}
		if text := q.expressionText(m.Value, depth+1); text != "" {
			return text
		}
	}
	return ""
}

func isConflictClause(v ssa.Value) bool {
	v = ssax.Unbox(v)
	if s, ok := ssax.StringConst(v); ok {
		s = strings.ToUpper(s)
		return strings.Contains(s, "CONFLICT") || strings.Contains(s, "ON DUPLICATE") || s == "IGNORE"
	}
	name := ssax.TypeName(v.Type())
	return name == "OnConflict" || name == "Insert"
}

// expressions returns the assignments of a GORM update whose values are SQL
// expressions, as in Update("n", gorm.Expr("n + ?", 1)).
func (q *queryReader) expressions(e *catalog.Entry, c *ssa.CallCommon) []ir.Clause {
	var out []ir.Clause
	_, args := ssax.ReceiverAndArgs(c)
	if e.Clause == "set" && c.Signature().Variadic() { // as in GORM 1
		args = flatArgs(c)
	}
	if e.Clause == "set" && len(args) > e.Text+1 {
		out = q.expression("set", defs.Local(args[e.Text]), defs.Local(args[e.Text+1]))
	}
	if v := argAt(c, e.Entity); v != nil {
		out = append(out, q.expressionsIn("set", defs.Local(v))...)
	}
	return out
}

// expressionsIn returns the SQL expression assignments in the map v.
func (q *queryReader) expressionsIn(kind string, v defs.Value) []ir.Clause {
	var out []ir.Clause
	for _, m := range q.mapEntries(v) {
		out = append(out, q.expression(kind, m.Key, m.Value)...)
	}
	return out
}

// mapAssignments returns one set clause for each entry of the map v.
func (q *queryReader) mapAssignments(v defs.Value) []ir.Clause {
	var out []ir.Clause
	for _, m := range q.mapEntries(v) {
		if x := q.expression("set", m.Key, m.Value); x != nil {
			out = append(out, x...)
		} else if column := columnName(m.Key.SSA); column != "" {
			out = append(out, ir.Clause{Kind: "set", Text: column, Params: []*ir.Lineage{q.entryLineage(v, m)}})
		}
	}
	return out
}

// entryLineage returns the lineage of the entry m of the map v.
func (q *queryReader) entryLineage(v defs.Value, m defs.Member) *ir.Lineage {
	if value := ssax.Unbox(m.Value.SSA); v.In(q.fn) && value.Parent() != nil && !m.Value.In(q.fn) {
		return q.lineage(v).Field(columnName(m.Key.SSA))
	}
	return q.lineage(m.Value)
}

// expression returns the clause name = value if value is a call of Expr, or nil.
func (q *queryReader) expression(kind string, name, value defs.Value) []ir.Clause {
	if t := ssax.Unbox(value.SSA).Type(); !types.IsInterface(t) && !strings.HasSuffix(ssax.TypeName(t), "Expr") {
		return nil
	}
	r := q.tracer.Trace(value)
	q.needsCaller = q.needsCaller || r.Unbound
	for _, def := range r.Defs {
		x, ok := def.SSA.(*ssa.Call)
		if !ok || ssax.CalleeName(&x.Call) != "Expr" || len(x.Call.Args) == 0 {
			continue
		}
		if column := q.knownText(name); column != "" {
			cl := ir.Clause{Kind: kind, Text: column + " = " + q.knownText(def.With(x.Call.Args[0]))}
			cl.Params, _ = q.params(link{call: &x.Call, at: def}, 1)
			return []ir.Clause{cl}
		}
	}
	return nil
}
