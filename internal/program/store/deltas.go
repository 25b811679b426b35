package store

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// certainSums is a Resolver that omits the appends which a second run may skip.
type certainSums struct{ Resolver }

func (c certainSums) Sums(o *ir.Lineage) []*ir.Delta {
	return slices.DeleteFunc(slices.Clone(c.Resolver.Sums(o)), func(d *ir.Delta) bool { return d.Doubtful })
}

// addsToColumn reports whether d is computed from the column of the table that e writes.
func addsToColumn(d *ir.Delta, e *ir.Effect, column string) bool {
	if heuristic.Normalize(d.Field) != heuristic.Normalize(column) {
		return false
	}
	return d.Table == "" || e.Table == "" || ir.NewTableID(d.Named, d.Table).IsLikely(e.TableID())
}

// addsInDocument reports whether c holds a serialized entity, one of whose fields is the sum d.
func addsInDocument(d *ir.Delta, e *ir.Effect, c sqltext.Column, a Resolver) bool {
	switch {
	case d.Indirect, !heuristic.DocumentColumn.Matches(c.Name), heuristic.CounterColumn.Matches(d.Field):
		return false
	case !heuristic.StateColumn.Matches(c.Name):
		return true
	}
	// A column named state may as well hold a status, which only depends on a sum.
	parts, _ := a.Parts(e.LineageOf(c))
	return slices.ContainsFunc(parts, func(part valueflow.Assignment) bool { return part.Name != "" && mayHold(part, d.Field) })
}

// addsToUntracedRead reports whether e overwrites a value with a sum of stored data whose table and
// column are not known, as those of a reply in a batch are not. That data may be the old value.
func addsToUntracedRead(e *ir.Effect, a Resolver) bool {
	isUntraced := func(r valueflow.Read) bool { return r.Field == "" && r.Table == "" && r.Entity == "" }
	return slices.ContainsFunc(e.Data.Values(), func(value *ir.Lineage) bool {
		if !a.IsSum(value) || !a.Sources(value).Has(ir.FromStored) || cannotOverwrite(e, a) {
			return false
		}
		reads := a.Reads(value)
		return len(reads) == 0 || slices.ContainsFunc(reads, isUntraced)
	})
}

// storedDeltas returns the deltas that an ORM or document write stores back into
// the fields that they were computed from.
func storedDeltas(e *ir.Effect, a Resolver) []*ir.Delta {
	isSetField := func(name string) bool { return strings.HasPrefix(name, "$set.") }
	setsStruct := slices.Contains(e.Data.Operators, "$set") &&
		!slices.ContainsFunc(e.Data.Whole.FieldNames(), isSetField)
	var out []*ir.Delta
	if len(e.Data.Operators) == 0 || setsStruct {
		out = slices.DeleteFunc(slices.Clone(a.Sums(e.Data.Whole)), func(d *ir.Delta) bool { return d.Indirect })
	}
	if len(out) > 0 && !setsStruct { // a sum such as order.Amount + fee may end up in another field
		parts, _ := a.Parts(e.Data.Whole)
		out = slices.DeleteFunc(out, func(d *ir.Delta) bool {
			return len(parts) > 0 && !slices.ContainsFunc(parts, func(part valueflow.Assignment) bool { return mayHold(part, d.Field) })
		})
	}
	add := func(column string, value *ir.Lineage) {
		for _, d := range a.Sums(value) {
			if addsToColumn(d, e, column) {
				out = append(out, d)
			}
		}
	}
	for _, field := range append(e.Data.Whole.FieldNames(), summedFields(e, a)...) {
		add(field, e.Data.Whole.Field(field))
	}
	for _, name := range e.Data.Operators {
		add(name, e.Data.Whole)
	}
	for _, c := range e.Data.Clauses {
		switch {
		case c.Kind != "set" && c.Kind != classify.ConflictUpdate:
		case strings.Contains(c.Text, "="):
			for _, set := range c.Assignments() {
				add(set.Name, c.LineageOf(set))
			}
		case len(c.Params) == 1:
			add(c.Text, c.Params[0])
		}
	}
	return out
}

// mayHold reports whether an assignment is to the named field or to a column whose name ends in
// its words. One to an unknown or nested field may be, too.
func mayHold(part valueflow.Assignment, field string) bool {
	if part.Name == "" || strings.Contains(part.Name, ".") {
		return true
	}
	words, ending := heuristic.Words(part.Name), heuristic.Words(field)
	return catalog.SameName(part.Name, field) || slices.Equal(words[max(len(words)-len(ending), 0):], ending)
}

