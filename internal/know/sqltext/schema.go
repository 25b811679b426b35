package sqltext

import (
	"slices"
	"strings"
	"unicode/utf8"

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
	// Traits describes, under the same names, the keys that do not compare their columns in the usual way.
	Traits map[string]KeyTraits
	// Open reports whether there may be more keys (LIKE, AS SELECT, EXCLUDE), or fewer
	// (a DROP of a computed name, an index whose name is taken), or either (a script that names the table was not read to its end).
	Open bool
	// Partitioned reports whether the table has a partition key, which each unique key must include.
	Partitioned bool
	// NoRollback reports whether it was created with a storage engine of MySQL that has no transactions.
	NoRollback bool
	// Storage says whether its rows survive a crash.
	Storage Storage
	// Checked reports whether it has a CHECK constraint.
	Checked bool
	// Columns are the known columns.
	Columns []string
	// Fixed are the columns with a constant default.
	Fixed []string
	// Filled are the columns that have a default, are generated or cannot be NULL.
	Filled []string
	// Types holds the first word of each column's type, in lower case.
	Types map[string]string
	// Defs holds the rest of the definition of each column in Types.
	Defs map[string]ColumnDef
	// ForeignKeys and Triggers are those that any history leaves the table with.
	ForeignKeys []ForeignKey
	Triggers    []Trigger
}

// KeyTraits is a set of the properties that change which rows conflict on a key.
type KeyTraits uint8

// The members of KeyTraits.
const (
	// NullsConflict marks a key with NULLS NOT DISTINCT.
	NullsConflict KeyTraits = 1 << iota
	// HasExpression marks one such as (id, COALESCE(tenant, 0)), in which different values may conflict.
	HasExpression
)

// Schema applies each history, a sequence of SQL scripts, to an empty database
// and returns the resulting tables by name. Tables of the same name are merged.
func Schema(histories ...[]string) map[string]*Table {
	all := make([]History, len(histories))
	for i, scripts := range histories {
		all[i].Scripts = scripts
	}
	return MergeSchemas(all, func(int, int) bool { return false })
}

// MergeSchemas is like [Schema], but leaves out the table that a history creates if one that
// overrules it creates that table too. overrules is given their indexes.
func MergeSchemas(histories []History, overrules func(creator, other int) bool) map[string]*Table {
	var all []*database
	namesakes, doubted, creators := map[string][]*tableDef{}, map[string]bool{}, map[string][]int{}
	for i, h := range histories {
		db := newDatabase(h.Naming)
		db.hasSnapshots = h.HasSnapshots
		for n, script := range h.Scripts {
			db.schema, db.maySkip = "", h.MayBeSkipped[n]
			if !db.runScript(clean(script), 0) && MayHaveDDL(script) {
				addWords(doubted, script)
			}
			for statement := range conditionalKeyChanges(script) {
				addWords(doubted, statement)
			}
		}
		for _, def := range db.all {
			if def.created && !def.dropped {
				creators[def.name] = append(creators[def.name], i)
			}
		}
		all = append(all, db)
	}
	for i, db := range all {
		for _, def := range db.all {
			if def.created && slices.ContainsFunc(creators[def.name], func(creator int) bool { return overrules(creator, i) }) {
				def.dropped = true
			}
		}
		db.all = slices.DeleteFunc(db.all, func(t *tableDef) bool { return t.dropped })
		for _, def := range db.all {
			def.open = def.open || db.computedDrops > limit.ComputedDrops.Max()
			namesakes[def.name] = append(namesakes[def.name], def)
		}
	}
	doubtUnordered(histories, all, overrules)
	distrustOwnIDFuncs(all)
	merged, enums := map[string]*Table{}, enumValues(all)
	for name, defs := range namesakes {
		t := &Table{Name: name, Storage: storageOf(defs), Types: map[string]string{}, Defs: map[string]ColumnDef{}}
		for _, def := range defs {
			t.merge(def)
			t.Open = t.Open || def.isNamedIn(doubted) || def.hasDoubtfulKey(defs)
		}
		t.mergeColumns(defs, enums)
		merged[name] = t
	}
	markDisputed(merged, all)
	attachTriggers(merged, all)
	return merged
}

