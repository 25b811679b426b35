package assignstatefix

import (
	"cmp"
	"errors"
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/rewrite"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file guards a write by a version or an event time:
//
//	UPDATE products SET price = $2, version = CASE WHEN version > $3 THEN version ELSE $3 END
//	WHERE id = $1 AND (version <= $3 OR $3 <= 0)
//
// An equal value is written, because two events may have the same time. A message that lacks its version
// or time is applied as before the fix, since it would otherwise be skipped for good. It leaves the stored
// value alone, so that the guard still stops a late message afterwards.
//
// A missing value is zero, or what a conversion makes of zero: time.Unix(0, 0) is the start of 1970,
// and the Unix time of Go's zero time is negative.

const versionMessage = "skip the write if the message is older than the row"

// guardVersion compares the column that the settings declare.
func (w *write) guardVersion() []finding.Fix {
	column := w.table.Version
	if copied := w.copied(column); copied != "" {
		return edit.Assuming(w.compareVersion(copied, nil), w.assumeVersionIsSet(copied)...)
	}
	versions := w.Versions()
	if i := slices.IndexFunc(versions, func(v facts.Version) bool { return catalog.SameName(v.Path, column) }); i >= 0 {
		versions = versions[i:]
		versions[0].Doubt = "" // the declared column is named after it
	}
	if len(versions) == 0 {
		return fix.Decline("the fix found no version or event time in the message that it could store in " + column)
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

// assumeVersionIsSet returns the assumption that no message lacks its value for a column. None is
// needed for a time field of the message, whose zero value cannot be that of a first version.
func (w *write) assumeVersionIsSet(column string) []string {
	stored := w.stored(column).Text
	isStoredTime := func(v facts.Version) bool { return v.InScope && v.Text == stored && edit.IsTime(v.Type) }
	if slices.ContainsFunc(w.Versions(), isStoredTime) {
		return nil
	}
	return []string{"every message has a value for " + column + ", since one without it is applied even if it is late", noOtherWriter(column)}
}

// isAboutRow reports whether v, if it orders its messages, orders the changes of the row. A declared
// time is comparable across entities, and a counter is not.
func isAboutRow(v facts.Version) bool {
	isTime := edit.IsTime(v.Type) || v.IsDeclaredTime
	return v.IsOfRow || v.Declared && isTime
}

// guardUndeclared guards a table without settings if the message shows its version, and otherwise proposes settings.
func (w *write) guardUndeclared() []finding.Fix {
	versions := w.Versions()
	if len(versions) == 0 {
		return w.proposeOrder()
	}
	v := versions[0]
	column, added, isProven := w.columnFor(v)
	fixes := w.compareVersion(column, added)
	if rival := w.Rivals().Unordered; rival != "" && added != nil && fix.Offered(fixes) != nil {
		return w.proposeColumn("the write at "+rival+" also sets "+w.Column+", without a version", column, v.Name())
	}
	switch {
	case len(fixes) > 0 && fix.Offered(fixes) == nil: // an order of states may get around the obstacle
		return append(fixes, w.proposeStates(fixes[0].Declined.Reason)...)
	case len(fixes) == 0:
		return nil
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
	}
	return fixes
}

func grows(v facts.Version) string {
	return "every message has " + v.Name() + ", which grows with each change of its row"
}

func noOtherWriter(column string) string { return "no other service or script writes " + column }

// columnFor chooses the column for a version. added is nil if the write stores it there already.
// isProven reports whether the column is known to hold nothing else.
func (w *write) columnFor(v facts.Version) (column string, added *facts.Version, isProven bool) {
	column, added = strings.Join(heuristic.Words(heuristic.Unqualified(v.Path)), "_"), &v
	for _, name := range w.Copied {
		// A function that gets the version in a struct shows only the column's name.
		if w.stored(name).Text == v.Text || !v.InScope && (catalog.SameName(name, column) || w.isPassed(v, name)) {
			column, added = w.copied(name), nil
		}
	}
	same, foreign := w.WritersOf(column, v.Message)
	isProven = foreign == 0 && (added == nil || same > 0) && !catalog.SameName(column, w.Column)
	if edit.IsTime(v.Type) && (w.Schema() == nil || heuristic.ModificationTime.Matches(column)) {
		isProven = false // scripts and the triggers of other tables often set such a column
	}
	_, unreachable := w.inScope(w.Site.Change(), added)
	canAddColumn := (v.InScope || added != nil && unreachable == nil) && !w.isField() && !rewrite.IsGormUpdate(w.Site)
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

// isPassed reports whether w stores a parameter in a column, and each caller passes v for it, perhaps as a time.
func (w *write) isPassed(v facts.Version, column string) bool {
	if w.isField() {
		return false
	}
	params := slices.Collect(w.Site.Signature().Params().Variables())
	i := slices.IndexFunc(params, func(param *types.Var) bool { return param.Name() == w.stored(column).Text })
	passesOther := func(caller *edit.Site) bool {
		if i >= len(caller.Call.Args) {
			return true
		}
		arg := caller.Call.Args[i]
		if call, ok := arg.(*ast.CallExpr); ok && strings.HasPrefix(caller.CalleeName(call), "time.Unix") {
			arg = call.Args[0]
		}
		return caller.Source(arg) != v.Text
	}
	callers, isExclusive := facts.HandlerCalls(w.Site)
	return i >= 0 && isExclusive && len(callers) > 0 && !slices.ContainsFunc(callers, passesOther)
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
	if err = cmp.Or(err, w.skipNewer(u, column, value.Type)); err != nil {
		return fix.Declined(err)
	}
	if migration != nil {
		assumptions = append(assumptions, "the column exists before this code runs: "+migration.Add())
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

// skipNewer adds the guard for a value of type t.
func (w *write) skipNewer(u rewrite.Update, column string, t types.Type) error {
	if _, err := u.NewValue(column); err != nil { // each "?" needs an argument of its own
		return err
	}
	value, err := u.NewValue(column)
	return cmp.Or(err, u.AndWhere(column, func(stored string) string {
		return w.condition(column, stored, stored+" <= "+value, isMissing(value, t))
	}), u.KeepGreater(column))
}

// isMissing returns the SQL condition that a message lacks its value of type t.
func isMissing(value string, t types.Type) string {
	switch hasColumnType := strings.HasPrefix(value, "$") || strings.HasPrefix(value, "EXCLUDED."); {
	case edit.IsTime(t):
		return value + " < DATE '" + sqltext.FirstEventDay + "'"
	case hasColumnType:
		return value + " <= 0"
	}
	return value + " <= 0.0" // beside 0, PostgreSQL would give a parameter of its own only 32 bits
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
