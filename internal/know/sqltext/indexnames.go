package sqltext

import "slices"

// This file tracks the names of indexes that are not unique. Such an index constrains nothing, but
// the database skips a unique one that wants its name:
//
//	CREATE INDEX by_ref ON payments (ref);
//	CREATE UNIQUE INDEX IF NOT EXISTS by_ref ON payments (ref); -- does nothing

// A plainIndex is an index that is not unique.
type plainIndex struct {
	// table is nil if the history has not mentioned it before. Only tableName then identifies it.
	table     *tableDef
	tableName string
	// columns holds those of its columns that are known.
	columns []*column
}

// isGone reports whether the index was dropped along with its table or a column.
func (x *plainIndex) isGone() bool {
	return x.table != nil && x.table.dropped || slices.ContainsFunc(x.columns, func(c *column) bool { return c.dropped })
}

func (x *plainIndex) isOn(t *tableDef) bool {
	return x.table == t || x.table == nil && x.tableName == t.name
}

// addPlainIndex records an index, unless another has its name.
func (db *database) addPlainIndex(name string, table objectName, columns []string) {
	x := &plainIndex{table: db.lookup(table), tableName: table.name}
	if t := x.table; t != nil {
		if t.keyIndex(name) >= 0 {
			return
		}
		table = t.objectName
		for _, name := range columns {
			if c := t.byName[name]; c != nil {
				x.columns = append(x.columns, c)
			}
		}
	}
	db.putPlainIndex(objectName{table.schema, name}, x)
}

func (db *database) putPlainIndex(n objectName, x *plainIndex) {
	if isComputedName(n.name) {
		return
	}
	if db.plainIndexes[n.name] == nil {
		db.plainIndexes[n.name] = map[string]*plainIndex{}
	}
	db.plainIndexes[n.name][n.schema] = x
}

// takePlainIndexes removes the indexes that n may refer to, and returns them by their schema.
func (db *database) takePlainIndexes(n objectName) map[string]*plainIndex {
	bySchema := db.plainIndexes[n.name]
	if x := bySchema[n.schema]; x != nil {
		delete(bySchema, n.schema)
		return map[string]*plainIndex{n.schema: x}
	}
	delete(db.plainIndexes, n.name) // the search path is unknown
	return bySchema
}

func (db *database) renamePlainIndex(from objectName, to string) {
	for schema, x := range db.takePlainIndexes(from) {
		db.putPlainIndex(objectName{schema, to}, x)
	}
}

// addKeyIfNameIsFree is like addKey for CREATE UNIQUE INDEX IF NOT EXISTS. If the name is taken, the keys of t
// are unknown rather than known to lack k, since a migration in Go or another search path may have freed it.
func (t *tableDef) addKeyIfNameIsFree(name string, k uniqueKey) {
	isOtherKey := func(other uniqueKey) bool { return other.names[0] == name && !slices.Equal(other.columns, k.columns) }
	switch x := t.db.plainIndexes[name][t.schema]; {
	case slices.ContainsFunc(t.keys, isOtherKey) && !isComputedName(name):
		t.open = true
	case x == nil, x.isGone():
		t.addKey(name, k)
	case t.mysql && !x.isOn(t): // each table has names of its own
		t.addKey(name, k)
	default:
		t.open = true
	}
}
