package sqltext

import (
	"maps"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/limit"
)

// A Table describes the columns and unique keys of a database table.
type Table struct {
	// Name is lower-case, unquoted and without its schema.
	Name string
	// Created reports whether a CREATE TABLE statement was seen.
	Created bool
	// Keys are the primary key and the unique ones. The columns of an expression
	// stand for it: lower(email) is email.
	Keys [][]string
	// Disputed names those of the keys that another history drops.
	Disputed []string
	// Predicates holds the conditions of the partial indexes on each key, whose columns are
	// joined by commas. A condition that was not understood has no comparisons. A key that
	// covers all rows has no entry.
	Predicates map[string][][]Column
	// Open reports whether there may be more keys (LIKE, AS SELECT, EXCLUDE), or fewer
	// (a DROP of a computed name).
	Open bool
	// Partitioned reports whether the table has a partition key, which each unique key must include.
	Partitioned bool
	// Columns are the known columns.
	Columns []string
	// Fixed are the columns with a constant default.
	Fixed []string
	// Filled are the columns that have a default, are generated or cannot be NULL.
	Filled []string
	// Types holds the first word of each column's type, in lower case.
	Types map[string]string
}

// Schema applies each history, a sequence of SQL scripts, to an empty database
// and returns the resulting tables by name. Tables of the same name are merged.
func Schema(histories ...[]string) map[string]*Table {
	merged := map[string]*Table{}
	renames, computed := map[*Table][]rename{}, map[*Table][]string{}
	owners, dropped := map[string]*Table{}, []string(nil) // by the names of keys
	for _, scripts := range histories {
		db := database{tables: map[string][]*tableDef{}, routines: map[string][]token{}}
		for _, script := range scripts {
			db.schema = ""
			db.runScript(clean(script), 0)
		}
		for name, defs := range db.tables {
			for _, def := range defs {
				if merged[name] == nil {
					merged[name] = &Table{Name: name, Types: map[string]string{}}
				}
				t := merged[name]
				t.merge(def)
				renames[t] = append(renames[t], def.renames...)
				computed[t] = append(computed[t], def.computed...)
				for _, k := range def.keys {
					owners[k.names[0]], db.dropped = t, removeName(db.dropped, k.names[0])
				}
			}
		}
		dropped = append(dropped, db.dropped...)
	}
	for _, name := range dropped {
		if t := owners[name]; t != nil {
			t.Disputed = addNames(t.Disputed, name)
		}
	}
	for t, list := range renames {
		t.addRenamed(list)
		// A key on a generated column constrains the columns that it is computed from.
		t.Open = t.Open || slices.ContainsFunc(slices.Concat(t.Keys...), func(column string) bool { return slices.Contains(computed[t], column) })
	}
	return merged
}

func (t *Table) merge(def *tableDef) {
	t.Created, t.Open = t.Created || def.created, t.Open || def.open
	t.Partitioned = t.Partitioned || def.partitioned
	t.Columns, t.Fixed = addNames(t.Columns, def.columns...), addNames(t.Fixed, def.fixed...)
	t.Filled = addNames(t.Filled, def.filled...)
	maps.Copy(t.Types, def.types)
	for _, k := range def.keys {
		name := strings.Join(k.columns, ",")
		isNew := !slices.ContainsFunc(t.Keys, func(other []string) bool { return slices.Equal(other, k.columns) })
		switch {
		case !k.partial:
			delete(t.Predicates, name)
		case t.Predicates == nil && isNew:
			t.Predicates = map[string][][]Column{name: {k.where}}
		case isNew || t.Predicates[name] != nil:
			t.Predicates[name] = append(t.Predicates[name], k.where)
		}
		t.addKey(k.columns)
	}
}

func (t *Table) addKey(columns []string) {
	switch {
	case slices.ContainsFunc(t.Keys, func(k []string) bool { return slices.Equal(k, columns) }):
	case len(t.Keys) >= limit.TableKeys.Max():
		t.Open = true
	default:
		t.Keys = append(t.Keys, columns)
	}
}

// addRenamed accounts for columns that one history defines and another renames:
// their keys count under both names.
func (t *Table) addRenamed(renames []rename) {
	for _, r := range renames {
		for _, k := range t.Keys {
			if slices.Contains(k, r.from) {
				t.addKey(r.apply(k))
			}
		}
		if slices.Contains(t.Fixed, r.from) {
			t.Fixed = addNames(t.Fixed, r.to)
		}
	}
}

// A database is the state that one history builds.
type database struct {
	tables   map[string][]*tableDef // by unqualified name
	routines map[string][]token     // bodies of the routines that were not yet called
	schema   string                 // set by USE or SET search_path
	dropped  []string               // the names in DROP INDEX and DROP CONSTRAINT
}

// An objectName is a lower-case name. An empty schema is the default or an unknown one.
type objectName struct{ schema, name string }

// A tableDef is the current definition of a table.
type tableDef struct {
	objectName
	created, open  bool
	mysql          bool
	partitioned    bool
	columns, fixed []string
	filled         []string
	computed       []string // the columns that are generated from others
	types          map[string]string
	keys           []uniqueKey
	renames        []rename // of columns that this history did not define
}

type uniqueKey struct {
	kind keyKind
	// names holds the declared name, or else those that PostgreSQL and MySQL generate.
	names   []string
	columns []string
	// where holds the comparisons of a partial index.
	partial bool
	where   []Column
}

// primaryName is the name that MySQL gives to every primary key.
const primaryName = "primary"

