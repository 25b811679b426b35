package recovery

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// This file decides whether a query returns the row that a write leaves.

// selectsUnmarked reports whether the filter of r is known, and requires no state other
// than the defaults of a row that write inserts, or a NULL that it assigns.
func selectsUnmarked(r Query, write *ir.Effect, sets []valueflow.Assignment) bool {
	conditions, _ := store.Conditions(r.Effect)
	if s := r.Effect.Statement; (s == nil && len(conditions) == 0) || (s != nil && s.Partial) {
		return false
	}
	_, complete := write.Columns()
	return !slices.ContainsFunc(conditions, func(c sqltext.Column) bool {
		switch i := slices.IndexFunc(sets, func(a valueflow.Assignment) bool { return store.SameColumn(a.Name, c.Name) }); {
		case c.Op == "<" || c.Op == "<=": // a due time or a limit on attempts
			return false
		case i >= 0:
			return c.From != sqltext.FromNull || sets[i].From != ir.FromConst
		}
		return write.Op != catalog.Insert || !complete
	})
}

func (p *Index) mayReturnRow(r Query, sets []valueflow.Assignment) bool {
	found, _ := p.matchRow(r, sets)
	return found
}

// matchRow reports whether r may return a row with the given assignments, and which
// of the assigned constants it selects.
func (p *Index) matchRow(r Query, sets []valueflow.Assignment) (found bool, in []string) {
	columns, of := store.Conditions(r.Effect)
	for _, s := range sets {
		var asked []string
		known := true
		// WHERE run_at IS NULL OR run_at <= now()
		fallsDue := slices.ContainsFunc(columns, func(c sqltext.Column) bool {
			return store.SameColumn(s.Name, c.Name) && IsUpperBound(c)
		})
		for _, c := range columns {
			if !store.SameColumn(s.Name, c.Name) {
				continue
			}
			values := p.comparedConstants(r, c, of)
			switch {
			case c.Op == "is" && c.From == sqltext.FromNull && s.From.Has(ir.FromNondeterministic) && !fallsDue:
				return false, nil
			case c.Op != "=" && c.Op != "in" || len(values) == 0:
				known = false
			}
			asked = append(asked, values...)
		}
		if !known || len(asked) == 0 || s.From != ir.FromConst || len(s.Consts) == 0 {
			continue
		}
		same := slices.DeleteFunc(slices.Clone(s.Consts), func(v string) bool { return !hasFold(asked, v) })
		if len(same) == 0 {
			return false, nil
		}
		if len(s.Consts) == 1 { // otherwise both may come from one table of all states
			in = append(in, same...)
		}
	}
	return true, in
}

// comparedConstants returns the constants that q compares column c with, or nil if
// they are unknown.
func (p *Index) comparedConstants(q Query, c sqltext.Column, operand func(sqltext.Column) *ir.Lineage) []string {
	switch {
	case c.From == sqltext.FromLiteral:
		return []string{c.Literal}
	case c.From == sqltext.FromParam && p.tracer.At(q.Path, operand(c)) == ir.FromConst:
		return p.tracer.ConstsAt(q.Path, operand(c))
	}
	return nil
}

func hasFold(list []string, s string) bool {
	return slices.ContainsFunc(list, func(x string) bool { return strings.EqualFold(x, s) })
}
