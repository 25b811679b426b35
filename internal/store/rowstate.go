package store

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/sqltext"
	"github.com/deliverylint/deliverylint/internal/valueflow"
)

// Stored says which columns of a row a write sets, of a new one or of one that is there.
func Stored(e *ir.Effect, a PartAsker) []valueflow.Assignment {
	if s := e.Statement; s != nil && s.Verb == sqltext.VerbInsert {
		var out []valueflow.Assignment
		for _, c := range s.Set {
			if x := assigned(c, e.LineageOf, a); x != nil {
				out = append(out, *x)
			}
		}
		return out
	}
	if e.Statement == nil && (e.Op == catalog.Insert || e.Op == catalog.Upsert) && e.Data.Whole != nil {
		parts, _ := a.Parts(e.Data.Whole)
		return parts
	}
	if o := Overwrites(e, a); o != nil {
		return o.Sets
	}
	return nil
}

// Conditions are the columns that a statement, or a builder's chain, compares, and what says
// with what.
func Conditions(e *ir.Effect) ([]sqltext.Column, func(sqltext.Column) *ir.Lineage) {
	s, lineage := e.Statement, e.LineageOf
	if s == nil {
		update := *e // whose conditions are written like a query's
		update.Op = catalog.Update
		s, lineage = update.Chained()
	}
	if s == nil {
		return nil, nil
	}
	return s.Compared, lineage
}

// SameColumn: a field, or a column, is stored in a column, by their names.
func SameColumn(field, column string) bool {
	return column != "" && field != "" && heuristic.NamesColumn(field, column)
}

// OnlyCounts: an update adds to numbers, and says nothing of how far a row is.
func OnlyCounts(e *ir.Effect) bool {
	s := e.Statement
	if s == nil {
		s, _ = e.Chained()
	}
	return s != nil && s.Verb == sqltext.VerbUpdate && len(s.Set) > 0 && !slices.ContainsFunc(s.Set, func(c sqltext.Column) bool { return c.From != sqltext.FromDelta })
}
