package facts

import (
	"cmp"
	"errors"
	"fmt"
	"go/ast"
	"go/types"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/fix/scaffold"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// This file decides, from the schema and the table's writers, whether a guard can rely on a column.

// Schema returns the definition of the written table, or nil if it is not fully known.
func (w *RowWrite) Schema() *sqltext.Table { return w.q.Table(w.table()) }

// A Column is a column of the schema. The zero value stands for one that is not known.
type Column struct {
	Name, Type string
	sqltext.ColumnDef
}

// ColumnOf returns the column of the written table for the name of a column or a field.
func (w *RowWrite) ColumnOf(name string) Column {
	if t := w.Schema(); t != nil {
		for _, c := range t.Columns {
			if sameColumn(c, name) {
				return Column{c, t.Types[c], t.Defs[c]}
			}
		}
	}
	return Column{}
}

func (c Column) isNumber() bool {
	return slices.Contains([]string{"int", "integer", "bigint", "mediumint", "smallint", "tinyint", "int2", "int4", "int8", "numeric", "decimal"}, c.Type)
}

// Accepts reports whether the column may hold a state. Comparing an enum with another value is an error.
func (c Column) Accepts(state string) bool {
	_, err := strconv.Atoi(state)
	if isBool := state == "true" || state == "false"; c.isNumber() && err != nil && !isBool {
		return false
	}
	return c.Values == nil || slices.Contains(c.Values, state)
}

// checkTriggers returns an error if skipping the update would skip the work of a trigger.
func (w *RowWrite) checkTriggers() error {
	for _, t := range w.q.possibleTables(w.table()) {
		for _, trigger := range t.Triggers {
			if trigger.Writes && slices.Contains(trigger.Verbs, sqltext.VerbUpdate) {
				return errors.New("a trigger on " + t.Name + " may write other rows, and would not run for a skipped message")
			}
		}
	}
	return nil
}

// CheckOnlyCodeSets returns an error if the database may change a column by itself.
func (w *RowWrite) CheckOnlyCodeSets(name string) error {
	c := w.ColumnOf(name)
	switch t := w.Schema(); {
	case t == nil && w.Table != "" && len(w.q.possibleTables(w.table())) > 0 && w.LibraryWithoutSQL() == "":
		return errors.New("the definition of " + w.Table + " is only partly known")
	case c.Name == "":
	case c.OnUpdate, c.Generated:
		return errors.New("the database sets " + c.Name + " by itself")
	case slices.ContainsFunc(t.Triggers, func(trigger sqltext.Trigger) bool { return trigger.MaySet(c.Name) }):
		return errors.New("a trigger may set " + c.Name)
	}
	return nil
}

// CheckKeepsOrder returns an error if the schema shows that comparing a column with values of a type
// may reject the newer one.
func (w *RowWrite) CheckKeepsOrder(name string, value types.Type) error {
	if err := w.CheckOnlyCodeSets(name); err != nil {
		return errors.New(err.Error() + looksOutdated)
	}
	const microseconds = 6
	c, isTime, flaw := w.ColumnOf(name), edit.IsTime(value), ""
	switch {
	case !IsOrdered(value):
		return errors.New("the value for " + name + " is not a plain integer or time.Time, so it may be missing or sort wrongly")
	case isTime && slices.Equal(Databases(w.Site.Module), []string{"sqlite"}):
		flaw = "is compared as text in SQLite"
	case c.Name == "":
	case c.Default != "" && !isEarliest(c.Literal, isTime):
		flaw = "has a default that may be ahead of the messages"
	case !isTime && c.isNumber():
	case !isTime, !slices.Contains([]string{"timestamp", "timestamptz", "datetime"}, c.Type):
		flaw = "has the type " + c.Type + ", which may not keep the order of its values"
	case !c.Zoned && c.Type != "datetime": // MySQL's driver converts each time to one zone
		flaw = "drops the time zone"
	case c.Precision < microseconds && !(c.Zoned && c.Precision == sqltext.NoPrecision):
		flaw = "rounds the time"
	}
	if flaw != "" {
		return errors.New(name + " " + flaw + looksOutdated)
	}
	return nil
}

// Databases returns those of "mysql", "postgres" and "sqlite" whose drivers the module imports.
func Databases(m *edit.Module) []string { return scaffold.Databases(m.Imports) }

// isEarliest reports whether no version or time of a message is less than a constant.
func isEarliest(literal string, isTime bool) bool {
	if isTime {
		return literal == "epoch" || literal != "" && literal < "1971" // or -infinity
	}
	return literal == "0" || literal == "-1"
}

// CheckVersionColumn returns an error unless a column, which may be new, can order the messages for w.
// Only messages may set it, and all that do must change the same columns. If adds is set, each
// handler's update of the table is expected to get the column, as w does.
func (w *RowWrite) CheckVersionColumn(name string, value types.Type, adds bool) error {
	if err := w.CheckKeepsOrder(name, value); err != nil {
		return err
	}
	same, other := w.WritersOf(name, "")
	isDeclared, isWritten := w.ColumnOf(name).Name != "", w.Changes(name) || same+other > 0
	mayExistUnseen := w.Schema() == nil && adds // without a schema, only a name that the fix has chosen is taken to be new
	isNew := !isDeclared && !isWritten && !mayExistUnseen
	if err := w.checkWriters(name, isNew); err != nil {
		return err
	}
	columns := w.own[0].columnsBeside(name)
	for _, x := range slices.Concat(w.own, w.others) {
		getsColumn := adds && x.inHandler && len(x.sets()) > 0 && x.effect.TableID().IsLikelyOrBothUnknown(w.table())
		if isShared := x.set(name) != nil || getsColumn; isShared && !slices.EqualFunc(x.columnsBeside(name), columns, sameColumn) {
			return fmt.Errorf("the write at %s would share %s but changes other columns, so a late change would be lost", x.place(), name)
		}
	}
	return nil
}

// VersionField returns the field of a row type for a column, unless the ORM or the code generates its values.
func (w *RowWrite) VersionField(row types.Type, column string) (*types.Var, error) {
	fields := edit.FieldsOf(row)
	i := slices.IndexFunc(fields, func(v *types.Var) bool { return sameColumn(v.Name(), column) && IsOrdered(v.Type()) })
	if i < 0 {
		return nil, errors.New("the fix found no field of the row's struct that could hold the message's " + column)
	}
	field, tag := fields[i], strings.ToLower(ssax.StructOf(row).Tag(i))
	isStamped := w.own[0].effect.Statement == nil && (field.Name() == "UpdatedAt" || field.Name() == "CreatedAt")
	if isGenerated(w.Site.Module, field, tag) || isStamped && !strings.Contains(tag, "time:false") {
		return nil, generatedError(field)
	}
	return field, nil
}

// isGenerated reports whether the tag of a field has the ORM fill it, or code computes its value.
func isGenerated(m *edit.Module, field *types.Var, tag string) bool {
	isComputed := func(value origin.Origin) bool {
		return value.Expr == nil || edit.Is[*ast.BinaryExpr](value.Expr) || !value.Out && ClockCall(value.Pkg, value.Expr) != nil
	}
	return generatingTag.MatchString(strings.ToLower(tag)) || slices.ContainsFunc(origin.Assignments(m, field), isComputed)
}

func generatedError(field *types.Var) error {
	return errors.New("the ORM or other code sets " + field.Name() + " from the local clock or a counter" + looksOutdated)
}

// generatingTag matches the lower-case struct tags with which gorm, bun and xorm fill a field.
var generatingTag = regexp.MustCompile(`auto(update|create)time([^:]|:[^f])|default:(now|current_)|xorm:"([^"]* )?(updated|created|version)[ "]`)

// ClockCall returns the call of time.Now in x, or nil.
func ClockCall(p *edit.Package, x ast.Expr) *ast.CallExpr {
	for call := range edit.All[*ast.CallExpr](x) {
		if fn, ok := typeutil.Callee(p.Info, call).(*types.Func); ok && fn.FullName() == "time.Now" {
			return call
		}
	}
	return nil
}

// CheckNewColumn returns an error if a statement of the code or the schema depends on the number of the table's columns.
func (w *RowWrite) CheckNewColumn() error {
	table := w.table()
	if w.q.mayFireWrites(table) {
		return errors.New("a new column for the version could break a trigger that copies the rows of " + table.String())
	}
	for _, used := range w.tableNames() {
		if name := w.q.prog.Store.Schema().WholeRowRoutine(used); name != "" {
			return errors.New("a new column for the version could break the function " + name + " of the schema, which does not list its columns")
		}
	}
	for _, s := range w.q.allStatements() {
		if takesWholeRows(s.effect) && s.effect.MayUse(table) {
			return errors.New("a new column for the version could break the statement at " + placeOfCall(s.Call) + ", which does not list its columns")
		}
	}
	return nil
}

// tableNames returns the names by which the code of the schema may use the written table.
func (w *RowWrite) tableNames() []string {
	names := []string{w.table().Name.Text} // a function may use a table that the migrations do not create
	for _, t := range w.q.possibleTables(w.table()) {
		names = append(names, t.Name)
	}
	return names
}

// takesWholeRows reports whether e is a SELECT *, or an INSERT without a list of columns.
func takesWholeRows(e *ir.Effect) bool {
	s := e.Statement
	return s != nil && (s.Star || s.Table != "" && len(s.Set) > 0 && s.Set[0].Name == "")
}

// Rivals describes the other updates that handlers make to the table of a write.
type Rivals struct {
	// Unordered is the place of one that overwrites the same column and keeps no version, or "".
	Unordered string
	// SetOtherColumns reports whether one leaves that column alone.
	SetOtherColumns bool
}

// Rivals returns the rivals of w.
func (w *RowWrite) Rivals() (r Rivals) {
	isVersion := func(set valueflow.Assignment) bool { return isOrderingName(set.Name) && set.From.Has(ir.FromMessage) }
	for _, x := range w.others {
		switch {
		case !x.inHandler, len(x.sets()) == 0:
		case x.set(w.Column) == nil:
			r.SetOtherColumns = true
		case !slices.ContainsFunc(x.sets(), isVersion):
			r.Unordered = cmp.Or(r.Unordered, x.place())
		}
	}
	return r
}

// WritersOf counts the other updates of a column: those in functions that have a message of the given
// type, and the rest, with the inserts of other messages. Two types of message need not count their versions together.
func (w *RowWrite) WritersOf(column, message string) (same, other int) {
	hasMessage := func(c ir.Call) bool {
		s := w.Site.CallAt(c.Node.Pos.Start())
		return s != nil && slices.ContainsFunc(s.Vars(s.Call.Pos()), func(v *types.Var) bool { return edit.TypeName(v.Type()) == message })
	}
	for _, x := range w.others {
		switch {
		case x.set(column) == nil && x.useOf(column) != storesMessage:
		case !slices.ContainsFunc(x.chain.Path, hasMessage):
			other++
		case x.set(column) != nil:
			same++
		}
	}
	return same, other
}
