package store

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// derivedFields returns the fields of $set that are computed from stored data, unless known has them.
// In a struct, such a field counts as loaded rather than assigned.
func derivedFields(e *ir.Effect, known []valueflow.Assignment, a FieldResolver) (sets []valueflow.Assignment) {
	for _, f := range e.Data.Whole.Fields {
		name, isSet := strings.CutPrefix(f.Name, "$set.")
		if !isSet || slices.ContainsFunc(known, func(x valueflow.Assignment) bool { return x.Name == name }) {
			continue
		}
		column := sqltext.Column{Name: name, From: sqltext.FromParam}
		if set := columnAssignment(column, func(sqltext.Column) *ir.Lineage { return f.Of }, a); set != nil {
			sets = append(sets, *set)
		}
	}
	return sets
}

// documentOverwrite returns the overwrite performed by a $set update document, or
// nil.
func documentOverwrite(e *ir.Effect, a FieldResolver) *Overwrite {
	letsDocumentDecide := slices.ContainsFunc(e.Data.Assigned, catalog.ChoosingExpressions.Has)
	if !slices.Contains(e.Data.Operators, "$set") || letsDocumentDecide {
		return nil
	}
	from, consts := a.Sources(e.Data.Whole), a.Consts(e.Data.Whole)
	out := &Overwrite{Keys: ConditionKeys(e), lineage: e.LineageOf}
	value := e.Data.Whole
	if slices.Contains(value.FieldNames(), "$set") {
		value = value.Field("$set")
	}
	parts, _ := a.Parts(value)
	// The program's own types may have a Value too, but only a pair also has a Key.
	hasPairs := slices.ContainsFunc(parts, func(x valueflow.Assignment) bool { return x.Name == "Key" })
	for _, x := range parts {
		if !(hasPairs && catalog.DocumentPairFields.Has(x.Name)) && !strings.HasPrefix(x.Name, "$") {
			out.Sets = append(out.Sets, x)
		}
	}
	if len(out.Sets) > 0 {
		out.Sets = append(out.Sets, derivedFields(e, out.Sets, a)...)
		return out
	}
	if slices.ContainsFunc(e.Data.Operators, func(name string) bool { return strings.HasPrefix(name, "$") && name != "$set" }) {
		if value == e.Data.Whole {
			return out // the values of all operators are merged
		}
		from = a.Sources(value)
	}
	if slices.Contains(e.Data.Operators, "$inc") || slices.Contains(e.Data.Operators, "$push") {
		for _, name := range e.Data.Assigned {
			if heuristic.StateColumn.Matches(name) && !slices.Contains(consts, name) {
				out.Sets = append(out.Sets, valueflow.Assignment{Name: name, From: from})
			}
		}
		return out
	}
	for _, name := range e.Data.Assigned {
		if !strings.HasPrefix(name, "$") && !strings.ContainsAny(name, " /:") && !slices.Contains(consts, name) {
			out.Sets = append(out.Sets, valueflow.Assignment{Name: name, From: from})
		}
	}
	if len(out.Sets) == 0 {
		out.Sets = []valueflow.Assignment{{From: from}}
	}
	return out
}