type rename struct{ from, to string }

// apply returns a renamed copy of names.
func (r rename) apply(names []string) []string {
	names = slices.Clone(names)
	for i, name := range names {
		if name == r.from {
			names[i] = r.to
		}
	}
	return names
}

func addNames(list []string, names ...string) []string {
	for _, name := range names {
		if !slices.Contains(list, name) {
			list = append(list, name)
		}
	}
	return list
}

func removeName(list []string, name string) []string {
	return slices.DeleteFunc(list, func(s string) bool { return s == name })
}

// lookup returns the table that n refers to, or nil. An unqualified name also
// matches the only table of that name, since the search path is unknown.
func (db *database) lookup(n objectName) *tableDef {
	defs := db.tables[n.name]
	for _, t := range defs {
		if t.schema == n.schema || n.schema == "" && len(defs) == 1 {
			return t
		}
	}
	return nil
}

// table is like lookup, but adds the table if it is missing.
func (db *database) table(n objectName) *tableDef {
	t := db.lookup(n)
	if t == nil {
		t = &tableDef{types: map[string]string{}}
		db.move(t, n)
	}
	return t
}

func (db *database) remove(t *tableDef) {
	db.tables[t.name] = slices.DeleteFunc(db.tables[t.name], func(other *tableDef) bool { return other == t })
}

// move registers t under a new name.
func (db *database) move(t *tableDef, to objectName) {
	db.remove(t)
	if to.schema == "" {
		to.schema = t.schema
	}
	t.objectName = to
	if to.name != "" {
		db.tables[to.name] = append(db.tables[to.name], t)
	}
}

// indexOwner returns the table that has the named index, or nil unless there is exactly one.
func (db *database) indexOwner(index objectName) *tableDef {
	var owner *tableDef
	for _, defs := range db.tables {
		for _, t := range defs {
			if (index.schema == "" || index.schema == t.schema) && t.keyIndex(index.name) >= 0 {
				if owner != nil {
					return nil
				}
				owner = t
			}
		}
	}
	return owner
}

// A keyKind is the way a key was declared. Its value is the suffix of the name
// that PostgreSQL generates.
type keyKind string

const (
	primaryKey       keyKind = "pkey"
	uniqueConstraint keyKind = "key"
	uniqueIndex      keyKind = "idx"
)

func (t *tableDef) addKey(kind keyKind, name string, columns []string) {
	if len(columns) == 0 || slices.ContainsFunc(columns, hasGap) || len(t.keys) >= limit.TableKeys.Max() {
		t.open = true
		return
	}
	k := uniqueKey{kind: kind, columns: columns}
	switch {
	case name != "":
		k.names = []string{name}
	case kind == primaryKey:
		k.names = []string{t.name + "_" + string(kind)}
	default:
		k.names = []string{t.name + "_" + strings.Join(columns, "_") + "_" + string(kind), columns[0]}
	}
	if kind == primaryKey {
		k.names = append(k.names, primaryName)
	}
	if i := t.keyIndex(k.names[0]); i < 0 || !slices.Equal(t.keys[i].columns, columns) {
		t.keys = append(t.keys, k)
	}
}

func (t *tableDef) keyIndex(name string) int {
	return slices.IndexFunc(t.keys, func(k uniqueKey) bool { return slices.Contains(k.names, name) })
}

// isComputedName reports whether a statement gets all or a part of a name only when it runs.
func isComputedName(name string) bool { return name == "" || hasGap(name) }

// dropAnyIndex accounts for a DROP INDEX that may refer to any unique index.
func (db *database) dropAnyIndex() {
	for _, defs := range db.tables {
		for _, t := range defs {
			t.open = t.open || slices.ContainsFunc(t.keys, func(k uniqueKey) bool { return k.kind == uniqueIndex })
		}
	}
}

func (t *tableDef) dropKey(name string) {
	t.open = t.open || isComputedName(name) && len(t.keys) > 0
	if i := t.keyIndex(name); i >= 0 {
		t.keys = slices.Delete(t.keys, i, i+1)
	}
}

func (t *tableDef) renameKey(r rename) {
	if i := t.keyIndex(r.from); i >= 0 {
		t.keys[i].names = r.apply(t.keys[i].names)
	}
}

// dropColumn removes a column. MySQL shortens the keys that contain it; other
// databases drop them.
func (t *tableDef) dropColumn(name string) {
	t.open = t.open || isComputedName(name) && len(t.keys) > 0
	t.columns, t.fixed = removeName(t.columns, name), removeName(t.fixed, name)
	t.filled = removeName(t.filled, name)
	delete(t.types, name)
	if t.mysql {
		for i, k := range t.keys {
			t.keys[i].columns = removeName(k.columns, name)
		}
	}
	t.keys = slices.DeleteFunc(t.keys, func(k uniqueKey) bool { return len(k.columns) == 0 || slices.Contains(k.columns, name) })
}

func (t *tableDef) renameColumn(r rename) {
	if r.to == "" || hasGap(r.from+r.to) {
		t.open = true
		return
	}
	if !slices.Contains(t.columns, r.from) {
		t.renames = append(t.renames, r)
	}
	t.columns, t.fixed, t.computed = r.apply(t.columns), r.apply(t.fixed), r.apply(t.computed)
	t.filled = r.apply(t.filled)
	if typ, ok := t.types[r.from]; ok {
		delete(t.types, r.from)
		t.types[r.to] = typ
	}
	for i, k := range t.keys {
		t.keys[i].columns = r.apply(k.columns)
	}
}
