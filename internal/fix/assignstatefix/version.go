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
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file guards a write by a version or an event time:
//
//	UPDATE products SET price = $2, version = $3 WHERE id = $1 AND version <= $3
//
// An equal value is written, for two reasons. A row that has had no message yet may hold 0, and must
// accept version 0. And two events may have the same time.
//
// Zero is a version like any other, so a message without a version counts as the oldest. The fix declines
// where the code shows such messages, and otherwise assumes that there are none.

const versionMessage = "skip the write if the message is older than the row"

// guardVersion compares the column that the settings declare.
func (w *write) guardVersion() []finding.Fix {
	column := w.table.Version
	if copied := w.copied(column); copied != "" {
		return edit.Assuming(w.compareVersion(copied, nil), "every message has a value for "+copied+", since one without it would be skipped", noOtherWriter(copied))
	}
	versions := w.Versions()
	if i := slices.IndexFunc(versions, func(v facts.Version) bool { return catalog.SameName(v.Path, column) }); i >= 0 {
		versions = versions[i:]
		versions[0].Doubt = "" // the declared column is named after it
	}
	if len(versions) == 0 {
		return fix.Decline(w.whyNoVersion(" that it could store in " + column))
	}
	v := versions[0]
	if v.Doubt != "" {
		return proposeField(versions)
	}
	if _, foreign := w.WritersOf(column, v.Message); !isAboutRow(v) && (foreign > 0 || w.table.Name == catalog.AnyTable) {
		return fix.Decline(v.Name() + " may count the changes of something other than this row")
	}
	return w.compareVersion(column, &v)
}

// isAboutRow reports whether v, if it orders its messages, orders the changes of the row. A declared
// time is comparable across entities, and a counter is not.
func isAboutRow(v facts.Version) bool {
	isTime := edit.IsTime(v.Type) || v.IsDeclaredTime
	return v.IsOfRow || v.Declared && isTime
}

// whyNoVersion says why the message has no field that a guard can compare. purpose may complete that clause.
func (w *write) whyNoVersion(purpose string) string {
	if err := w.CheckVersionIsSet("", nil); err != nil {
		return err.Error()
	}
	return "the fix found no version or event time in the message" + purpose
}

// guardUndeclared guards a table without settings if the message shows its version, and otherwise proposes settings.
func (w *write) guardUndeclared() []finding.Fix {
	versions := w.Versions()
	if len(versions) == 0 {
		return w.proposeOrder()
	}
	isStored := func(v facts.Version) bool { return w.columnWith(v) != "" }
	v := versions[max(0, slices.IndexFunc(versions, isStored))]
	if derived := w.columnComputedFrom(v); derived != "" && !isStored(v) {
		form := "a form that may not order the messages"
		if w.stored(derived).Type == nil {
			form = "a way that the fix cannot repeat in a guard"
		}
		reason := "the write stores " + v.Name() + " in " + derived + " in " + form + ", and a second column would leave the existing rows unprotected"
		return append(fix.Decline(reason), w.proposeStates(reason)...)
	}
	column, added, isProven := w.columnFor(v)
	fixes := w.compareVersion(column, added)
	if rival := w.Rivals().Unordered; rival != "" && added != nil && fix.Offered(fixes) != nil {
		return w.proposeColumn("the write at "+rival+" also sets "+w.Column+", without a version", column, v.Name())
	}
	switch {
	case len(fixes) == 0:
		return nil
	case fix.Offered(fixes) == nil && added == nil: // a declaration of the column vouches for the statements that were not read
		reason := fixes[0].Declined.Reason
		return slices.Concat(fixes, w.proposeColumn(reason, column, v.Name()), w.proposeStates(reason))
	case fix.Offered(fixes) == nil: // an order of states may get around the obstacle
		return append(fixes, w.proposeStates(fixes[0].Declined.Reason)...)
	case v.Doubt != "" && added != nil:
		return proposeField(versions)
	case v.Doubt != "":
		return w.proposeColumn(doubtAbout(v), column, v.Name())
	case !isAboutRow(v):
		return w.proposeColumn(v.Name()+" may belong to something other than this one row", column, v.Name())
	case !isProven:
		return w.proposeColumn(column+" may hold other values than "+v.Name(), column, v.Name())
	case added == nil:
		return edit.Assuming(fixes, grows(v), noOtherWriter(column))
	case fixes[0].Column != nil && w.ColumnOf(namesakeOf(v)).Name != "": // only the user knows whether that column is meant for v
		return append(fixes, w.proposeColumn("the fix adds a column", w.ColumnOf(namesakeOf(v)).Name, v.Name())...)
	}
	return fixes
}

