package lower

import (
	"go/constant"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/defs"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/limit"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// operators returns the sorted string constants of a MongoDB document: its
// operators, such as $set, and field names. assigned holds those below $set.
func (q *queryReader) operators(doc defs.Value) (out, assigned []string) {
	operator, outermost := "", 0 // the current top-level operator and its depth
	var visit func(v defs.Value, isKey bool, depth int)
	visit = func(v defs.Value, isKey bool, depth int) {
		v.SSA = ssax.Unbox(v.SSA)
		if _, literal := v.SSA.(*ssa.Const); literal || isKey {
			if s := q.knownText(v); s != "" && len(s) <= limit.NameLength.Max() {
				out = append(out, s)
				if strings.HasPrefix(s, "$") && (operator == "" || depth <= outermost) {
					operator, outermost = s, depth
				} else if operator == "$set" {
					assigned = append(assigned, s)
				}
			}
		} else if q.isDocument(v.SSA, depth) && !q.limits.Exceeds(limit.DocumentDepth, depth, q.symbol) {
			for _, m := range q.members(v) {
				if m.Key.SSA != nil {
					visit(m.Key, true, depth)
				}
				visit(m.Value, m.Field == "Key", depth+1)
			}
		}
	}
	visit(doc, false, 0)
	slices.Sort(out)
	slices.Sort(assigned)
	return slices.Compact(out), slices.Compact(assigned)
}

// isDocument reports whether v, at the given depth of a query, may be part of the
// query's structure rather than data.
func (q *queryReader) isDocument(v ssa.Value, depth int) bool {
	switch v.Type().Underlying().(type) {
	case *types.Basic:
		return false
	case *types.Map, *types.Interface:
		return depth <= 1 || !types.IsInterface(v.Type())
	}
	if load, ok := v.(*ssa.UnOp); ok {
		v = load.X
	}
	_, literal := sliceLiteral(v)
	return literal || allocOf(v) != nil || strings.HasPrefix(ssax.QualifiedName(v.Type()), "go.mongodb.org/") && ssax.TypeName(v.Type()) != "ObjectID"
}

// members returns the members of v, a part of a query. Those of a value from a field
// or global count only if it has a single definition.
func (q *queryReader) members(v defs.Value) []defs.Member {
	r := q.tracer.Contents(v)
	q.needsCaller = q.needsCaller || r.Unbound
	return slices.DeleteFunc(r.Members, func(m defs.Member) bool { return m.Value.Shared && (r.Incomplete || len(r.Defs) > 1) })
}

// mapEntries returns the entries of v if it may be a map.
func (q *queryReader) mapEntries(v defs.Value) []defs.Member {
	switch ssax.Unbox(v.SSA).Type().Underlying().(type) {
	case *types.Map, *types.Interface:
		return slices.DeleteFunc(q.members(v), func(m defs.Member) bool { return m.Key.SSA == nil })
	}
	return nil
}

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
		if call, ok := m.Value.SSA.(*ssa.Call); ok && field == "DoUpdates" && len(call.Call.Args) == 1 {
			v.Clauses = append(v.Clauses, q.expressionsIn(ConflictUpdate, m.Value.With(call.Call.Args[0]))...)
			if ssax.CalleeName(&call.Call) == "AssignmentColumns" {
				v.Only = append(v.Only, columnList(call.Call.Args)...)
			}
		}
	}
	v.OnConflict, v.Overwrites = true, updates && !conditional
}

func isConflictClause(v ssa.Value) bool {
	v = ssax.Unbox(v)
	if c, ok := v.(*ssa.Const); ok && c.Value != nil && c.Value.Kind() == constant.String {
		s := strings.ToUpper(constant.StringVal(c.Value))
		return strings.Contains(s, "CONFLICT") || strings.Contains(s, "ON DUPLICATE") || s == "IGNORE"
	}
	name := ssax.TypeName(v.Type())
	return name == "OnConflict" || name == "Insert"
}

// expressions returns the assignments of a GORM update whose values are SQL
// expressions, as in Update("n", gorm.Expr("n + ?", 1)).
func (q *queryReader) expressions(e *catalog.Entry, c *ssa.CallCommon) []ir.Clause {
	var out []ir.Clause
	if _, args := ssax.ReceiverAndArgs(c); e.Clause == "set" && len(args) > e.Text+1 {
		out = q.expression("set", defs.Local(args[e.Text]), defs.Local(args[e.Text+1]))
	}
	if v := argAt(c, e.Entity); v != nil && e.Entity >= 0 {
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

// keysOf returns the names in a structured condition such as bson.M{"_id": id}.
func (q *queryReader) keysOf(v defs.Value) []string {
	out, _ := q.operators(v)
	if o := q.lineage(v); o != nil {
		for _, f := range o.Fields {
			out = append(out, f.Name)
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// ConflictUpdate is the kind of a clause that updates the row with which an insert
// conflicts.
const ConflictUpdate = "raise"

// fixedKeys returns the fields that a structured condition compares with a constant or
// with a list of values. Such a field holds a state rather than the key of the row.
func (q *queryReader) fixedKeys(v defs.Value) (fields []string) {
	if v.SSA = ssax.Unbox(v.SSA); !q.isDocument(v.SSA, 0) {
		return nil
	}
	var members []defs.Member
	for _, m := range q.members(v) {
		if m.Field == "" && m.Key.SSA == nil {
			members = append(members, q.members(m.Value)...)
		} else {
			members = append(members, m)
		}
	}
	var key defs.Value
	for _, m := range members {
		if m.Field == "Key" { // an element of bson.D, whose value follows
			key = m.Value
			continue
		}
		if m.Field != "Value" {
			key = m.Key
		}
		_, isConst := ssax.Unbox(m.Value.SSA).(*ssa.Const)
		if names, _ := q.operators(m.Value); key.SSA != nil && (isConst || slices.Contains(names, "$in")) {
			fields = append(fields, q.knownText(key))
		}
	}
	return fields
}
