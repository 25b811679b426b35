package sqltext

import (
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

// This file decides whether the name of an index is taken. The database then skips the index:
//
//	CREATE UNIQUE INDEX by_ref ON refunds (ref);
//	CREATE UNIQUE INDEX IF NOT EXISTS by_ref ON payments (ref); -- does nothing

// A Naming holds the rules by which a database tells the names of indexes apart.
type Naming uint8

const (
	// PostgresNaming has one namespace for the tables, indexes, views, sequences and composite types
	// of a schema, and cuts each name to 63 bytes. It is the strictest, and so stands for an unknown database.
	PostgresNaming Naming = iota
	// SQLiteNaming has one namespace too, but cuts no name, and gives none to the index of a constraint.
	SQLiteNaming
	// MySQLNaming has a namespace for the indexes of each table.
	MySQLNaming
)

const maxPostgresName = 63 // bytes

// clip returns at most n bytes of name, in whole characters.
func clip(name string, n int) string {
	if len(name) <= n {
		return name
	}
	for n > 0 && !utf8.RuneStart(name[n]) {
		n--
	}
	return name[:n]
}

// clipped returns n as PostgreSQL stores it. Names that any database takes for the same are equal in this form.
func (n objectName) clipped() objectName { return objectName{n.schema, clip(n.name, maxPostgresName)} }

func (rules Naming) isSame(a, b string) bool {
	return a == b || rules == PostgresNaming && clip(a, maxPostgresName) == clip(b, maxPostgresName)
}

// A relation is an object that constrains nothing, but has a name that a key may want: a view, a sequence,
// a composite type, or an index that is not unique.
type relation struct {
	// The schema of objectName does not count if table is set.
	objectName
	// on names the table or view that it belongs to, if any. table or view is set if the history has mentioned that.
	on    string
	table *tableDef
	view  *relation
	// columns holds those of its columns that are known.
	columns []*column
	// isMySQLOnly marks an index that only MySQL has under this name: an unnamed one, or that of a foreign key.
	isMySQLOnly bool
	dropped     bool
}

// isGone reports whether x was dropped, by itself or along with its table, its view or a column.
func (x *relation) isGone() bool {
	lostOwner := x.table != nil && x.table.dropped || x.view != nil && x.view.dropped
	return x.dropped || lostOwner || slices.ContainsFunc(x.columns, func(c *column) bool { return c.dropped })
}

func (x *relation) currentName() objectName {
	if x.table != nil {
		return objectName{x.table.schema, x.name}
	}
	return x.objectName
}

func (x *relation) isOn(t *tableDef) bool {
	return x.table == t || x.on == t.name && (x.table == nil || x.table.db != t.db)
}

// register lets x be found by its current name, with and without the schema.
func (db *database) register(x *relation) {
	if n := x.currentName().clipped(); !isComputedName(n.name) {
		for _, key := range slices.Compact([]objectName{n, {name: n.name}}) {
			db.relations[key] = append(db.relations[key], x)
		}
	}
}

// attach records a relation that belongs to a table or view, and returns it.
func (db *database) attach(name string, owner objectName, columns []string) *relation {
	x := &relation{objectName: objectName{owner.schema, name}, on: owner.name, table: db.lookup(owner)}
	if t := x.table; t != nil {
		if t.keyIndex(name) >= 0 { // the database skips or refuses it
			return x
		}
		t.relations = append(t.relations, x)
		for _, name := range columns {
			if c := t.byName[name]; c != nil {
				x.columns = append(x.columns, c)
			}
		}
	} else if views := db.relationsNamed(owner); len(views) > 0 {
		x.view = views[0]
	}
	db.register(x)
	return x
}

// relationsNamed returns the relations that n may refer to. Since the search path is unknown,
// an unqualified name stands for those of any schema, unless the default schema has one.
func (db *database) relationsNamed(n objectName) []*relation {
	isOther := func(x *relation) bool { return x.isGone() || !db.naming.isSame(x.name, n.name) }
	all := slices.DeleteFunc(slices.Clone(db.relations[n.clipped()]), isOther)
	inSchema := slices.DeleteFunc(slices.Clone(all), func(x *relation) bool { return x.currentName().schema != n.schema })
	if len(inSchema) == 0 && n.schema == "" {
		return all
	}
	return inSchema
}

// relationsOf is like relationsNamed for a statement that may name the table too. t is nil if it does not.
func (db *database) relationsOf(t *tableDef, n objectName) []*relation {
	if t == nil {
		return db.relationsNamed(n)
	}
	return slices.DeleteFunc(db.relationsNamed(objectName{t.schema, n.name}), func(x *relation) bool { return !x.isOn(t) })
}

func (db *database) dropRelation(t *tableDef, n objectName) {
	for _, x := range db.relationsOf(t, n) {
		x.dropped = true
	}
}

func (db *database) renameRelation(t *tableDef, from objectName, to string) {
	for _, x := range db.relationsOf(t, from) {
		x.name = to
		db.register(x)
	}
}

// naming returns the rules for the indexes of t.
//
// ENGINE or AUTO_INCREMENT in the table shows MySQL or MariaDB, and AUTOINCREMENT or WITHOUT ROWID
// shows SQLite. Otherwise the only driver in go.mod decides.
func (t *tableDef) naming() Naming {
	if t.mysql {
		return MySQLNaming
	}
	return t.db.naming
}

// holdsName reports whether the key k has the given name among the relations of its database.
func (rules Naming) holdsName(k uniqueKey, name string) bool {
	switch {
	case rules == MySQLNaming:
		return slices.Contains(k.names, name)
	case rules == SQLiteNaming && k.kind != uniqueIndex:
		return false
	}
	return rules.isSame(k.names[0], name)
}

// takesName reports whether db has anything but a key of t that keeps an index of t from getting the name.
// t may belong to another history.
func (db *database) takesName(t *tableDef, name string, rules Naming) bool {
	n := objectName{t.schema, name}.clipped()
	for _, x := range db.relations[n] {
		switch {
		case x.isGone(), x.currentName().schema != t.schema, !rules.isSame(x.name, name):
		case rules == MySQLNaming && x.isOn(t), rules != MySQLNaming && !x.isMySQLOnly:
			return true
		}
	}
	if rules == MySQLNaming {
		return false
	}
	for other := range db.owners[n] {
		isSameTable := other == t || db != t.db && other.name == t.name
		holds := func(k uniqueKey) bool { return rules.holdsName(k, name) }
		if !isSameTable && !other.dropped && other.schema == t.schema && slices.ContainsFunc(other.keys, holds) {
			return true
		}
	}
	return len(db.tables[objectName{t.schema, name}]) > 0 || rules == PostgresNaming && len(db.tables[n]) > 0
}

// addKeyIfNameIsFree is like addKey for a key with IF NOT EXISTS. If the name is taken, k is in doubt
// rather than known to be missing, since a migration in Go or another search path may have freed it.
func (t *tableDef) addKeyIfNameIsFree(name string, k uniqueKey, rules Naming) {
	isOtherKey := func(other uniqueKey) bool {
		return rules.holdsName(other, name) && !slices.Equal(other.columns, k.columns)
	}
	if !isComputedName(name) && (slices.ContainsFunc(t.keys, isOtherKey) || t.db.takesName(t, name, rules)) {
		t.doubted = append(t.doubted, k)
		return
	}
	k.needsFreeName = true
	t.addKey(name, k)
}

// generatedName returns the name that PostgreSQL gives to k: t_a_idx, or t_a_idx1 if that is taken.
func (t *tableDef) generatedName(k uniqueKey) string {
	columns := k.columns
	if k.kind == primaryKey {
		columns = nil
	}
	for n, suffix := 1, string(k.kind); ; n++ {
		name := joinName(t.name, columns, suffix)
		i := t.keyIndex(name)
		isOwn := i >= 0 && (k.kind == primaryKey || t.keys[i].sameDefinition(k))
		if isOwn || i < 0 && !t.db.takesName(t, name, t.naming()) {
			return name
		}
		suffix = string(k.kind) + strconv.Itoa(n)
	}
}

// joinName builds a name as PostgreSQL does, which shortens the longer of the first two parts until it fits.
func joinName(table string, columns []string, suffix string) string {
	middle := strings.Join(columns, "_")
	if middle == "" {
		return clip(table, maxPostgresName-len(suffix)-1) + "_" + suffix
	}
	room := maxPostgresName - len(suffix) - 2
	forTable := min(len(table), max(room-len(middle), (room+1)/2))
	return clip(table, forTable) + "_" + clip(middle, room-forTable) + "_" + suffix
}