func grows(v facts.Version) string {
	return "every message has " + v.Name() + ", which grows with each change of its row"
}

func noOtherWriter(column string) string { return "no other service or script writes " + column }

// namesakeOf returns the column that is named after a version, such as occurred_at.
func namesakeOf(v facts.Version) string {
	return strings.Join(heuristic.Words(heuristic.Unqualified(v.Path)), "_")
}

// columnWith returns the column in which w already stores a version, or "".
func (w *write) columnWith(v facts.Version) string {
	for _, name := range w.Copied {
		stored := w.stored(name)
		// A function that gets the version in a struct may show only the column's name.
		isNamesake := !v.InScope && catalog.SameName(name, namesakeOf(v))
		if v.InScope && stored.Text == v.Text || w.IsCopyOf(stored.Expr, v) || isNamesake {
			return w.copied(name)
		}
	}
	return ""
}

// columnComputedFrom returns a column of w whose value depends on a version, or "".
func (w *write) columnComputedFrom(v facts.Version) string {
	if i := slices.IndexFunc(w.Copied, func(name string) bool { return w.DependsOn(name, v) }); i >= 0 {
		return heuristic.Unqualified(w.Copied[i])
	}
	return ""
}

// columnFor chooses the column for a version. added is nil if the write stores it there already.
// isProven reports whether the column is known to hold nothing else.
func (w *write) columnFor(v facts.Version) (column string, added *facts.Version, isProven bool) {
	if column = w.columnWith(v); column != "" { // a new column would be empty in the existing rows
		_, foreign := w.WritersOf(column, v.Message)
		return column, nil, foreign == 0 && !catalog.SameName(column, w.Column)
	}
	column, added = namesakeOf(v), &v
	same, foreign := w.WritersOf(column, v.Message)
	isProven = foreign == 0 && same > 0 && !catalog.SameName(column, w.Column)
	if edit.IsTime(v.Type) && (w.Schema() == nil || heuristic.ModificationTime.Matches(column)) {
		isProven = false // scripts and the triggers of other tables often set such a column
	}
	_, unreachable := w.inScope(w.Site.Change(), added)
	canAddColumn := unreachable == nil && !w.isField() && !rewrite.IsGormUpdate(w.Site)
	if !canAddColumn || isProven && w.CheckVersionColumn(column, v.Type, false) == nil {
		return column, added, isProven
	}
	column = "event_version"
	if edit.IsTime(v.Type) || v.IsDeclaredTime {
		column = "event_time"
	}
	if w.Rivals().SetOtherColumns { // a newer price must not make a rename look late
		column = w.Column + "_" + column
	}
	_, foreign = w.WritersOf(column, v.Message)
	return column, &v, foreign == 0 && w.ColumnOf(column).Name == ""
}

// copied returns the write's name for a column if it takes that from the message, or "".
func (w *write) copied(column string) string {
	if i := slices.IndexFunc(w.Copied, func(name string) bool { return catalog.SameName(name, column) }); i >= 0 {
		return heuristic.Unqualified(w.Copied[i])
	}
	return ""
}

// stored returns the Go value that w stores in a column. Its type is nil if it is not known.
func (w *write) stored(column string) facts.Operand {
	if w.isField() {
		if row, err := w.loadedRow(); err == nil {
			return row.assigned(column)
		}
	} else if u, _ := w.update(); u != nil {
		return u.Stored(column)
	}
	return facts.Operand{}
}

// compareVersion guards w by a column. If added is not nil, w must first be made to store that there.
func (w *write) compareVersion(column string, added *facts.Version) []finding.Fix {
	if states, ok := w.StatesOfOtherCallers(); !ok || states != nil {
		return fix.Declined(errShared)
	}
	if err := w.CheckVersionIsSet(column, added); err != nil {
		return fix.Declined(err)
	}
	if w.isField() {
		return w.returnIfOlder(column, added)
	}
	column = cmp.Or(w.ColumnOf(column).Name, column)
	u, err := w.update()
	if err != nil {
		return fix.Declined(err)
	}
	if w.CountsRows() { // this would remain after any other obstacle
		return fix.Declined(errCounted)
	}
	change := w.Site.Change()
	if added, err = w.inScope(change, added); err != nil {
		return fix.Declined(err)
	}
	value, assumptions, err := w.versionValue(column, added)
	if err != nil {
		return fix.Declined(err)
	}
	migration, err := w.provideColumn(u, column, added)
	if err = cmp.Or(err, w.skipNewer(u, column)); err != nil {
		return fix.Declined(err)
	}
	if migration != nil {
		assumptions = append(assumptions, "the column exists before this code runs: "+migration.Add(),
			"existing rows may stay unprotected until their next message, or until you backfill "+column)
	} else if added != nil {
		assumptions = append(assumptions, column+" holds only values of "+value.Text, noOtherWriter(column))
	}
	fixes := w.offerUpdate(change, u, versionMessage, assumptions...)
	if fix.Offered(fixes) != nil {
		fixes[0].Column = migration
	}
	return fixes
}

