package sqltext

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/limit"
)

// This file applies the statements that change existing objects: DROP, ALTER and RENAME.
//
// A name is computed if a script builds it at run time, as in EXECUTE 'DROP INDEX ' || name.
// Dropping such an object marks each table that may lose a key as open; see [Table.Open].

// drop applies what follows DROP.
func (r *ddlReader) drop() {
	switch {
	case r.accept("TRIGGER", "RULE"):
		r.dropTrigger()
	case r.accept("TABLE"):
		for more := true; more; more = r.accept(",") {
			n := r.objectName()
			r.db.droppedTables[n.name] = true
			if t := r.db.lookup(n); t != nil {
				r.db.remove(t)
			} else {
				r.db.recordStray(strayDrop{table: n.name})
			}
		}
	case r.acceptRelationKind():
		for more := true; more; more = r.accept(",") {
			n := r.objectName()
			r.db.dropRelation(nil, n)
			if t := r.db.lookup(n); t != nil && !t.created { // a view with a unique index
				r.db.remove(t)
			}
		}
	case r.accept("INDEX"):
		for more := true; more; more = r.accept(",") {
			t, n, table := r.index()
			r.db.dropped = append(r.db.dropped, n.name)
			isPlain := len(r.db.relationsOf(t, n)) > 0
			r.db.dropRelation(t, n)
			switch {
			case isPlain && (t == nil || t.keyIndex(n.name) < 0):
			case t != nil:
				t.dropKey(n.name)
			case isComputedName(n.name):
				r.db.dropAnyIndex()
			default:
				r.db.recordStray(strayDrop{table: table, key: n.name})
			}
		}
	}
}

// acceptRelationKind consumes the keywords for a view, a sequence or a type, if they are next.
func (r *ddlReader) acceptRelationKind() bool {
	r.skip("MATERIALIZED", "RECURSIVE")
	return r.accept("VIEW", "SEQUENCE", "TYPE")
}

// index consumes "name" or "name ON table". The table is nil if it is unknown, and on is "" if it is not named.
func (r *ddlReader) index() (table *tableDef, name objectName, on string) {
	n := r.objectName()
	if r.accept("ON") {
		owner := r.objectName()
		return r.db.lookup(owner), n, owner.name
	}
	return r.db.indexOwner(n), n, ""
}

// alter applies what follows ALTER.
func (r *ddlReader) alter() {
	r.skip("ONLINE", "IGNORE")
	switch {
	case r.accept("TABLE"):
		t := r.db.table(r.objectName())
		r.skip("WITH", "CHECK", "NOCHECK")
		for _, item := range r.actions() {
			if isComputedName(t.name) && item.at("DROP") {
				item.dropFromAny(t.name)
			}
			item.alterTable(t)
		}
	case r.accept("INDEX"):
		if t, from, _ := r.index(); r.accept("RENAME") && r.accept("TO") {
			to := r.word()
			r.db.renameRelation(t, from, to)
			if t != nil {
				t.renameKey(rename{from: from.name, to: to})
			}
		}
	case r.accept("TYPE"):
		r.alterType()
	case r.acceptRelationKind():
		if from := r.objectName(); r.accept("RENAME") && r.accept("TO") {
			r.db.renameRelation(nil, from, r.word())
		}
	case r.accept("PUBLICATION", "EXTENSION", "FUNCTION", "ROLE", "USER", "DATABASE"):
		r.toks = nil // their DROP TABLE and SET search_path clauses are not statements
	}
}

// actions consumes the actions of ALTER TABLE. In T-SQL one ADD or DROP covers a list, whose
// later items are given the keywords that they omit:
//
//	ADD a int, b int UNIQUE             -- ADD b int UNIQUE
//	DROP CONSTRAINT c, d, COLUMN a      -- DROP CONSTRAINT d, DROP COLUMN a
func (r *ddlReader) actions() []*ddlReader {
	items := r.list()
	for i, item := range items[1:] {
		switch previous := items[i]; {
		case item.atAction():
		case previous.at("ADD"), previous.at("DROP") && item.at("CONSTRAINT", "COLUMN"):
			item.toks = slices.Concat(previous.toks[:1], item.toks)
		case previous.at("DROP") && oneOf(previous.peek(1).up, "CONSTRAINT", "COLUMN"):
			item.toks = slices.Concat(previous.toks[:2], item.toks)
		}
	}
	return items
}

