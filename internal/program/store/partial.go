package store

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// coverage reports whether the indexes on key hold the row that e inserts, for as long as a
// duplicate may come: keySame if one does, keyMissing if none does, and otherwise keyUnknown.
func coverage(e *ir.Effect, t *sqltext.Table, key []string, a Resolver) keyStability {
	predicates := t.Predicates[strings.Join(key, ",")]
	if predicates == nil {
		return keySame
	}
	out := keyMissing
	for _, where := range predicates {
		out = min(out, satisfies(e, t, key, where, a))
	}
	return out
}

// entityCoverage is like coverage for a key that consists of fields. t may be nil.
func entityCoverage(e *ir.Effect, t *sqltext.Table, fields []string, a Resolver) keyStability {
	if t != nil {
		for _, key := range t.Keys {
			if slices.Equal(entityFields(e.Entity, key), fields) {
				return coverage(e, t, key, a)
			}
		}
	}
	return keySame
}

// satisfies is like coverage for the comparisons of one partial index.
func satisfies(e *ir.Effect, t *sqltext.Table, key []string, where []sqltext.Column, a Resolver) keyStability {
	out := keySame
	if len(where) == 0 {
		out = keyUnknown
	}
	for _, c := range where {
		value, known := insertedConstant(e, c.Name, a)
		listed := slices.ContainsFunc(where, func(other sqltext.Column) bool {
			return other.Name == c.Name && other.Op == c.Op && other.Literal == value
		})
		wanted := c.Op == "=" || c.Op == "in"
		switch {
		case c.From == sqltext.FromNull && c.Op == "is" && slices.Contains(key, c.Name): // null conflicts with nothing
			return keyMissing
		case c.From == sqltext.FromNull, c.From == sqltext.FromLiteral && c.Op == "<>" && c.Literal == "":
			// The index leaves out deleted rows, or those without a key.
		case wanted && leavesNull(e, t, c.Name):
			return keyMissing
		case !known, c.From != sqltext.FromLiteral:
			out = keyUnknown
		case !wanted && c.Op != "<>" && c.Op != "not in":
			out = keyUnknown // only equality and membership are evaluated
		case listed != wanted:
			return keyMissing
		case heuristic.StateColumn.Matches(c.Name):
			out = keyUnknown // the first row leaves the index when its state changes
		}
	}
	return out
}

// leavesNull reports whether the statement of e omits a column of t that has no constant default.
func leavesNull(e *ir.Effect, t *sqltext.Table, column string) bool {
	if e.Statement == nil || e.Statement.Partial || !slices.Contains(t.Columns, column) {
		return false
	}
	maySet := func(c sqltext.Column) bool { return c.Name == column || c.Name == "" }
	return !slices.ContainsFunc(e.Statement.Set, maySet) && !slices.Contains(t.Fixed, column)
}

// insertedConstant returns the constant that e stores in a column, if there is one.
func insertedConstant(e *ir.Effect, column string, a Resolver) (string, bool) {
	if e.Statement == nil {
		value := fieldFor(e, column)
		values := a.Consts(value)
		return strings.Join(values, ""), len(values) == 1 && a.Sources(value) == ir.FromConst
	}
	for _, c := range withConstants(e, e.Statement.Set, a) {
		if c.Name == column && c.From == sqltext.FromLiteral {
			return c.Literal, true
		}
	}
	return "", false
}
