package store

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// This file examines the unique key on which an insert relies to reject a duplicate.

// A KeyState says whether two deliveries of a message conflict when they make an insert.
type KeyState uint8

// The states of a key.
const (
	KeyUnlisted KeyState = iota // the keys of the table are not known
	KeyUntraced                 // there is a key, but its value was not traced
	KeyStable                   // both deliveries insert the same unique key
	KeyUnstable                 // each delivery generates its own
	KeyAbsent                   // no unique key covers the inserted values
)

// KeyOf returns the state of the unique key of the insert e.
func (m *Model) KeyOf(e *ir.Effect, a Resolver) KeyState {
	switch {
	case m.addedKeyConflict(e, a).IsValid():
		return KeyStable
	case e.Statement != nil && !e.Statement.Partial:
		return m.statementKey(e, e.Statement, a)
	case e.Statement == nil && e.Entity != nil && e.Data.Whole != nil:
		return m.entityKey(e, a)
	}
	return KeyUntraced
}

// addedKeyConflict returns a safe reason if a second run of the insert e conflicts on a key that a migration
// adds to a table which is created elsewhere, as by an ORM. The keys that are unknown cannot prevent that.
func (m *Model) addedKeyConflict(e *ir.Effect, a Resolver) verdict.Reason {
	var why verdict.Reason
	id := e.TableID()
	switch s, t := e.Statement, m.Resolve(id).Altered; {
	case t == nil, !id.IsMapped(): // a guess proves nothing
	case s != nil && s.Verb == sqltext.VerbInsert && !s.Partial && len(s.OtherRows) == 0:
		why = keyConflict(e, s, t, nil, a)
	case s == nil && e.Entity != nil && !e.Entity.Document && e.Data.Whole != nil:
		why = entityKeyConflict(e, t, nil, a)
	}
	if !why.IsSafe() {
		return verdict.Reason{}
	}
	return why
}

func (m *Model) statementKey(e *ir.Effect, s *sqltext.Statement, a Resolver) KeyState {
	t := m.Schema().Table(s.Table)
	switch {
	case lacksConflictTarget(s, t):
		return KeyAbsent
	case t == nil && len(s.ConflictColumns) == 0:
		return KeyUnlisted
	case t == nil: // the database rejects a target that is no key
		t = &sqltext.Table{Keys: [][]string{s.ConflictColumns}}
	}
	if why := keyConflict(e, s, t, nil, a); why.IsValid() {
		return stateOfConflict(why)
	}
	for _, key := range t.Keys {
		if k, column := stabilityOfKey(e, s, t, key, a); k == keyFresh && !isSurrogate(column, len(s.Set)) {
			return KeyUnstable
		}
	}
	// A default or a trigger may complete a key of which the insert fills a part.
	keys := slices.DeleteFunc(slices.Clone(t.Keys), func(key []string) bool { return escapesKey(e, t, key, a) })
	fillsKey := func(c sqltext.Column) bool {
		return slices.Contains(slices.Concat(keys...), c.Name) && !isSurrogate(c.Name, len(s.Set))
	}
	if !t.Created || mayInsertNothing(s) || slices.ContainsFunc(s.Set, fillsKey) {
		return KeyUntraced
	}
	return KeyAbsent
}

func (m *Model) entityKey(e *ir.Effect, a Resolver) KeyState {
	t, _ := m.tableOf(e)
	if why := entityKeyConflict(e, t, nil, a); why.IsValid() {
		return stateOfConflict(why)
	}
	for _, key := range entityKeys(e, t) {
		if stabilityOfEntityKey(e, key, a) == keyFresh && !isSurrogate(key[0], len(e.Entity.Columns)) {
			return KeyUnstable
		}
	}
	if m.listsKeys(e) {
		return KeyAbsent
	}
	return KeyUnlisted
}