// atAction reports whether an action of ALTER TABLE or a table option of MySQL is next.
func (r *ddlReader) atAction() bool {
	second := r.peek(1)
	switch {
	case second.up == "=", second.kind == isString, second.kind == isNumber: // ROW_FORMAT = DYNAMIC, COMMENT 'x'
		return true
	case oneOf(second.up, "TO", "ON", "BY", "SET", "IDENTITY"): // OWNER TO, CLUSTER ON, ORDER BY, CHARACTER SET, REPLICA IDENTITY
		return true
	}
	return r.at("ADD", "DROP", "ALTER", "MODIFY", "CHANGE", "RENAME", "SET", "RESET", "VALIDATE", "ENABLE", "DISABLE",
		"FORCE", "NO", "INHERIT", "ENGINE", "ALGORITHM", "LOCK", "CHARSET", "COLLATE", "ROW_FORMAT", "WITH", "WITHOUT")
}

// dropFromAny accounts for a DROP action on a table with a computed name. The keys of a table become
// unknown if it may have that name, and would lose one of them.
func (r *ddlReader) dropFromAny(computed string) {
	r.db.computedDrops++
	if r.db.computedDrops > limit.ComputedDrops.Max() {
		return // Schema then marks all tables of the database as open
	}
	constantParts := strings.FieldsFunc(computed, func(c rune) bool { return strings.ContainsRune(gaps, c) })
	for _, t := range r.db.all {
		if slices.ContainsFunc(constantParts, func(part string) bool { return !strings.Contains(t.name, part) }) {
			continue
		}
		// Try the action on a copy of the keys.
		action := ddlReader{db: &database{naming: t.naming()}, toks: r.toks}
		trial := tableDef{db: action.db, keys: slices.Clone(t.keys)}
		action.alterTable(&trial)
		if trial.open || len(trial.keys) < len(t.keys) {
			t.open = true
		}
	}
}

// alterTable applies one action of ALTER TABLE.
func (r *ddlReader) alterTable(t *tableDef) {
	if isOption := r.at("ENGINE", "DEFAULT") || r.peek(1).up == "="; isOption {
		r.engine(t)
		return
	}
	action := r.next().up
	isColumn := r.accept("COLUMN")
	keepsExisting := action == "ADD" && r.at("IF")
	r.skipModifiers()
	switch action {
	case "ADD", "MODIFY":
		r.accept("(")
		for _, item := range r.list() {
			if keepsExisting {
				item.columnIfNew(t)
			} else {
				item.definition(t)
			}
		}
	case "CHANGE": // MySQL: CHANGE old new type
		from := r.word()
		t.renameColumn(rename{from: from, to: strings.ToLower(r.peek(0).text)})
		r.column(t)
	case "DROP":
		if isColumn {
			t.dropColumn(r.word())
		} else {
			r.dropInTable(t)
		}
	case "RENAME":
		r.renameInTable(t)
	case "ALTER":
		if r.at("PRIMARY") { // CockroachDB keeps the old key as a unique index
			t.addKey("", r.key(primaryKey))
		} else {
			r.alterColumn(t.column(r.word()))
		}
	case "SET":
		switch {
		case r.accept("UNLOGGED"):
			t.storage = StorageUnlogged
		case r.accept("LOGGED"):
			t.storage = StorageDurable
		case r.accept("SCHEMA"):
			r.db.remove(t)
			t.schema = schemaName(r.word())
			r.db.move(t, t.objectName)
		}
	}
}