// entityOverwrite returns the overwrite performed by saving a struct or map, or
// nil.
func entityOverwrite(e *ir.Effect, a FieldResolver) *Overwrite {
	keys := ConditionKeys(e)
	value := e.Data.Whole
	if e.Data.InRequest && e.Op == catalog.Update {
		return updateExpressionOverwrite(e, a)
	}
	if e.Data.InRequest {
		keys = requestConditionKeys(e, a)
		value = value.Field(catalog.RequestItem)
	}
	parts, whole := a.Parts(value)
	if slices.ContainsFunc(parts, func(x valueflow.Assignment) bool { return strings.HasPrefix(x.Name, "$") }) {
		return nil // a document of operators that are not known one by one
	}
	if savesNewRow(e, parts, whole) {
		return nil
	}
	out := &Overwrite{Keys: keys, lineage: e.LineageOf, Loaded: whole.Has(ir.FromStored), Upsert: e.Op != catalog.Update}
	sums := a.Sums(value)
	for _, x := range parts {
		if slices.ContainsFunc(sums, func(s *ir.Delta) bool { return s.Field == x.Name }) {
			continue
		}
		if e.SetsExpression(x.Name) || strings.HasPrefix(x.Name, "R.") {
			continue // R holds related rows of sqlboiler's, which have updates of their own
		}
		if writesField(e, x.Name) {
			out.Sets = append(out.Sets, x)
		}
	}
	out.applyConflictValues(e, a)
	if len(parts) == 0 && whole&(ir.FromMessage|ir.FromStored) == ir.FromMessage {
		out.Sets = []valueflow.Assignment{{From: whole}}
	}
	for _, cl := range e.Data.Clauses {
		namesColumn := cl.Text != "" && !strings.Contains(cl.Text, "=") && len(cl.Params) == 1 // Update("state", v)
		if cl.Kind == "set" && namesColumn && !e.SetsExpression(cl.Text) {
			out.Sets = append(out.Sets, valueflow.Assignment{Name: cl.Text, From: a.Sources(cl.Params[0]), Consts: a.Consts(cl.Params[0])})
		}
	}
	if s, lineage := e.BuilderStatement(); s != nil {
		out.Compared, out.lineage = s.Compared, lineage
		for _, c := range s.Set {
			if e.SetsExpression(c.Name) && columnAssignment(c, lineage, a) == nil {
				out.noteUnread(e, c, a)
			}
		}
	}
	return out
}

// writesField reports whether the lists of columns that e includes and omits admit a field of its entity.
func writesField(e *ir.Effect, field string) bool {
	holdsField := func(column string) bool {
		return heuristic.FieldMatchesColumn(field, column) ||
			e.Entity != nil && entityFields(e.Entity, []string{column})[0] == field
	}
	isIncluded := len(e.Data.Only) == 0 || slices.ContainsFunc(e.Data.Only, holdsField)
	return isIncluded && !slices.ContainsFunc(e.Data.Except, holdsField)
}

// applyConflictValues replaces the assignments of an upserted entity by the values that its conflict
// clause has for an existing row.
func (o *Overwrite) applyConflictValues(e *ir.Effect, a FieldResolver) {
	for _, clause := range e.Data.Clauses {
		if clause.Kind != classify.ConflictUpdate {
			continue
		}
		for _, c := range clause.Assignments() {
			if c.From == sqltext.FromExcluded {
				continue
			}
			o.Sets = slices.DeleteFunc(o.Sets, func(x valueflow.Assignment) bool {
				return catalog.SameName(x.Name, c.Name)
			})
			if set := columnAssignment(c, clause.LineageOf, a); set != nil {
				o.Sets = append(o.Sets, *set)
			} else {
				o.noteUnread(e, c, a)
			}
		}
	}
}

// savesNewRow reports whether e saves a struct whose primary key is unset,
// generated, or unrelated to the message and stored rows.
func savesNewRow(e *ir.Effect, parts []valueflow.Assignment, whole ir.Sources) bool {
	switch {
	case e.Op != catalog.Save, e.Entity == nil, len(e.Entity.Primary) == 0:
		return false
	case e.Data.OnConflict, e.Entity.Put, e.Entity.Document:
		return false // these may replace a row whatever its key
	case whole&(ir.FromStored|ir.FromMessage|ir.FromUnknown) != 0:
		return false // the key may have come with the struct
	}
	known := false
	for _, x := range parts {
		if !slices.ContainsFunc(e.Entity.Primary, func(k string) bool { return k == x.Name || strings.HasSuffix(x.Name, "."+k) }) {
			continue
		}
		if x.From&^ir.FromConst == ir.FromNondeterministic {
			return true
		}
		known = known || x.From&(ir.FromStored|ir.FromMessage) != 0
	}
	return !known
}

// ConditionColumns returns the names in the condition of e.
func ConditionColumns(e *ir.Effect) (names []string) {
	compared, _ := Conditions(e)
	for _, c := range compared {
		names = append(names, c.Name)
	}
	return append(names, ConditionKeys(e)...)
}

// ConditionKeys returns the names and string constants in a filter of e that is a document or map.
func ConditionKeys(e *ir.Effect) []string {
	var out []string
	for _, c := range e.Data.Clauses {
		if c.Kind == "where" {
			out = append(out, c.Keys...)
		}
	}
	return out
}
