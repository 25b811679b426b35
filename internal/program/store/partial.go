package store

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// This file decides whether a unique key applies to an inserted row. A row conflicts with nothing if it
// has a null in its key, or is outside a partial index:
//
//	CREATE UNIQUE INDEX ON payments (order_id) WHERE kind = 'charge'
//	INSERT INTO payments (order_id, kind) VALUES ($1, 'refund') -- can be repeated
//
// The predicate of an index, its WHERE clause, is a list of comparisons, each a [sqltext.Column].
// An index covers a row if the values of the row, inserted or default, pass all of them.

// coverage returns whether an index on key covers the row that e inserts into t, for as long as a
// duplicate may come: keySame if one does, keyMissing if none does, and otherwise keyUnknown. t may be nil.
func coverage(e *ir.Effect, t *sqltext.Table, key []string, values Resolver) keyStability {
	if t == nil {
		return keySame
	}
	predicates := t.Predicates[keyName(t, key)]
	if predicates == nil { // the index is not partial
		return keySame
	}
	out := keyMissing // the best index decides, and keySame < keyUnknown < keyMissing
	for _, where := range predicates {
		out = min(out, indexCoverage(e, t, key, where, values))
	}
	return out
}

// IsPartialKey reports whether t has only partial indexes on key, whose columns may be in any order.
func IsPartialKey(t *sqltext.Table, key []string) bool { return t.Predicates[keyName(t, key)] != nil }

// keyName returns the name under which t describes a key. A conflict target may list its columns in any order.
func keyName(t *sqltext.Table, key []string) string {
	name := strings.Join(key, ",")
	for _, declared := range t.Keys {
		if slices.Equal(declared, key) {
			return strings.Join(key, ",")
		}
		if includes(declared, key) && includes(key, declared) {
			name = strings.Join(declared, ",")
		}
	}
	return name
}

// entityCoverage is like coverage for a key that consists of fields. t may be nil.
func entityCoverage(e *ir.Effect, t *sqltext.Table, fields []string, values Resolver) keyStability {
	if t != nil {
		for _, key := range t.Keys {
			if slices.Equal(entityFields(e.Entity, key), fields) {
				return coverage(e, t, key, values)
			}
		}
	}
	return keySame
}

// indexCoverage is like coverage for one partial index, whose predicate is where.
func indexCoverage(e *ir.Effect, t *sqltext.Table, key []string, where []sqltext.Column, values Resolver) keyStability {
	if len(where) == 0 { // the predicate was not understood
		return keyUnknown
	}
	out := keySame
	for _, test := range where {
		testsNull := test.From == sqltext.FromNull
		requiresNullKey := testsNull && test.Op == "is" && slices.Contains(key, test.Name)
		excludesEmpty := test.From == sqltext.FromLiteral && test.Op == "<>" && test.Literal == ""
		switch admitted := admits(where, test, insertedValue(e, t, test.Name, values)); {
		case admitted == ir.No:
			return keyMissing
		case requiresNullKey: // null conflicts with nothing
			return keyMissing
		case testsNull, excludesEmpty:
			// A new row is assumed to pass a test such as deleted_at IS NULL or token <> ''.
		case admitted == ir.Unknown:
			out = keyUnknown
		case heuristic.StateColumn.Matches(test.Name):
			out = keyUnknown // the first row leaves the index when its state changes
		}
	}
	return out
}

// admits returns whether value passes test, which is one comparison of the predicate where: Yes, No or Unknown.
func admits(where []sqltext.Column, test, value sqltext.Column) ir.Outcome {
	isNull := value.From == sqltext.FromNull
	isKnown := isNull || value.From == sqltext.FromLiteral || value.From == sqltext.FromNow

	// Find out whether the value equals the operand of the test, and then apply the operator.
	var matches bool
	switch {
	case !isKnown:
		return ir.Unknown
	case test.InCall: // lower(kind) = 'charge'
		return ir.Unknown
	case test.From == sqltext.FromNull: // IS NULL or IS NOT NULL
		matches = isNull
	case isNull && test.Op == "<>": // it may stand for IS DISTINCT FROM
		return ir.Unknown
	case isNull && test.Op != "is not": // null fails an ordinary comparison
		return ir.No
	case test.From != sqltext.FromLiteral, value.From == sqltext.FromNow: // only literals can be compared
		return ir.Unknown
	default: // IN ('a', 'b') is represented by one comparison for each literal
		matches = slices.ContainsFunc(where, func(other sqltext.Column) bool {
			return other.Name == test.Name && other.Op == test.Op && sqltext.MayEqual(other.Literal, value.Literal)
		})
	}
	switch test.Op {
	case "=", "in", "is":
	case "<>", "not in", "is not":
		matches = !matches
	default:
		return ir.Unknown
	}
	if matches {
		return ir.Yes
	}
	return ir.No
}

