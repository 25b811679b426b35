package requirements

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
)

// An update is what a write does to an existing row, in one form for SQL, query builders and documents.
type update struct {
	sets, compared []sqltext.Column
	// others says whether the columns that are not in sets are assigned too.
	others ir.Outcome
	// alternatives holds the comparisons of each operand if the condition is a disjunction.
	alternatives [][]sqltext.Column
	// partial reports whether a part of the condition was not read.
	partial bool
	// overwrite traces the values. It is nil if they are unknown, or are sums.
	overwrite *store.Overwrite
}

// update describes w on first use.
func (w *write) update() *update {
	if w.assigned == nil {
		w.assigned = &update{others: ir.No, overwrite: store.AnyOverwrite(w.Effect, w.data)}
		if s := w.Effect.Statement; s != nil {
			w.assigned.readSQL(s)
		} else if changesRows(w.Effect) {
			w.assigned.readAssignments(w.Effect)
			w.assigned.readFilters(w.Effect)
		}
	}
	return w.assigned
}

func (u *update) readSQL(s *sqltext.Statement) {
	u.partial = s.Partial
	switch {
	case s.Verb == sqltext.VerbUpdate:
		u.sets, u.compared, u.alternatives = s.Set, s.Compared, s.Alternatives
	case s.Conflict == sqltext.ConflictUpdate:
		u.sets, u.compared = s.ConflictSet, s.ConflictCompared
	case s.Conflict == sqltext.ConflictReplace:
		u.others = ir.Yes
		return
	case s.Verb == sqltext.VerbInsert, s.Verb == sqltext.VerbDelete, s.Verb == sqltext.VerbTruncate:
		return
	}
	if s.Partial || !u.namesAll() {
		u.others = ir.Unknown
	}
}

func (u *update) namesAll() bool {
	return len(u.sets) > 0 && !slices.ContainsFunc(u.sets, func(c sqltext.Column) bool { return c.Name == "" })
}

// changesRows reports whether e, which has no SQL text, may assign to an existing row.
func changesRows(e *ir.Effect) bool {
	switch e.Op {
	case catalog.Delete:
		return false
	case catalog.Insert, catalog.Conditional:
		return e.Data.Overwrites
	}
	return !classify.IgnoresDuplicates(e)
}

func (u *update) readAssignments(e *ir.Effect) {
	if s, _ := e.BuilderStatement(); s != nil && e.Data.Whole == nil {
		u.sets = slices.DeleteFunc(slices.Clone(s.Set), func(c sqltext.Column) bool { return c.From == sqltext.FromColumnRef })
	}
	names, _ := e.Columns()
	names = slices.Concat(names, e.Data.Operators)
	if u.overwrite != nil {
		for _, set := range u.overwrite.Sets {
			names = append(names, set.Name)
		}
	}
	if len(e.Data.Only) > 0 {
		names = e.Data.Only
	}
	for _, name := range names {
		if !strings.HasPrefix(name, "$") {
			u.sets = append(u.sets, sqltext.Column{Name: name, From: sqltext.FromUnknown})
		}
	}
	switch isLoaded := u.overwrite != nil && u.overwrite.Loaded && e.Entity != nil; {
	case len(e.Data.Only) > 0:
	case len(e.Data.Except) == 0 && (e.Op == catalog.Save || isLoaded):
		u.others = ir.Yes
	case len(e.Data.Except) > 0, !u.namesAll():
		u.others = ir.Unknown
	}
}

func (u *update) readFilters(e *ir.Effect) {
	filter := store.FilterOf(e)
	u.partial = filter.Unread > 0
	for _, c := range filter.Comparisons {
		applies := ir.Yes
		if u.overwrite != nil {
			applies = u.overwrite.Applies(c.Column)
		}
		if applies == ir.Yes {
			u.compared = append(u.compared, c.Column)
		}
		u.partial = u.partial || applies == ir.Unknown
	}
	if u.overwrite != nil && e.Data.InRequest { // its condition is a value, which has to be traced
		for _, c := range u.overwrite.Conditions() {
			u.compared = append(u.compared, c.Column)
		}
	}
}

// set returns the assignment to a column, or the zero Column.
func (u *update) set(column string) sqltext.Column {
	for _, c := range u.sets {
		if catalog.SameName(c.Name, column) {
			return c
		}
	}
	return sqltext.Column{}
}

func (u *update) assigns(column string) ir.Outcome {
	if u.set(column).Name != "" {
		return ir.Yes
	}
	return u.others
}