// inScope returns v, which may be nil, as the function of a statement has it. If that lacks v, change passes it down.
func (w *write) inScope(change *edit.Change, v *facts.Version) (*facts.Version, error) {
	if v == nil || v.InScope || w.isField() {
		return v, nil
	}
	name := "version"
	if edit.IsTime(v.Type) || v.IsDeclaredTime {
		name = "eventTime"
	}
	name, err := rewrite.PassValue(change, v.Operand, name, v.At, w.Site)
	if err != nil {
		return nil, errors.New("the function that makes the write needs " + v.Name() + " as a parameter, but " + err.Error())
	}
	passed := *v
	passed.Text, passed.InScope = name, true
	return &passed, nil
}

// versionValue returns the value that a guard compares with a column, if the column can order it.
func (w *write) versionValue(column string, added *facts.Version) (value facts.Operand, assumptions []string, err error) {
	switch value = w.stored(column); {
	case added == nil && value.Type == nil:
		return value, nil, errors.New(column + " is not set from a plain Go value that a guard could compare")
	case added == nil:
	case !added.InScope:
		return value, nil, errors.New("the fix cannot see " + added.Name() + " in the function that makes the write")
	case value.Text == added.Text && w.isField():
		return value, nil, errors.New("the fix cannot show that " + column + " is saved with the row")
	case value.Type != nil, w.Changes(column):
		return value, nil, errors.New("the write sets " + column + " to a value that is not from the message")
	default:
		value, assumptions = added.Operand, []string{grows(*added)}
	}
	return value, assumptions, w.CheckVersionColumn(column, value.Type, added != nil && w.table.Version != "")
}

// provideColumn makes u store an added version, and returns the migration that this needs, if any.
func (w *write) provideColumn(u rewrite.Update, column string, added *facts.Version) (*finding.NewColumn, error) {
	if orm, ok := u.(*rewrite.Gorm); ok && orm.Model != nil {
		if _, err := w.VersionField(orm.Model, column); err != nil {
			return nil, err
		}
	} else if ok && added != nil && w.ColumnOf(column).Name == "" {
		return nil, errors.New("the table is not known to have a column " + column)
	}
	if added == nil {
		return nil, nil
	}
	query, isSQL := u.(*rewrite.SQL)
	same, foreign := w.WritersOf(column, added.Message)
	if exists := w.ColumnOf(column).Name != "" || same+foreign > 0; exists || !isSQL {
		return nil, u.Assign(column, added.Text)
	}
	migration := &finding.NewColumn{Table: query.Target(), Name: column, Type: "bigint", MayExist: w.Schema() == nil && query.IsNumbered()}
	if edit.IsTime(added.Type) {
		if migration.Type = "timestamptz"; !query.IsNumbered() {
			migration.Type = "datetime(6)"
		}
	}
	if err := cmp.Or(u.Assign(column, added.Text), w.CheckNewColumn()); err != nil {
		return nil, err
	}
	switch {
	case migration.Table == "":
		return nil, errors.New("the table's name is computed, so no migration can add a column to it")
	case migration.Type == "datetime(6)" && slices.Contains(facts.Databases(w.Site.Module), "postgres"): // sqlx and gorm take ? there too
		return nil, errors.New("the database is not known, so neither is its type for a time")
	}
	return migration, nil
}

// skipNewer adds the guard.
func (w *write) skipNewer(u rewrite.Update, column string) error {
	value, err := u.NewValue(column)
	return cmp.Or(err, u.AndWhere(column, func(stored string) string { return w.condition(column, stored, stored+" <= "+value) }))
}

// keepGreater makes a statement keep a stored value that is greater than the new one.
func (w *write) keepGreater() []finding.Fix {
	query, err := rewrite.AmendSQL(w.Site)
	if err != nil {
		return fix.Declined(err)
	}
	stored := query.Stored(w.Column)
	value, err := query.NewValue(w.Column)
	if err != nil || value == "?" || stored.Type == nil {
		return fix.Decline(w.Column + " is not set from a numbered or named placeholder")
	}
	if err := cmp.Or(w.CheckKeepsOrder(w.Column, stored.Type), w.CheckAlone(nil), query.KeepWhere(w.Column, w.Column+" > "+value)); err != nil {
		return fix.Declined(err)
	}
	return w.offerUpdate(w.Site.Change(), query, "keep the greater value")
}