// escapesKey reports whether the schema shows that two runs of the insert e do not conflict on key.
func escapesKey(e *ir.Effect, t *sqltext.Table, key []string, values Resolver) bool {
	traits := t.Traits[keyName(t, key)]
	differs := func(column string) bool {
		switch insertedValue(e, t, column, values).From {
		case sqltext.FromNull: // nulls differ, except under NULLS NOT DISTINCT or an expression such as coalesce
			return traits == 0
		case sqltext.FromNow: // the time differs, unless the column or the index rounds it, as to a date
			isInstant := strings.Contains(t.Types[column], "time") && !heuristic.PeriodColumn.Matches(column)
			return isInstant && traits&sqltext.HasExpression == 0
		}
		return false
	}
	return coverage(e, t, key, values) == keyMissing || slices.ContainsFunc(key, differs)
}

// stabilityOfMissing returns the stability of a column of key for which e has no value, or null. t may be nil.
func stabilityOfMissing(e *ir.Effect, t *sqltext.Table, key []string, column string, values Resolver) keyStability {
	if t == nil {
		return keyMissing
	}
	switch traits := t.Traits[keyName(t, key)]; {
	case traits&sqltext.NullsConflict != 0 && insertedValue(e, t, column, values).From == sqltext.FromNull:
		return keySame // UNIQUE NULLS NOT DISTINCT
	case traits&sqltext.HasExpression != 0 && len(key) > 1:
		return keyUnknown // the index may replace the null, as in (order_id, coalesce(line, 0))
	}
	return keyMissing
}

// Uncovers reports whether update takes the row of insert out of every index on which a second insert would conflict.
// It assumes that update selects that row. inserted and updated trace the values of the two statements.
func (m *Model) Uncovers(insert, update *ir.Effect, inserted, updated Resolver) bool {
	t := m.TableOf(insert)
	if t == nil || len(t.Predicates) == 0 { // no partial index is known
		return false
	}
	if insert.Statement == nil || update.Statement == nil {
		return false
	}
	set := withConstants(update, update.Statement.Updates(), updated)
	keepsRow := func(where []sqltext.Column) bool {
		return !slices.ContainsFunc(where, func(c sqltext.Column) bool {
			value, isAssigned := assignmentOf(c.Name, set, update.LineageOf)
			return isAssigned && admits(where, c, value.Column) == ir.No
		})
	}
	for _, key := range t.Keys {
		if stability, _ := stabilityOfKey(insert, insert.Statement, t, key, inserted); stability >= keyMissing {
			continue // a second insert would not conflict on this key anyway
		}
		predicates := t.Predicates[keyName(t, key)]
		if predicates == nil || slices.ContainsFunc(predicates, keepsRow) {
			return false
		}
	}
	return true
}

// insertedValue returns what the new row of e has in a column of t, which may be its default.
func insertedValue(e *ir.Effect, t *sqltext.Table, column string, values Resolver) sqltext.Column {
	unknown := sqltext.Column{From: sqltext.FromUnknown}
	for _, trigger := range t.Triggers {
		if slices.Contains(trigger.Verbs, sqltext.VerbInsert) && trigger.MaySet(column) {
			return unknown
		}
	}
	if e.Statement == nil { // an ORM inserts an entity
		value := fieldFor(e, column)
		if consts := values.Consts(value); len(consts) == 1 && values.Sources(value) == ir.FromConst {
			return sqltext.Column{From: sqltext.FromLiteral, Literal: consts[0]}
		}
		return unknown
	}
	for _, c := range e.Statement.Set {
		switch {
		case c.Name == "": // the statement lists no columns
			return unknown
		case c.Name == column && c.Ref != "default":
			return withConstants(e, []sqltext.Column{c}, values)[0]
		}
	}
	switch def, isDefined := t.Defs[column]; {
	case e.Statement.Partial: // the part of the statement that was not read may set the column
		return unknown
	case !isDefined, def.Generated:
		return unknown
	case def.Default != "":
		return sqltext.Column{From: def.Default, Literal: def.Literal}
	case def.NotNull: // MySQL may store the zero of the type
		return unknown
	}
	return sqltext.Column{From: sqltext.FromNull}
}
