package facts

import (
	"cmp"
	"errors"
	"fmt"
	"go/types"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// This file decides whether all the writers of a version column are known.
//
// A value that does not come from a message can put the column ahead of the messages, which a guard then
// skips. So nothing here looks for increments. Each write that may reach the table counts against the
// column, unless its columns were read and what it stores in that one is shown to be harmless.

// A columnUse says what a write may do to a column. A greater value is worse.
type columnUse uint8

const (
	// keepsOrder means that it stores nothing there, the earliest value, or that of the row which it has loaded.
	keepsOrder columnUse = iota
	// storesMessage means that it stores the value of a message there, whose type [RowWrite.WritersOf] checks.
	storesMessage
	// unreadColumns means that some of its columns are not known.
	unreadColumns
	// storesOther means that it names the column, and may store a clock, a counter or a user's input.
	storesOther
)

const looksOutdated = ", so new messages could look outdated"

// checkWriters returns an error unless only messages change a column. isNew reports whether the fix
// adds the column, which code that was not read cannot know yet.
func (w *RowWrite) checkWriters(column string, isNew bool) error {
	// The settings vouch for a declared column against statements that show neither it nor its table.
	isDeclared := w.q.Catalog().Table(w.Table).Version != ""
	var doubt error
	for _, x := range slices.Concat(w.others, w.anywhere) {
		switch use := x.useOf(column); {
		case use == storesOther:
			return fmt.Errorf("the write at %s may set %s to a value that is not from a message"+looksOutdated, x.place(), column)
		case use <= storesMessage, isNew, !w.sharesStore(x):
		case !x.effect.TableID().Resembles(w.table()) && !x.effect.KnownTable().IsUnknown(): // nothing points to the table or the column
		case isDeclared && x.effect.KnownTable().IsUnknown():
		case doubt == nil:
			doubt = fmt.Errorf("the write at %s was not fully read and may set %s"+looksOutdated, x.place(), column)
		}
	}
	if isNew {
		return nil
	}
	if doubt != nil {
		return doubt
	}
	for _, s := range w.q.allStatements() {
		switch {
		case w.LibraryWithoutSQL() != "":
		case !isDeclared && w.q.runsUnreadCode(s.effect):
			return fmt.Errorf("the statement at %s was not fully read and may set %s"+looksOutdated, placeOfCall(s.Call), column)
		case w.maySetIndirectly(s.effect, column):
			return fmt.Errorf("the statement at %s may set %s through a join, a view or a partition"+looksOutdated, placeOfCall(s.Call), column)
		}
	}
	return cmp.Or(w.checkModels(column), w.checkStoredCode(column))
}

// maySetIndirectly reports whether e sets a column of that name in another table, which may stand for that of w.
func (w *RowWrite) maySetIndirectly(e *ir.Effect, column string) bool {
	isColumn := func(name string) bool { return sameColumn(name, column) }
	isOwn := func(table string) bool { return w.table().MayBe(ir.TableNamed(table)) }
	names, _ := e.Columns()
	switch {
	case e.Statement == nil, !isRowWrite(e), mayTarget(e, w.table()), !slices.ContainsFunc(names, isColumn):
		return false
	case e.Statement.Verb == sqltext.VerbUpdate && slices.ContainsFunc(e.Statement.Tables, isOwn): // MySQL updates each table of a join
		return true
	}
	return w.Schema() != nil && w.q.Table(e.TableID()) == nil // the migrations define no plain table of that name
}

// runsUnreadCode reports whether e is a query that may hide a write: its text is not known, or it
// calls a routine that is not. For a text that callers supply, the table's writes have an element.
func (p *Program) runsUnreadCode(e *ir.Effect) bool {
	if e.Statement != nil && e.Statement.Routine {
		return p.prog.Store.Schema().Routine(e.Statement.RoutineName) == nil
	}
	return e.IsUnreadQuery() && e.SQLParam == nil
}

// sharesStore reports whether x may go to the same kind of store as w.
func (w *RowWrite) sharesStore(x tableWrite) bool {
	if x.effect.Statement == nil && (x.effect.ByName || x.effect.Annotated) { // no library shows the store
		return x.effect.TableID().IsLikely(w.table())
	}
	return x.libraryWithoutSQL() == w.LibraryWithoutSQL() || x.effect.TableID().MustBe(w.table())
}

// useOf returns what x may do to a column.
func (x tableWrite) useOf(column string) columnUse {
	e, use := x.effect, keepsOrder
	if e.Data.Unread != "" || e.Incomplete {
		use = unreadColumns
	}
	switch s := e.Statement; {
	case s != nil && s.Routine: // see runsUnreadCode and checkStoredCode
		return keepsOrder
	case x.entry().IsIn(catalog.BatchSenders): // each statement is a write where it is queued
		return keepsOrder
	case e.Op == catalog.Delete:
		return use
	case s != nil:
		return max(use, x.useByStatement(s, e.LineageOf, column))
	case sameColumn(column, "updated_at") && !e.ByName: // gorm, pop and sqlboiler stamp it
		return storesOther
	}
	hasAssignments := false
	for _, clause := range e.Data.Clauses {
		if clause.Kind != "set" && clause.Kind != classify.ConflictUpdate {
			continue
		}
		text := clause.Text
		if text == "" { // the name of the column is computed
			text = "%s"
		}
		if !strings.Contains(text, "=") { // Update("state", v)
			text += " = ?"
		}
		s := sqltext.ParseText("UPDATE t SET " + text)[0]
		use, hasAssignments = max(use, x.useByStatement(&s, clause.LineageOf, column)), true
	}
	if hasAssignments && (e.Data.Whole == nil || e.Data.FromArgs) {
		return use
	}
	return max(use, x.useByEntity(column))
}

// useByStatement is useOf for SQL, whose placeholders have the given values.
func (x tableWrite) useByStatement(s *sqltext.Statement, valueOf func(sqltext.Column) *ir.Lineage, column string) (use columnUse) {
	assigned := slices.Concat(s.Set, slices.Concat(s.OtherRows...), s.ConflictSet)
	if s.Partial || len(assigned) == 0 {
		use = unreadColumns
	}
	for _, c := range assigned {
		isHarmless := false
		switch {
		case c.Name == "": // a gap, or an INSERT without a list of columns
			use = unreadColumns
			continue
		case !x.isColumn(c.Name, column), c.From == sqltext.FromNull:
			continue
		case c.From == sqltext.FromExcluded: // the proposed value
			isHarmless = sameColumn(c.Ref, column)
		case c.From == sqltext.FromLiteral:
			isHarmless = !isAhead(c.Literal)
		case c.From == sqltext.FromParam && c.Offset == 0:
			value := valueOf(c)
			isHarmless = !x.data.IsSum(value) && x.isHarmless(x.data.Sources(value), x.data.Consts(value))
			if x.data.Sources(value).Has(ir.FromMessage) {
				use = max(use, storesMessage)
			}
		}
		if !isHarmless {
			return storesOther
		}
	}
	return use
}

// useByEntity is useOf for the struct, map or document that x stores.
func (x tableWrite) useByEntity(column string) columnUse {
	e := x.effect
	isColumn := func(name string) bool { return x.isColumn(name, column) }
	isSummed := func(sum *ir.Delta) bool { return isColumn(sum.Field) }
	if slices.ContainsFunc(x.data.Sums(e.Data.Whole), isSummed) {
		return storesOther
	}
	if slices.ContainsFunc(e.Data.Operators, isColumn) && x.set(column) == nil { // under another operator than $set
		return storesOther
	}
	use := keepsOrder
	fields, rest := x.data.Parts(e.Data.Whole)
	for _, field := range fields {
		switch {
		case !isColumn(field.Name), field.Unchanged:
		case !x.isHarmless(field.From, field.Consts):
			return storesOther
		case field.From.Has(ir.FromMessage):
			use = storesMessage
		}
	}
	switch rest &^= ir.FromConst; {
	case e.Data.Whole == nil, e.Data.FromArgs, e.Data.InRequest && e.Op == catalog.Update:
		return unreadColumns
	case rest == 0 && len(fields) == 0 && e.Op == catalog.Update: // the keys of a map are computed
		return unreadColumns
	case rest == 0, rest == ir.FromStored: // the other fields are empty, or as they were loaded
		return use
	case x.inHandler && rest&^ir.FromStored == ir.FromMessage:
		return storesMessage
	}
	return unreadColumns
}

// isColumn reports whether x stores the column or field with the given name in a column.
func (x tableWrite) isColumn(name, column string) bool {
	isMapped := func(c ir.EntityColumn) bool { return sameColumn(c.Field, name) && sameColumn(c.Column, column) }
	return sameColumn(name, column) || x.effect.Entity != nil && slices.ContainsFunc(x.effect.Entity.Columns, isMapped)
}

// isHarmless reports whether a value is that of a message, or one of some constants that precede all those.
func (x tableWrite) isHarmless(from ir.Sources, constants []string) bool {
	if from == ir.FromConst {
		return !slices.ContainsFunc(constants, isAhead)
	}
	return x.inHandler && from&^ir.FromConst == ir.FromMessage
}

func isAhead(constant string) bool {
	_, parseErr := strconv.Atoi(constant)
	return !isEarliest(constant, parseErr != nil)
}

// checkModels returns an error if an ORM may change a column at each write of one of the table's models.
func (w *RowWrite) checkModels(column string) error {
	for _, x := range slices.Concat(w.own, w.others) {
		if x.effect.Statement != nil {
			continue
		}
		if x.effect.Data.Unread != "" {
			return fmt.Errorf("the fix has not read %s at %s, which may set %s"+looksOutdated, x.effect.Data.Unread, x.place(), column)
		}
		for _, model := range modelsOf(w.Site.Module, x.effect) {
			if field := x.generatedField(w.Site.Module, model, column); field != nil {
				return generatedError(field)
			}
		}
	}
	return nil
}

// modelsOf returns the types that the module declares under a name by which e knows its rows.
func modelsOf(m *edit.Module, e *ir.Effect) (models []types.Type) {
	for _, p := range slices.Concat(m.Packages, m.Siblings) {
		for _, name := range append([]string{e.Table, e.Named.Text}, e.Hints...) {
			if model, ok := p.Types.Scope().Lookup(name).(*types.TypeName); ok {
				models = append(models, model.Type())
			}
		}
	}
	return models
}

// generatedField returns the field of a model for a column if more than plain assignments may change it, or nil.
func (x tableWrite) generatedField(m *edit.Module, model types.Type, column string) *types.Var {
	for i, field := range edit.FieldsOf(model) {
		if _, isStruct := field.Type().Underlying().(*types.Struct); field.Embedded() && isStruct { // unlike a pointer, it forms no cycle
			if promoted := x.generatedField(m, field.Type(), column); promoted != nil {
				return promoted
			}
		}
		// A type of its own can add clauses to each update, as that of gorm's optimistic lock does.
		if x.isColumn(field.Name(), column) && (!IsOrdered(field.Type()) || isGenerated(m, field, ssax.StructOf(model).Tag(i))) {
			return field
		}
	}
	return nil
}

// checkStoredCode returns an error if a routine of the schema, or the trigger of any table, may set a column.
func (w *RowWrite) checkStoredCode(column string) error {
	column = cmp.Or(w.ColumnOf(column).Name, column)
	for _, writer := range w.q.prog.Store.Schema().StoredWriters() {
		if slices.ContainsFunc(w.tableNames(), func(table string) bool { return writer.MaySet(table, column) }) {
			return errors.New("the code of " + writer.Name + " in the schema may set " + column + looksOutdated)
		}
	}
	return nil
}