// columnIfNew applies what follows ADD COLUMN IF NOT EXISTS. If the column exists, its constraints are skipped too.
func (r *ddlReader) columnIfNew(t *tableDef) {
	defer r.db.skipIf(t.byName[strings.ToLower(r.peek(0).text)] != nil)()
	old := len(t.keys)
	r.definition(t)
	for i := old; i < len(t.keys); i++ {
		t.keys[i].needsNewColumn = true
	}
}

// dropInTable applies what follows the action DROP of ALTER TABLE, unless that is the keyword COLUMN.
func (r *ddlReader) dropInTable(t *tableDef) {
	switch {
	case r.accept("PRIMARY"):
		t.dropKey(primaryName)
	case r.accept("CONSTRAINT", "INDEX", "KEY"):
		name := r.objectName().name
		r.db.dropped = append(r.db.dropped, name)
		r.db.dropRelation(t, objectName{name: name})
		t.dropKey(name)
		t.dropConstraint(name)
	case r.accept("FOREIGN", "CHECK"):
		r.accept("KEY")
		t.dropConstraint(r.objectName().name)
	case r.at("PARTITION"): // changes no column or key
	default: // the keyword COLUMN is optional
		t.dropColumn(r.word())
	}
}

// renameInTable applies what follows the action RENAME of ALTER TABLE:
//
//	RENAME [TO | AS] table
//	RENAME {CONSTRAINT | INDEX | KEY} old TO new
//	RENAME [COLUMN] old TO new
func (r *ddlReader) renameInTable(t *tableDef) {
	isKey := r.peek(2).up == "TO" && r.accept("CONSTRAINT", "INDEX", "KEY")
	if r.accept("TO", "AS") || r.peek(1).up != "TO" {
		to := r.objectName()
		if !t.created { // PostgreSQL renames any relation in this way
			r.db.renameRelation(nil, t.objectName, to.name)
		}
		r.db.move(t, to)
		return
	}
	from := r.word()
	r.accept("TO")
	if isKey {
		to := r.word()
		r.db.renameRelation(t, objectName{name: from}, to)
		t.renameKey(rename{from: from, to: to})
	} else {
		t.renameColumn(rename{from: from, to: r.word()})
	}
}

// renameTables applies MySQL's RENAME TABLE a TO b, c TO d.
func (r *ddlReader) renameTables() {
	for more := r.accept("TABLE"); more; more = r.accept(",") {
		if t := r.db.table(r.objectName()); r.accept("TO") {
			r.db.move(t, r.objectName())
		}
	}
}

// spRename applies SQL Server's sp_rename 'old', 'new' [, 'COLUMN' | 'INDEX'].
func (r *ddlReader) spRename() {
	var args [3]string
	for i, item := range r.list() {
		at := slices.IndexFunc(item.toks, func(t token) bool { return t.kind == isString })
		if at >= 0 && i < len(args) {
			args[i] = strings.ToLower(item.toks[at].text)
		}
	}
	oldPath, newName, objectType := args[0], args[1], args[2]

	// The old name is schema.table, or schema.table.name for a column or index. Omitted qualifiers become "".
	path := strings.FieldsFunc(oldPath, func(c rune) bool { return strings.ContainsRune(".[]", c) })
	slices.Reverse(path)
	path = append(path, "", "", "")
	oldName, parent, grandparent := path[0], path[1], path[2]

	change := rename{from: oldName, to: newName}
	ownerName := objectName{schema: schemaName(grandparent), name: parent}
	owner := r.db.lookup(ownerName)
	namesColumn := owner != nil && owner.byName[oldName] != nil
	switch table := r.db.lookup(objectName{schema: schemaName(parent), name: oldName}); {
	case objectType == "column", objectType == "" && namesColumn:
		r.db.table(ownerName).renameColumn(change)
	case table != nil:
		r.db.move(table, objectName{name: newName})
	default:
		if t := r.db.indexOwner(objectName{name: oldName}); t != nil {
			t.renameKey(change)
		}
	}
}