// summedFields returns the fields of the entity of e that a caller assigns, and whose stored
// values are operands of a sum in the entity.
func summedFields(e *ir.Effect, a Resolver) (fields []string) {
	sums := slices.DeleteFunc(slices.Clone(a.Sums(e.Data.Whole)), func(d *ir.Delta) bool { return !d.Indirect })
	if len(sums) == 0 {
		return nil
	}
	parts, _ := a.Parts(e.Data.Whole)
	for _, part := range parts {
		if part.At != nil && slices.ContainsFunc(sums, func(d *ir.Delta) bool { return addsToColumn(d, e, part.Name) }) {
			fields = append(fields, part.Name)
		}
	}
	return fields
}

// IncrementedColumns returns the columns to which the database adds when it runs e.
// For an update document with $inc, these are all of its names.
func IncrementedColumns(e *ir.Effect) []string {
	if slices.Contains(e.Data.Operators, "$inc") {
		return e.Data.Operators
	}
	var out []string
	if s := StatementOf(e); s != nil {
		for _, c := range slices.Concat(s.Set, s.ConflictSet) {
			if c.From == sqltext.FromDelta {
				out = append(out, c.Name)
			}
		}
	}
	return out
}

// givenOperators returns the names in the update document of e, without the operators that a shared
// method would copy from its caller, if this caller is not seen to give them:
//
//	if v, ok := fields["$inc"]; ok { update["$inc"] = v }
func givenOperators(e *ir.Effect, a Resolver) []string {
	return slices.DeleteFunc(slices.Clone(e.Data.Operators), func(name string) bool {
		isAbsent := false
		for _, x := range e.Data.Additions {
			if x.Operator != name {
				continue
			}
			if x.CopiedFrom == nil || slices.Contains(a.Consts(x.CopiedFrom), name) {
				return false
			}
			entries, _ := a.Parts(x.CopiedFrom)
			if slices.ContainsFunc(entries, func(entry valueflow.Assignment) bool { return strings.Contains(entry.Name, name) }) {
				return false
			}
			isAbsent = true
		}
		return isAbsent
	})
}

// isRebuilt reports whether the sum that e stores in a column does not build on its old value, because
// all that was read under that name is from other tables:
//
//	for _, line := range lines { total += line.Total }; order.Total = total
func isRebuilt(e *ir.Effect, column string, a Resolver) (rebuilt bool) {
	table := e.Shown(e.Table)
	if column == "" || table == "" || len(IncrementedColumns(e)) > 0 {
		return false
	}
	own := append(e.TableIDs(), ir.NewTableID(e.TableName(), table))
	if e.Entity != nil && e.Entity.Table != "" {
		own = append(own, ir.TableNamed(e.Entity.Table))
	}
	for _, value := range e.Data.Values() {
		for _, r := range a.Reads(value) {
			source := cmp.Or(r.Table, r.Shown, r.Entity)
			isSource := ir.NewTableID(r.Named, source).IsLikely
			_, inner, isNested := strings.Cut(r.Field, ".")
			switch {
			case r.Field != "" && !SameColumn(r.Field, column) && !SameColumn(inner, column): // another column
			case source == "", slices.ContainsFunc(own, isSource), slices.Contains(e.Guesses, source):
				return false
			case isNested, r.Statement != nil && len(r.Statement.Tables) > 1: // an association or join may lead to the row
				return false
			case r.Field != "":
				rebuilt = true
			}
		}
	}
	return rebuilt
}

// sourcesOfSum returns the sources of what e adds to a column, or of the sum that it stores there.
// The column is "" for an update document.
func sourcesOfSum(e *ir.Effect, column string, a Resolver) (from ir.Sources) {
	var operands []*ir.Lineage
	switch {
	case e.Statement != nil:
		// An upsert adds its inserted value as EXCLUDED.n.
		for _, c := range slices.Concat(e.Statement.Set, e.Statement.ConflictSet) {
			if c.Name == column && (c.Param > 0 || c.ParamName != "" || c.From == sqltext.FromParam) {
				operands = append(operands, e.LineageOf(c))
			}
		}
	case len(e.Data.Additions) > 0:
		for _, x := range e.Data.Additions {
			operands = append(operands, x.Operand)
		}
	case column == "", e.Data.InRequest: // a pipeline or expression, whose operands are not told apart
		operands = e.Data.Values()
	default:
		operands = append(operands, fieldFor(e, column))
		for _, c := range e.Data.Clauses {
			assigned, _, _ := strings.Cut(c.Text, "=")
			setsColumn := SameColumn(strings.TrimSpace(assigned), column) ||
				slices.ContainsFunc(c.Assignments(), func(set sqltext.Column) bool { return SameColumn(set.Name, column) })
			if c.Kind != "where" && setsColumn {
				operands = append(operands, c.Params...)
			}
		}
		fields, _ := a.Parts(e.Data.Whole)
		for _, field := range fields {
			if mayHold(field, column) {
				from |= field.From
			}
		}
	}
	for _, operand := range operands {
		from |= a.Sources(operand)
	}
	return from
}