// addWords adds all that may be a name in a script, in lower case.
func addWords(words map[string]bool, script string) {
	isSeparator := func(c rune) bool { return c < utf8.RuneSelf && !nameByte(byte(c)) }
	for word := range strings.FieldsFuncSeq(strings.ToLower(script), isSeparator) {
		words[word] = true
	}
}

// isNamedIn reports whether words has the name of t, or of one of its keys.
func (t *tableDef) isNamedIn(words map[string]bool) bool {
	return words[t.name] || slices.ContainsFunc(t.keys, func(k uniqueKey) bool { return words[k.names[0]] })
}

// markDisputed computes Table.Disputed.
func markDisputed(tables map[string]*Table, all []*database) {
	owners := map[string]*Table{} // by the names of keys
	var dropped []string
	for _, db := range all {
		kept := map[string]bool{}
		for _, def := range db.all {
			for _, k := range def.keys {
				owners[k.names[0]], kept[k.names[0]] = tables[def.name], true
			}
		}
		dropped = append(dropped, slices.DeleteFunc(db.dropped, func(name string) bool { return kept[name] })...)
	}
	for _, name := range dropped {
		if t := owners[name]; t != nil {
			t.Disputed = append(t.Disputed, name)
			delete(owners, name)
		}
	}
}

func (t *Table) merge(def *tableDef) {
	t.Created, t.Open = t.Created || def.created, t.Open || def.open
	t.Partitioned = t.Partitioned || def.partitioned
	t.NoRollback = t.NoRollback || def.noRollback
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
		if k.traits != 0 {
			if t.Traits == nil {
				t.Traits = map[string]KeyTraits{}
			}
			t.Traits[name] |= k.traits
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
func (t *Table) addRenamed(renames []rename, all *tableDef) {
	for _, r := range renames {
		for _, k := range t.Keys {
			if slices.Contains(k, r.from) {
				t.addKey(r.apply(k))
			}
		}
		if all.column(r.from).fixed {
			all.column(r.to).fixed = true
		}
	}
}

// A database is the state that one history builds. Its maps let each statement find what it
// names without a search, since a script may have a table or a schema for each of many tenants.
type database struct {
	all       []*tableDef                // in the order of their first mention, including the dropped ones
	tables    map[objectName][]*tableDef // several only if one was renamed to a name in use
	namesakes map[string]tableSet        // by unqualified name
	// owners holds the tables that have or had a key, by its clipped name with and without the schema.
	owners        map[objectName]tableSet
	indexed       []*tableDef // those that got a unique index since the last dropAnyIndex
	computedDrops int         // the calls of dropFromAny
	// relations is like owners for the other objects whose name an index cannot have.
	relations map[objectName][]*relation
	naming    Naming

	definitions    map[string][]token // of the routines
	uncalled       map[string][]token // those that were not yet called
	enums          map[string]enum
	triggers       []*triggerDef
	triggersByName map[triggerKey]*triggerDef

	schema  string   // set by USE or SET search_path
	dropped []string // the names in DROP INDEX and DROP CONSTRAINT

	maySkip      bool // the current statement may have no effect on the database
	hasSnapshots bool // see History.HasSnapshots

	droppedTables map[string]bool // by unqualified name
	strayDrops    []strayDrop
}

func newDatabase(rules Naming) *database {
	return &database{
		naming: rules, droppedTables: map[string]bool{},
		tables: map[objectName][]*tableDef{}, namesakes: map[string]tableSet{}, owners: map[objectName]tableSet{},
		definitions: map[string][]token{}, uncalled: map[string][]token{}, relations: map[objectName][]*relation{},
		enums: map[string]enum{}, triggersByName: map[triggerKey]*triggerDef{},
	}
}

type tableSet map[*tableDef]bool

func addTable[K comparable](sets map[K]tableSet, key K, t *tableDef) {
	if sets[key] == nil {
		sets[key] = tableSet{}
	}
	sets[key][t] = true
}

// An objectName is a lower-case name. An empty schema is the default or an unknown one.
type objectName struct{ schema, name string }

// A tableDef is the current definition of a table.
type tableDef struct {
	objectName
	db            *database
	created, open bool
	dropped       bool
	isOptional    bool // it was created while database.maySkip was set
	mysql         bool
	partitioned   bool
	noRollback    bool
	storage       Storage
	columns       []*column // including the dropped ones
	byName        map[string]*column
	keys          []uniqueKey
	doubted       []uniqueKey // those that it may lack, whether or not they are in keys
	relations     []*relation
	renames       []rename // of columns that this history did not define

	constraints        []*valueConstraint
	constraintsByName  map[string]*valueConstraint
	unnamedForeignKeys int
}

func newTableDef(db *database) *tableDef {
	return &tableDef{db: db, byName: map[string]*column{}, constraintsByName: map[string]*valueConstraint{}}
}

type uniqueKey struct {
	kind keyKind
	// names holds the declared name, or else those that PostgreSQL and MySQL generate.
	names   []string
	columns []string
	traits  KeyTraits
	// where holds the comparisons of a partial index.
	partial bool
	where   []Column
	// extras holds the names in INCLUDE and WHERE. The key is dropped along with such a column, which sets hasLostExtra.
	extras       []string
	hasLostExtra bool
	// needsFreeName marks a key that was declared with IF NOT EXISTS, and needsNewColumn one whose column was.
	needsFreeName, needsNewColumn bool
	// isDoubted marks a key that is in tableDef.doubted.
	isDoubted bool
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

func removeName(list []string, name string) []string {
	return slices.DeleteFunc(list, func(s string) bool { return s == name })
}

// lookup returns the table that n refers to, or nil. An unqualified name also
// matches the only table of that name, since the search path is unknown.
func (db *database) lookup(n objectName) *tableDef {
	if defs := db.tables[n]; len(defs) > 0 {
		return defs[0]
	}
	if defs := db.namesakes[n.name]; n.schema == "" && len(defs) == 1 {
		for t := range defs {
			return t
		}
	}
	return nil
}

// table is like lookup, but adds the table if it is missing.
func (db *database) table(n objectName) *tableDef {
	t := db.lookup(n)
	if t == nil {
		t = newTableDef(db)
		db.all = append(db.all, t)
		db.move(t, n)
	}
	return t
}

func (db *database) remove(t *tableDef) {
	if defs := db.tables[t.objectName]; len(defs) > 0 && defs[0] == t { // lookup returns no other
		db.tables[t.objectName] = defs[1:]
	}
	delete(db.namesakes[t.name], t)
	t.dropped = true
}

// move registers t under a new name.
func (db *database) move(t *tableDef, to objectName) {
	db.remove(t)
	if to.schema == "" {
		to.schema = t.schema
	}
	t.objectName, t.dropped = to, to.name == ""
	if t.dropped {
		return
	}
	db.tables[to] = append(db.tables[to], t)
	addTable(db.namesakes, to.name, t)
	for _, k := range t.keys {
		t.own(k.names...)
	}
	for _, x := range t.relations {
		db.register(x)
	}
}

// own records that t has keys with these names.
func (t *tableDef) own(names ...string) {
	for _, name := range names {
		addTable(t.db.owners, objectName{t.schema, name}.clipped(), t)
		addTable(t.db.owners, objectName{name: name}.clipped(), t)
	}
}

// indexOwner returns the table that has the named index, or nil unless there is exactly one.
func (db *database) indexOwner(index objectName) *tableDef {
	var owner *tableDef
	for t := range db.owners[index.clipped()] {
		switch hasMoved := index.schema != "" && index.schema != t.schema; {
		case t.dropped, hasMoved:
			delete(db.owners[index.clipped()], t)
		case t.keyIndex(index.name) < 0:
			if len(index.name) < maxPostgresName { // a longer one may share its entry
				delete(db.owners[index], t)
			}
		case owner != nil:
			return nil
		default:
			owner = t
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

// addKey adds k under its declared name, which may be "". It ignores a repeated declaration.
func (t *tableDef) addKey(name string, k uniqueKey) {
	if len(k.columns) == 0 || slices.ContainsFunc(k.columns, hasGap) || len(t.keys) >= limit.TableKeys.Max() {
		t.open = true
		return
	}
	switch {
	case name != "":
		k.names = []string{name}
	case k.kind == primaryKey:
		k.names = []string{t.generatedName(k)}
	default:
		k.names = []string{t.generatedName(k), k.columns[0]}
	}
	if k.kind == primaryKey {
		k.names = append(k.names, primaryName)
	}
	if i := t.keyIndex(k.names[0]); i < 0 || !slices.Equal(t.keys[i].columns, k.columns) {
		k.isDoubted = t.doubtIfSkipped(k)
		t.keys = append(t.keys, k)
		t.own(k.names...)
	} else if !t.db.maySkip {
		t.keys[i].isDoubted = false
	}
	if k.kind == uniqueIndex {
		t.db.indexed = append(t.db.indexed, t)
	}
}

// sameDefinition reports whether two keys have the same columns, traits and predicate.
func (k uniqueKey) sameDefinition(other uniqueKey) bool {
	samePredicate := k.partial == other.partial && slices.Equal(k.where, other.where)
	return samePredicate && k.traits == other.traits && slices.Equal(k.columns, other.columns)
}

func (t *tableDef) keyIndex(name string) int {
	isName := func(own string) bool { return t.naming().isSame(own, name) }
	return slices.IndexFunc(t.keys, func(k uniqueKey) bool { return slices.ContainsFunc(k.names, isName) })
}

// isComputedName reports whether a statement gets all or a part of a name only when it runs.
func isComputedName(name string) bool { return name == "" || hasGap(name) }

// dropAnyIndex accounts for a DROP INDEX that may refer to any unique index.
func (db *database) dropAnyIndex() {
	for _, t := range db.indexed {
		t.open = t.open || slices.ContainsFunc(t.keys, func(k uniqueKey) bool { return k.kind == uniqueIndex })
	}
	db.indexed = nil
}

func (t *tableDef) dropKey(name string) {
	t.open = t.open || isComputedName(name) && len(t.keys) > 0
	if i := t.keyIndex(name); i >= 0 {
		t.doubtIfSkipped(t.keys[i])
		t.keys = slices.Delete(t.keys, i, i+1)
	} else if name != "" {
		t.db.recordStray(strayDrop{table: t.name, key: name})
	}
}

func (t *tableDef) renameKey(r rename) {
	if i := t.keyIndex(r.from); i >= 0 {
		from := slices.IndexFunc(t.keys[i].names, func(own string) bool { return t.naming().isSame(own, r.from) })
		t.keys[i].names = rename{t.keys[i].names[from], r.to}.apply(t.keys[i].names)
		t.own(r.to)
	}
	if c := t.constraintsByName[r.from]; c != nil {
		delete(t.constraintsByName, r.from)
		t.constraintsByName[r.to] = c
	}
}

// dropColumn removes a column. MySQL shortens the keys that contain it; other
// databases drop them.
func (t *tableDef) dropColumn(name string) {
	t.open = t.open || isComputedName(name) && len(t.keys) > 0
	if c := t.byName[name]; c != nil {
		c.dropped = true
		delete(t.byName, name)
	} else if name != "" {
		t.db.recordStray(strayDrop{table: t.name, column: name})
	}
	if t.mysql {
		for i, k := range t.keys {
			t.keys[i].columns = removeName(k.columns, name)
		}
	}
	t.keys = slices.DeleteFunc(t.keys, func(k uniqueKey) bool {
		switch {
		case len(k.columns) == 0 || slices.Contains(k.columns, name):
			t.doubtIfSkipped(k)
		case slices.Contains(k.extras, name): // PostgreSQL drops the index, and other databases refuse the statement
			k.hasLostExtra = true
			t.doubted = append(t.doubted, k)
		default:
			return false
		}
		return true
	})
}

func (t *tableDef) renameColumn(r rename) {
	if r.to == "" || hasGap(r.from+r.to) {
		t.open = true
		return
	}
	c := t.byName[r.from]
	if c == nil || !c.declared {
		t.renames = append(t.renames, r)
	}
	if c != nil {
		delete(t.byName, r.from)
		c.name, t.byName[r.to] = r.to, c
	}
	for i, k := range t.keys {
		t.keys[i].columns, t.keys[i].extras = r.apply(k.columns), r.apply(k.extras)
	}
}
