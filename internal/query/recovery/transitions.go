package recovery

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// A Transition is the effect of an update on whether a query selects the row.
type Transition uint8

// The transitions.
const (
	StillSelected Transition = iota
	Undetermined
	Removed // the row is not selected again
	Leased  // the row is selected again after some time
)

// Transition returns the effect of mark on the query read.
func (s *Steps) Transition(read, mark Statement) Transition {
	if mark.Deletes() {
		return Removed
	}
	columns, operand := store.Conditions(read.Effect)
	sets := s.assignments(mark)
	if len(columns) == 0 || len(sets) == 0 {
		return Undetermined
	}
	result := StillSelected
	for _, columns := range alternativesOf(read.Effect) {
		t := StillSelected
		if len(columns) == 0 {
			t = Undetermined
		}
		for _, set := range sets {
			t = max(t, s.columnTransition(read, columns, operand, set))
		}
		isExcluded := func(set valueflow.Assignment) bool { return s.excludes(read, required(columns), set) }
		if t == Leased && slices.ContainsFunc(sets, isExcluded) { // it stays hidden when its time has come
			t = Removed
		}
		if t == StillSelected {
			return t
		}
		result = max(result, t)
	}
	if result == Removed && s.selectsByAge(read, sets) {
		return Undetermined
	}
	return result
}

// selectsByAge reports whether read selects an old row whatever the given assignments store:
//
//	WHERE sent_at IS NULL AND (owner IS NULL OR created_at < $1) -- after SET owner = $2
func (s *Steps) selectsByAge(read Statement, sets []valueflow.Assignment) bool {
	sql := read.Effect.Statement
	if sql == nil {
		return false
	}
	hasValue := func(column string) bool { // the comparison fails for NULL
		t := s.index.prog.Store.TableOf(read.Effect)
		return heuristic.WriteTimeColumn.Matches(column) || t != nil && slices.Contains(t.Filled, column)
	}
	given := func(isOld sqltext.Match) sqltext.Match {
		return sql.Where.Evaluate(func(c sqltext.Column) sqltext.Match {
			switch {
			case assigns(sets, c.Name):
				return sqltext.Fails
			case IsUpperBound(c) && hasValue(c.Name):
				return isOld
			}
			return sqltext.MayPass
		})
	}
	return given(sqltext.MayPass) > given(sqltext.Fails)
}

func (s *Steps) columnTransition(read Statement, columns []sqltext.Column, operand func(sqltext.Column) *ir.Lineage, set valueflow.Assignment) Transition {
	t, wanted := StillSelected, []string(nil)
	for _, col := range columns {
		switch {
		case !store.SameColumn(set.Name, col.Name):
		case IsUpperBound(col) && !slices.Equal(set.Consts, []string{null}):
			return Leased
		case isEquality(col.Op):
			t, wanted = max(t, Removed), append(wanted, s.index.constants(read.Query, col, operand)...)
		case col.Op == "<>" || col.Op == "not in":
			t = max(t, Undetermined)
			if len(set.Consts) == 1 && hasFold(s.index.constants(read.Query, col, operand), set.Consts[0]) {
				t = Removed
			}
		}
	}
	if len(set.Consts) > 0 && !slices.ContainsFunc(set.Consts, func(v string) bool { return !slices.Contains(wanted, strings.ToLower(v)) }) {
		return StillSelected
	}
	return t
}

// required returns the comparisons that no other operand of an OR makes optional.
func required(columns []sqltext.Column) []sqltext.Column {
	return slices.DeleteFunc(slices.Clone(columns), func(c sqltext.Column) bool { return c.Bypass != sqltext.NoBypass })
}

// excludes reports whether the value of set is known to fail the given comparisons of read.
func (s *Steps) excludes(read Statement, columns []sqltext.Column, set valueflow.Assignment) bool {
	_, operand := store.Conditions(read.Effect)
	return s.isResolved(read, columns, set) && s.columnTransition(read, columns, operand, set) == Removed
}

