package lower

import (
	"regexp"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// conflictHandling records in v how a chain treats a row that already exists.
func (q *queryReader) conflictHandling(links []link, v *ir.Operands) {
	v.Clauses = splitConflictClauses(v.Clauses)
	v.OnConflict = slices.ContainsFunc(v.Clauses, func(c ir.Clause) bool { return c.Kind == "conflict" })
	for i, l := range links {
		if i > 0 && l.entry != nil && l.entry.Kind == catalog.Bind && !l.entry.Inferred { // Ignore() or Replace()
			v.OnConflict = v.OnConflict || l.entry.Op == catalog.Conditional || l.entry.Op == catalog.Upsert
			v.Overwrites = v.Overwrites || l.entry.Op == catalog.Upsert
		}
		v.OnConflict = v.OnConflict || i > 0 && heuristic.UpsertFunc.Matches(ssax.CalleeName(l.call))
		for _, arg := range flatArgs(l.call) {
			clause := l.at.With(arg)
			if isConflictClause(arg) || l.entry.IsIn(catalog.ClauseTakers) && isConflictClause(q.concrete(clause)) {
				q.conflictClause(clause, v)
				return
			}
		}
	}
}

// conflictUpdate matches a conflict clause that includes its assignments and any condition.
var conflictUpdate = regexp.MustCompile(`(?is)^(.*?\bUPDATE)\s+(?:SET\s+)?(\S.*?)(?:\sWHERE\s(.*))?$`)

// splitConflictClauses gives each part of such a clause its own.
func splitConflictClauses(clauses []ir.Clause) (out []ir.Clause) {
	for _, c := range clauses {
		if c.Kind != "conflict" || !conflictUpdate.MatchString(c.Text) {
			out = append(out, c)
			continue
		}
		for i, text := range conflictUpdate.FindStringSubmatch(c.Text)[1:] {
			if n := min(strings.Count(text, "?"), len(c.Params)); text != "" {
				out = append(out, ir.Clause{Kind: []string{"conflict", "set", "where"}[i], Text: text,
					Params: c.Params[:n]})
				c.Params = c.Params[n:]
			}
		}
	}
	return out
}

// conflictClause reads the fields of a GORM OnConflict clause.
func (q *queryReader) conflictClause(clause defs.Value, v *ir.Operands) {
	updates, conditional := false, false
	for _, m := range q.members(clause) {
		switch m.Field {
		case "Columns":
			v.ConflictColumns = q.conflictTarget(m.Value)
		case "UpdateAll":
			updates = true
		case "Modifier":
			updates = strings.Contains(strings.ToUpper(q.knownText(m.Value)), "REPLACE")
		case "DoUpdates":
			updates = true
			q.conflictAssignments(m.Value, v)
		case "Where":
			conditional = true
			v.Clauses = append(v.Clauses, q.sqlOperand(m.Value).as(ir.ConflictCondition))
		case "Where.Exprs":
			conditional = true
			v.Clauses = append(v.Clauses, q.junction("And", q.elementsOf(m.Value)).as(ir.ConflictCondition))
		}
	}
	v.OnConflict, v.Overwrites = true, updates && !conditional
}

// conflictTarget returns the names in a list of columns, or nil unless all are known.
func (q *queryReader) conflictTarget(list defs.Value) (names []string) {
	for _, column := range q.elementsOf(list) {
		members := q.members(column)
		if len(members) != 1 || q.knownText(members[0].Value) == "" {
			return nil
		}
		names = append(names, q.knownText(members[0].Value))
	}
	return names
}

// conflictAssignments records in v what the assignments set do to an existing row.
func (q *queryReader) conflictAssignments(set defs.Value, v *ir.Operands) {
	list, complete := q.assignments(set)
	if !complete {
		v.Unread = "the assignments on conflict"
	}
	for _, a := range list {
		if a.column != "" {
			v.Only = append(v.Only, a.column)
		}
		if a.value.SSA != nil {
			v.Clauses = append(v.Clauses, q.sqlValue(a.value).assignedTo(a.column).as(classify.ConflictUpdate))
		}
	}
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
func (q *queryReader) expressions(l link) []ir.Clause {
	e, c := l.entry, l.call
	var out []ir.Clause
	_, args := ssax.ReceiverAndArgs(c)
	if e.Clause == "set" && c.Signature().Variadic() { // as in GORM 1
		args = flatArgs(c)
	}
	if e.Clause == "set" && len(args) > e.Text+1 {
		out = q.expression(defs.Local(args[e.Text]), defs.Local(args[e.Text+1]))
	}
	if v := entityArg(e, c); v != nil {
		out = append(out, q.expressionsIn(l.at.With(v))...)
	}
	return out
}

// expressionsIn returns the SQL expression assignments in the map v.
func (q *queryReader) expressionsIn(v defs.Value) []ir.Clause {
	var out []ir.Clause
	for _, m := range q.mapEntries(v) {
		out = append(out, q.expression(m.Key, m.Value)...)
	}
	return out
}

// mapAssignments returns one set clause for each entry of the map v.
func (q *queryReader) mapAssignments(v defs.Value) []ir.Clause {
	var out []ir.Clause
	for _, m := range q.mapEntries(v) {
		if x := q.expression(m.Key, m.Value); x != nil {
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

// expression returns the clause name = value if value is an expression, or nil.
func (q *queryReader) expression(name, value defs.Value) []ir.Clause {
	if x, ok := q.sqlExpression(value); ok {
		return []ir.Clause{x.assignedTo(q.knownText(name)).as("set")}
	}
	return nil
}
