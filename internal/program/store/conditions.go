package store

import (
	"cmp"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// A Filter is the condition of a read or write, in one form for SQL, query builders and documents.
type Filter struct {
	Comparisons []Comparison
	// Names lists the columns of all comparisons, and the other names within documents.
	Names []string
	// Unread counts the clauses that were not understood.
	Unread int
}

// A Comparison compares a column with a value, which is nil if the program does not supply it.
type Comparison struct {
	sqltext.Column
	Value *ir.Lineage
	// Implied reports whether the column is only named, as by a field of a struct, and taken to equal its value.
	Implied bool
}

// FilterOf returns the condition of e, including that under which an upsert updates.
func FilterOf(e *ir.Effect) Filter {
	var f Filter
	compared, lineage := Conditions(e)
	f.addSQL(compared, lineage)
	f.addClauses(e)
	return f
}

func (f *Filter) addSQL(compared []sqltext.Column, lineage func(sqltext.Column) *ir.Lineage) {
	f.Comparisons, f.Names = slices.Grow(f.Comparisons, len(compared)), slices.Grow(f.Names, len(compared))
	for _, c := range compared {
		f.Comparisons, f.Names = append(f.Comparisons, Comparison{Column: c, Value: lineage(c)}),
			append(f.Names, c.Name)
	}
}

// addClauses adds the conditions that are no part of the statement of e.
func (f *Filter) addClauses(e *ir.Effect) {
	for _, clause := range e.Data.Clauses {
		switch {
		case clause.Kind == ir.ConflictCondition:
			compared := parseCondition(clause.Text)
			f.addSQL(compared, clause.LineageOf)
			f.Unread += ir.Btoi(len(compared) == 0)
		case clause.Kind == "where" && clause.Text == "":
			f.addDocument(clause)
		}
	}
}

// addDocument adds the conditions of a document, map or struct.
func (f *Filter) addDocument(clause ir.Clause) {
	f.Names = append(f.Names, clause.Keys...)
	f.Unread += ir.Btoi(len(clause.Keys) == 0)
	for _, t := range clause.Tests {
		f.Comparisons = append(f.Comparisons, Comparison{Column: t.Column(), Value: t.Operand})
	}
	if len(clause.Tests) > 0 {
		return
	}
	for _, key := range clause.Keys {
		c := Comparison{sqltext.Column{Name: key, Op: "=", From: sqltext.FromParam}, clause.Filter.Field(key), true}
		if len(clause.Keys) == 1 && len(clause.Params) == 1 {
			c.Value = clause.Params[0]
		}
		f.Comparisons = append(f.Comparisons, c)
	}
}

// parseCondition returns the comparisons of a condition, which may refer to the row that an upsert proposes.
func parseCondition(text string) []sqltext.Column { return parseUpsert(text).ConflictCompared }

// parseUpsert returns an upsert that updates under the given condition.
func parseUpsert(condition string) sqltext.Statement {
	const upsert = "INSERT INTO t (id) VALUES (1) ON CONFLICT (id) DO UPDATE SET id = 1 WHERE "
	return sqltext.ParseText(upsert + condition)[0]
}

// A Condition is a comparison that a row must pass to be overwritten. It has the same form for
// SQL, query builders, document filters and condition expressions.
type Condition struct {
	sqltext.Column
	// Operand holds the sources of the value that the column is compared with, and Consts its
	// possible values if it is constant.
	Operand ir.Sources
	Consts  []string
	// Value is that value if the program supplies it, and otherwise nil.
	Value *ir.Lineage
	// Optional reports whether the write may run without the comparison.
	Optional bool
}

// Applies reports whether the write has the comparison c on its call chain. A query builder may
// add it only on some paths, which an argument is taken to select:
//
//	if from != "" { q = q.Where("status = ?", from) }
func (o *Overwrite) Applies(c sqltext.Column) ir.Outcome {
	certain := *o.effect
	certain.Data.Clauses = slices.DeleteFunc(slices.Clone(certain.Data.Clauses), func(cl ir.Clause) bool { return cl.Optional })
	if len(certain.Data.Clauses) == len(o.effect.Data.Clauses) {
		return ir.Yes
	}
	isSame := func(x Comparison) bool { return x.Name == c.Name && x.Op == c.Op }
	if slices.ContainsFunc(FilterOf(&certain).Comparisons, isSame) {
		return ir.Yes
	}
	operand := o.ComparedWith(c)
	switch {
	case c.From != sqltext.FromParam, o.resolver.Sources(operand)&^ir.FromConst != 0:
		return ir.Unknown
	case len(o.resolver.Consts(operand)) == 0: // the caller passes nothing, nil or ""
		return ir.No
	case slices.Contains(o.resolver.Consts(operand), "0"):
		return ir.Unknown
	}
	return ir.Yes
}

// Conditions returns the comparisons of the write, except those that only select its row.
func (o *Overwrite) Conditions() (out []Condition) {
	for _, c := range o.Compared {
		if applies := o.Applies(c); applies != ir.No && !o.isKey(c) {
			condition := o.condition(c, o.ComparedWith(c))
			condition.Optional = applies != ir.Yes
			out = append(out, condition)
		}
	}
	data := &o.effect.Data
	var rest Filter
	rest.addClauses(o.effect)
	for _, c := range rest.Comparisons {
		if !c.Implied {
			out = append(out, o.condition(c.Column, c.Value))
		}
	}
	if data.InRequest && slices.Contains(o.Keys, RequestCondition) {
		for _, text := range o.resolver.Consts(data.Request.Condition) {
			for _, c := range requestComparisons(text, data.Request.Aliases) {
				out = append(out, o.condition(c, requestValue(o.effect, ":"+c.ParamName)))
			}
		}
	}
	return out
}

// Key returns the values by which the write selects its row, or nil if they are not known.
func (o *Overwrite) Key() (key []*ir.Lineage) {
	e := o.effect
	if s := e.Statement; s != nil && s.Verb == sqltext.VerbInsert {
		for _, c := range s.Set {
			if c.From == sqltext.FromParam && slices.Contains(s.ConflictColumns, c.Name) {
				key = append(key, e.LineageOf(c))
			}
		}
		return key
	}
	for _, c := range FilterOf(e).Comparisons {
		if (c.Op == "=" || c.Op == "in") && c.From == sqltext.FromParam && c.Value != nil {
			key = append(key, c.Value)
		}
	}
	return key
}

// PrimaryKey returns the ID by which the write selects its row, or nil if it has none.
func (o *Overwrite) PrimaryKey() *ir.Lineage {
	e := o.effect
	for _, c := range FilterOf(e).Comparisons {
		if selectsByID(c.Column) && c.Bypass == sqltext.NoBypass {
			return c.Value
		}
	}
	if e.Op == catalog.Save && e.Entity != nil && len(e.Entity.Primary) == 1 {
		return e.Data.Whole.Field(e.Entity.Primary[0])
	}
	return nil
}

// HasConditionText reports whether the write has a condition apart from its statement or filter,
// which Conditions may have read only in part.
func (o *Overwrite) HasConditionText() bool {
	return slices.Contains(o.Keys, RequestCondition) || hasConflictCondition(o.effect)
}

// RequiresAbsence reports whether the only condition of the write is that its item does not exist.
func (o *Overwrite) RequiresAbsence() bool {
	return IsConditionalPut(o.effect, o.resolver) && !HasAlternative(o.effect, o.resolver) && len(o.Conditions()) == 0
}

func hasConflictCondition(e *ir.Effect) bool {
	return slices.ContainsFunc(e.Data.Clauses, func(c ir.Clause) bool { return c.Kind == ir.ConflictCondition })
}

// absentAttribute matches an alternative that admits an item without an attribute, which has no value to protect.
var absentAttribute = regexp.MustCompile(`(?i)` + catalog.AttributeAbsent + `\s*\([^()]*\)\s*OR\b|\bOR\s+` + catalog.AttributeAbsent + `\s*\([^()]*\)`)

func (o *Overwrite) condition(c sqltext.Column, operand *ir.Lineage) Condition {
	switch c.From {
	case sqltext.FromLiteral:
		return Condition{Column: c, Operand: ir.FromConst, Consts: []string{c.Literal}}
	case sqltext.FromExcluded:
		return Condition{Column: c, Operand: o.Proposed(c.Ref)}
	}
	out := Condition{Column: c, Operand: o.resolver.Sources(operand), Value: operand}
	if out.Operand == ir.FromConst {
		out.Consts = o.resolver.Consts(operand)
	}
	return out
}

// Proposed returns the sources of the value that the write has for a column, or 0 if it has none.
func (o *Overwrite) Proposed(column string) ir.Sources {
	isColumn := func(name string) bool { return heuristic.NormalizeColumn(name) == heuristic.NormalizeColumn(column) }
	if s := o.effect.Statement; s != nil {
		for _, c := range s.Set {
			if isColumn(c.Name) {
				return o.resolver.Sources(o.lineage(c))
			}
		}
	}
	for _, set := range o.Sets {
		if set.Name == "" || isColumn(set.Name) { // an assignment without a name replaces the whole row
			return set.From
		}
	}
	if o.effect.Data.OnConflict { // only a new row gets it
		return o.resolver.Sources(fieldFor(o.effect, column))
	}
	return 0
}

// ValueOf returns the value that the write stores in a column of an existing row, or nil.
func (o *Overwrite) ValueOf(column string) *ir.Lineage {
	for _, c := range o.Set {
		if catalog.SameName(c.Name, column) {
			return o.lineage(c)
		}
	}
	if name, ok := o.placeholders[strings.ToLower(column)]; ok {
		return requestValue(o.effect, name)
	}
	return fieldFor(o.effect, column)
}

// fieldFor returns the part of the entity, map or update document of e that belongs to a column.
func fieldFor(e *ir.Effect, column string) *ir.Lineage {
	whole := cmp.Or(e.Data.Request.Entries, e.Data.Whole)
	if whole == nil {
		return nil
	}
	for _, f := range whole.Fields {
		if catalog.SameName(strings.TrimPrefix(f.Name, "$set."), column) {
			return f.Of
		}
	}
	for _, f := range e.Data.SetFields {
		if f.Name == column {
			return f.Of
		}
	}
	if e.Entity != nil {
		column = entityFields(e.Entity, []string{column})[0]
	}
	return whole.Field(column)
}

// Leaves reports whether the write is known to keep the value of a column that Sets does not change.
// Sets omits sums, expressions and what was not read.
func (o *Overwrite) Leaves(column string) bool {
	e := o.effect
	isColumn := func(name string) bool { return SameColumn(name, column) }
	switch {
	case e.Statement != nil:
		return !e.Statement.Partial
	case e.Data.InRequest, e.SetsExpression(column), slices.ContainsFunc(e.Data.Operators, isColumn):
		return false
	case len(e.Data.Only) > 0:
		return !slices.ContainsFunc(e.Data.Only, isColumn)
	case len(o.Set) > 0, len(e.Data.Assigned) > 0:
		return true
	}
	value := o.ValueOf(column)
	return o.resolver.Sources(value)&^(ir.FromStored|ir.FromConst) == 0 && !o.resolver.HasSum(value)
}

// CaseGuards returns the conditions in which the new value of a column selects the states that it may replace.
func (o *Overwrite) CaseGuards() []sqltext.CaseGuard {
	s, lineage := filterStatement(o.effect)
	if s == nil || s.Partial { // a gap may hide an OR
		return nil
	}
	return slices.DeleteFunc(slices.Clone(s.CaseGuards), func(g sqltext.CaseGuard) bool {
		c := g.Selector
		if c.From == sqltext.FromExcluded {
			return !slices.Contains(s.ConflictSet, c)
		}
		return lineage(c).IsEmpty() || !reflect.DeepEqual(lineage(c), o.ValueOf(c.Name))
	})
}

// FreshKey returns a column in which the statement at the end of path looks for a value that differs
// in each run, such as a new UUID, or "". Such a lookup finds no row of an earlier delivery.
func (f Filter) FreshKey(tracer *valueflow.Tracer, path []ir.Call) string {
	for _, c := range f.Comparisons {
		from := tracer.At(path, c.Value)
		if c.Op == "=" && from.Has(ir.FromNondeterministic) && !from.Has(ir.FromStored) {
			return c.Name
		}
	}
	return ""
}