// setsAside reports whether mark is known to assign a value that the query never selects.
func (s *Steps) setsAside(mark Statement) bool {
	columns, _ := store.Conditions(s.Reads[0].Effect)
	return slices.ContainsFunc(s.assignments(mark), func(set valueflow.Assignment) bool {
		return s.excludes(s.Reads[0], required(columns), set)
	})
}

// isResolved reports whether the value of set is known, and so are those with which read compares its column.
func (s *Steps) isResolved(read Statement, columns []sqltext.Column, set valueflow.Assignment) bool {
	_, operand := store.Conditions(read.Effect)
	isUnread := func(c sqltext.Column) bool {
		return store.SameColumn(set.Name, c.Name) && len(s.index.constants(read.Query, c, operand)) == 0
	}
	return isFixed(set) && !slices.ContainsFunc(columns, isUnread)
}

// assignments returns the columns that mark sets.
func (s *Steps) assignments(mark Statement) []valueflow.Assignment {
	e := *mark.Effect
	e.Op = catalog.Update
	sql, operand := e.Statement, e.LineageOf
	var out []valueflow.Assignment
	if sql == nil {
		sql, operand = e.BuilderStatement()
		fields, _ := s.index.tracer.FieldsAt(mark.Path, e.Data.Whole)
		out = slices.DeleteFunc(slices.Clone(fields), func(a valueflow.Assignment) bool { return a.Unchanged })
	}
	if sql != nil {
		for _, col := range sql.Set {
			switch {
			case col.From == sqltext.FromColumnRef:
			case slices.ContainsFunc(sql.Branchings, func(b sqltext.Branching) bool { return b.Name == col.Name }):
				// The statement chooses the value, so neither its constants nor the time are certain.
				out = append(out, valueflow.Assignment{Name: col.Name, From: s.index.tracer.At(mark.Path, operand(col)) | ir.FromStored})
			default:
				from, consts := s.index.tracer.At(mark.Path, operand(col)), s.index.constants(mark.Query, col, operand)
				out = append(out, valueflow.Assignment{Name: col.Name, From: from, Consts: consts})
			}
		}
	}
	return out
}

func assigns(sets []valueflow.Assignment, column string) bool {
	return slices.ContainsFunc(sets, func(a valueflow.Assignment) bool { return store.SameColumn(a.Name, column) })
}

// filtersOn reports whether the condition of read mentions a column.
func filtersOn(read Statement, column string) bool {
	return slices.ContainsFunc(store.ConditionColumns(read.Effect), func(name string) bool { return store.SameColumn(column, name) })
}

// hides reports whether set gives a column a value that read does not ask for.
func (s *Steps) hides(read Statement, set valueflow.Assignment) bool {
	if columns, operand := store.Conditions(read.Effect); len(columns) > 0 {
		return s.columnTransition(read, columns, operand, set) == Removed
	}
	return filtersOn(read, set.Name) && !slices.ContainsFunc(set.Consts, func(v string) bool { return hasFold(store.ConditionKeys(read.Effect), v) })
}

// completes reports whether mark deletes the row, or changes a state by which the relay selects it.
func (s *Steps) completes(mark Statement) bool {
	return mark.Deletes() || slices.ContainsFunc(s.assignments(mark), func(a valueflow.Assignment) bool { return s.hides(s.Reads[0], a) })
}

// skips reports whether the relay cannot select the row that insert adds, because it asks for
// another state.
func (s *Steps) skips(insert Statement) bool {
	sets := s.index.rowAfter(insert.Query)
	sets = slices.DeleteFunc(slices.Clone(sets), func(a valueflow.Assignment) bool {
		return slices.Contains(a.Consts, "") || slices.Contains(a.Consts, "0") // an ORM may replace it by a default
	})
	return !slices.ContainsFunc(s.Reads, func(read Statement) bool {
		sql := read.Effect.Statement
		if sql != nil && (sql.Partial || len(sql.Alternatives) > 0) {
			return true // its condition is not fully known
		}
		return s.index.mayReturnRow(read.Query, sets) && !s.selectsOnlySent(read, sets)
	})
}