// KeyValues returns the columns of each known unique key of the insert e, with the values that e gives them.
// It omits the keys of which e leaves a part to the database.
func (m *Model) KeyValues(e *ir.Effect) (all [][]ir.FieldLineage) {
	var keys [][]string
	values := map[string]*ir.Lineage{}
	switch s := e.Statement; {
	case s != nil:
		keys = [][]string{s.ConflictColumns}
		if t := m.Schema().Table(s.Table); t != nil && len(s.ConflictColumns) == 0 {
			keys = t.Keys
		}
		for _, c := range s.Set {
			values[c.Name] = e.LineageOf(c)
		}
	case e.Entity != nil:
		t, _ := m.tableOf(e)
		keys = entityKeys(e, t)
		for _, field := range e.Data.Whole.FieldNames() {
			values[field] = e.Data.Whole.Field(field)
		}
	}
	for _, key := range keys {
		var filled []ir.FieldLineage
		for _, name := range key {
			if value, ok := values[name]; ok {
				filled = append(filled, ir.FieldLineage{Name: name, Of: value})
			}
		}
		if len(key) > 0 && len(filled) == len(key) {
			all = append(all, filled)
		}
	}
	return all
}

// MayNameMessage reports whether the insert e may store a value from the message or from a loaded row.
// Otherwise its row has no key by which a redelivery could meet it.
func MayNameMessage(e *ir.Effect, a Resolver) bool {
	mayRepeat := func(v *ir.Lineage) bool { return a.Sources(v)&^(ir.FromConst|ir.FromNondeterministic) != 0 }
	return slices.ContainsFunc(e.Data.All(), mayRepeat)
}

func stateOfConflict(why verdict.Reason) KeyState {
	if why.IsSafe() {
		return KeyStable
	}
	return KeyUntraced
}

// isSurrogate reports whether a key column only numbers rows that have the given width.
func isSurrogate(column string, width int) bool {
	return width > 1 && heuristic.PrimaryKeyColumn.Matches(column)
}

// listsKeys reports whether the repository creates the table of the entity of e, so that it has no
// keys but the known ones.
func (m *Model) listsKeys(e *ir.Effect) bool {
	if e.Entity.Document || e.Inferred || len(e.Entity.Columns) == 0 {
		return false
	}
	if t, found := m.tableOf(e); found {
		return t != nil
	}
	return m.makesTables()
}

// lacksConflictTarget reports whether s names a key that its table, which may be nil, does not have.
// The columns of an expression are approximate, so a key with more or fewer of them counts.
func lacksConflictTarget(s *sqltext.Statement, t *sqltext.Table) bool {
	if t == nil || len(s.ConflictColumns) == 0 || !includes(t.Columns, s.ConflictColumns) {
		return false
	}
	return !slices.ContainsFunc(t.Keys, func(key []string) bool {
		return includes(key, s.ConflictColumns) || includes(s.ConflictColumns, key)
	})
}

func includes(all, some []string) bool {
	return !slices.ContainsFunc(some, func(name string) bool { return !slices.Contains(all, name) })
}

// mayInsertNothing reports whether a query decides if s adds a row. A subquery that only supplies
// the value of a column does not.
func mayInsertNothing(s *sqltext.Statement) bool {
	if len(s.Tables) == 2 && len(s.Consulted) == 0 && len(s.Compared) == 1 && selectsByID(s.Compared[0]) {
		return false // it copies from a row of another table, which a redelivery finds again
	}
	subqueries := 0
	for _, c := range s.Set {
		subqueries += ir.Btoi(c.From == sqltext.FromExpr && c.Ref == "select")
	}
	return len(s.Compared)+len(s.Consulted) > 0 || len(s.Tables) > 1+subqueries
}

// createsWithoutKey reports whether e looks a row up and inserts it if it is missing, as GORM's
// FirstOrCreate does, in a table whose only key is generated.
func (m *Model) createsWithoutKey(e *ir.Effect, a Resolver) bool {
	if e.Op != catalog.Conditional || e.Autocommit || e.Entity == nil || !m.listsKeys(e) {
		return false
	}
	t, _ := m.tableOf(e)
	keys := slices.Concat(entityKeys(e, t)...)
	selected := ConditionColumns(e)
	return !slices.ContainsFunc(keys, func(field string) bool {
		isSelected := slices.ContainsFunc(selected, func(name string) bool { return catalog.SameName(name, field) })
		return isSelected || !heuristic.PrimaryKeyColumn.Matches(field) || a.Sources(e.Data.Whole.Field(field)).Has(ir.FromMessage)
	})
}
