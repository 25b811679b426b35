// Package assignstatefix repairs the findings of assignstate.
//
// A guard makes a write skip a late message. That is right only if it is known which of two
// messages is the later, and if nothing else in the skipped one is needed. The order comes from a
// version (version.go) or from declared states (states.go); a guess at either is only proposed
// (propose.go). The guard is a condition of the statement, or a return before a loaded row is
// changed (loaded.go).
package assignstatefix

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/rewrite"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// A write is the write of a finding, with the settings for its table and column.
type write struct {
	*facts.RowWrite
	table  catalog.Table
	column catalog.Column
	// call is the call that the finding points at, which may be in a caller of the statement, or nil.
	call *edit.Site
}

// Fix guards a write against late messages.
func Fix(p *edit.Package, f *finding.Finding) []finding.Fix {
	if f.Category == category.ArrivalTime {
		return fix.Decline("the fix cannot put event times into a column that holds times of arrival")
	}
	if f.Category == category.Unvalidated {
		return fix.Decline("it is not known that the order of these messages matters")
	}
	if f.Overwrite == nil {
		return nil
	}
	row, err := facts.RowWriteOf(p, f)
	if err != nil {
		return fix.Declined(err)
	}
	w := &write{RowWrite: row, table: facts.Of(p).Catalog().Table(row.Table), call: p.CallAt(f.Pos)}
	w.column = w.table.Column(w.Column)
	sender, hasNoVersion := facts.CoarseSender(f, w.Versions()...)
	switch {
	case w.column.Increasing:
		return w.keepGreater()
	case hasNoVersion && w.column.HasStates():
		return w.guardStates()
	case hasNoVersion:
		reason := "the time of " + sender.Name + "'s events has only whole seconds, so it does not order them"
		return append(fix.Decline(reason), w.proposeStates(reason)...)
	case w.column.HasStates() && w.table.Version != "":
		return firstOffered(w.guardVersion(), w.guardStates())
	case w.column.HasStates() && w.leavesStatesUnordered() && f.Category == category.Unguarded:
		return firstOffered(w.guardStates(), w.guardUndeclared())
	case w.column.HasStates():
		return w.guardStates()
	case w.table.Version != "":
		return w.guardVersion()
	case f.Category != category.Unguarded:
		return fix.Decline("the fix does not correct an existing guard")
	}
	return w.guardUndeclared()
}

// firstOffered returns the first result that is a fix, or else the first.
func firstOffered(results ...[]finding.Fix) []finding.Fix {
	return results[max(0, slices.IndexFunc(results, func(r []finding.Fix) bool { return fix.Offered(r) != nil }))]
}

// isField reports whether w assigns to a field of a loaded row, rather than running a statement.
func (w *write) isField() bool { return len(w.Calls) == 0 }

// update returns the statement of w, unless skipping it would lose or split the work of a message.
func (w *write) update() (rewrite.Update, error) {
	u, err := rewrite.Amend(w.Site)
	if library := w.LibraryWithoutSQL(); err != nil && library != "" { // err would speak of SQL
		return nil, errors.New("the fix cannot add this guard to a write of " + library)
	}
	if err != nil {
		return nil, err
	}
	return u, cmp.Or(checkAbsolute(cmp.Or(u.RelativeColumn(), w.RelativeColumn())), w.CheckAlone(nil))
}

func checkAbsolute(relativeColumn string) error {
	if relativeColumn == "" {
		return nil
	}
	column := "the column " + relativeColumn
	if relativeColumn == facts.UnnamedColumn {
		column = "a column"
	}
	return errors.New("the new value of " + column + " depends on the stored one, so a guard that skips an out-of-order message would lose its change")
}

var (
	errShared  = errors.New("the fix cannot show that only handlers run this write, and a guard would block other code too")
	errCounted = errors.New("the code counts the changed rows, and the fix cannot tell an out-of-order message from a missing row")
)

// condition returns a test of a stored column, which also admits NULL unless the schema rules that out.
func (w *write) condition(column, stored string, tests ...string) string {
	if !w.ColumnOf(column).NotNull {
		tests = slices.Insert(tests, 0, stored+" IS NULL")
	}
	if len(tests) == 1 {
		return tests[0]
	}
	return "(" + strings.Join(tests, " OR ") + ")"
}

// offerUpdate returns the changes to a statement as a fix, together with those that change has already.
func (w *write) offerUpdate(change *edit.Change, u rewrite.Update, message string, assumptions ...string) []finding.Fix {
	if query, ok := u.(*rewrite.SQL); ok && w.Site.IsBySqlc() {
		if err := query.ApplyToQuery(change); err != nil {
			return fix.Declined(err)
		}
		return change.Unsafe(message, append(w.assumptions(assumptions), "sqlc generates the same parameters for the changed query")...)
	}
	if rewrite.IsGormUpdate(w.Site) {
		assumptions = append(assumptions, "the model's hooks may run for a row that is skipped")
	}
	if !change.IsEmpty() {
		u.Apply(change.In(w.Site.File))
		assumptions = append(assumptions, "no other module calls the functions that get a new parameter")
		return change.Unsafe(message, w.assumptions(assumptions)...)
	}
	e := w.Site.Edits()
	u.Apply(e)
	return w.offer(e, message, assumptions...)
}

// offer returns a fix, which is safe only if the settings name the table and its schema was read.
func (w *write) offer(e *edit.Edits, message string, assumptions ...string) []finding.Fix {
	return edit.Assuming(e.Safe(message), w.assumptions(assumptions)...)
}

// assumptions appends those of each guard.
func (w *write) assumptions(assumptions []string) []string {
	if w.table.Name == catalog.AnyTable {
		assumptions = append(assumptions, "the default table settings apply to this table")
	}
	if w.Schema() == nil {
		assumptions = append(assumptions, "the table, whose schema was not found, accepts the compared values and stores them unchanged")
	}
	if !facts.Of(w.Site.Package).IsWhole() {
		assumptions = append(assumptions, "other packages make this write only to handle messages")
	}
	return assumptions
}
