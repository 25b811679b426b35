package outboxrelay

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
)

// A transition is the effect of an update on whether a query selects the row.
type transition uint8

const (
	stillSelected transition = iota
	undetermined
	removed // the row is not selected again
	leased  // the row is selected again after some time
)

// transitionOf returns the effect of mark on the query read.
func (c *checker) transitionOf(read, mark recovery.Statement) transition {
	if mark.Deletes() {
		return removed
	}
	columns, operand := store.Conditions(read.Effect)
	sets := c.assignments(mark)
	if len(columns) == 0 || len(sets) == 0 {
		return undetermined
	}
	alternatives := [][]sqltext.Column{columns}
	if s := read.Effect.Statement; s != nil && len(s.Alternatives) > 0 {
		alternatives = s.Alternatives
	}
	result := stillSelected
	for _, columns := range alternatives {
		t := stillSelected
		if len(columns) == 0 {
			t = undetermined
		}
		for _, set := range sets {
			t = max(t, c.columnTransition(read, columns, operand, set))
		}
		if t == stillSelected {
			return t
		}
		result = max(result, t)
	}
	return result
}

func (c *checker) columnTransition(read recovery.Statement, columns []sqltext.Column, operand func(sqltext.Column) *ir.Lineage, set valueflow.Assignment) transition {
	t, wanted := stillSelected, []string(nil)
	for _, col := range columns {
		switch {
		case !store.SameColumn(set.Name, col.Name):
		case recovery.IsUpperBound(col) && !slices.Equal(set.Consts, []string{null}):
			return leased
		case col.Op == "=" || col.Op == "in" || col.Op == "is":
			t, wanted = max(t, removed), append(wanted, c.constants(read, col, operand)...)
		case col.Op == "<>" || col.Op == "not in":
			t = max(t, undetermined)
		}
	}
	if len(set.Consts) > 0 && !slices.ContainsFunc(set.Consts, func(v string) bool { return !slices.Contains(wanted, strings.ToLower(v)) }) {
		return stillSelected
	}
	return t
}

const null = "null"

// constants returns the values, in lower case, that s compares or assigns to col.
func (c *checker) constants(s recovery.Statement, col sqltext.Column, operand func(sqltext.Column) *ir.Lineage) []string {
	var values []string
	switch tracer := c.guards.From; {
	case col.From == sqltext.FromNull:
		values = []string{null}
	case col.From == sqltext.FromLiteral:
		values = []string{col.Literal}
	case col.From == sqltext.FromParam && tracer.At(s.Path, operand(col)) == ir.FromConst:
		values = slices.Clone(tracer.ConstsAt(s.Path, operand(col)))
	}
	for i := range values {
		values[i] = strings.ToLower(values[i])
	}
	return values
}

// assignments returns the columns that mark sets.
func (c *checker) assignments(mark recovery.Statement) []valueflow.Assignment {
	e := *mark.Effect
	e.Op = catalog.Update
	s, operand := e.Statement, e.LineageOf
	var out []valueflow.Assignment
	if s == nil {
		s, operand = e.BuilderStatement()
		fields, _ := c.guards.From.FieldsAt(mark.Path, e.Data.Whole)
		out = slices.Clone(fields)
	}
	if s != nil {
		for _, col := range s.Set {
			if col.From != sqltext.FromColumnRef {
				out = append(out, valueflow.Assignment{Name: col.Name, Consts: c.constants(mark, col, operand)})
			}
		}
	}
	return out
}

// isReclaimed reports whether another statement may return to the rows that claim has
// taken: it selects rows by their age or by the state that claim sets.
func (c *checker) isReclaimed(r *recovery.Relay, claim recovery.Statement) bool {
	sets := c.assignments(claim)
	return !claim.Deletes() && len(c.index.StatementsOn(r.Table, func(s recovery.Statement) bool {
		own := slices.ContainsFunc(r.Reads, func(read recovery.Statement) bool { return read.Is(s) })
		if own || s.Is(claim) || s.Inserts() || s.Deletes() || recovery.ComparesKey(s) || !s.Changes() && !s.Many || c.pass.Prog.Handlers.IsDeadCode(s.Leaf().Func) {
			return false
		}
		columns, operand := store.Conditions(s.Effect)
		return recovery.ComparesAge(s) || slices.ContainsFunc(columns, func(col sqltext.Column) bool {
			return slices.ContainsFunc(sets, func(set valueflow.Assignment) bool {
				return store.SameColumn(set.Name, col.Name) && c.columnTransition(s, columns, operand, set) == stillSelected
			})
		})
	})) > 0
}
