package sqltext

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/limit"
)

func (r *ddlReader) drop() {
	switch {
	case r.accept("TRIGGER", "RULE"):
		r.dropTrigger()
	case r.accept("TABLE"):
		for more := true; more; more = r.accept(",") {
			if t := r.db.lookup(r.objectName()); t != nil {
				r.db.remove(t)
			}
		}
	case r.accept("INDEX"):
		for more := true; more; more = r.accept(",") {
			t, name := r.index()
			if r.db.dropped = append(r.db.dropped, name); t != nil {
				t.dropKey(name)
			} else if isComputedName(name) {
				r.db.dropAnyIndex()
			}
		}
	}
}

// index consumes "name" or "name ON table". The table is nil if it is unknown.
func (r *ddlReader) index() (*tableDef, string) {
	n := r.objectName()
	if r.accept("ON") {
		return r.db.lookup(r.objectName()), n.name
	}
	return r.db.indexOwner(n), n.name
}

func (r *ddlReader) alter() {
	r.skip("ONLINE", "IGNORE")
	switch {
	case r.accept("TABLE"):
		t := r.db.table(r.objectName())
		r.skip("WITH", "CHECK", "NOCHECK")
		for _, item := range r.list() {
			if isComputedName(t.name) && item.at("DROP") {
				item.dropFromAny(t.name)
			}
			item.alterTable(t)
		}
	case r.accept("INDEX"):
		if t, name := r.index(); t != nil && r.accept("RENAME") && r.accept("TO") {
			t.renameKey(rename{name, r.word()})
		}
	case r.accept("TYPE"):
		r.alterType()
	case r.accept("PUBLICATION", "EXTENSION", "FUNCTION", "ROLE", "USER", "DATABASE"):
		r.toks = nil // their DROP TABLE and SET search_path clauses are not statements
	}
}

// dropFromAny accounts for a DROP action on a table with a computed name. The keys of a table become
// unknown if it may have that name, and would lose one of them.
func (r *ddlReader) dropFromAny(computed string) {
	if r.db.computedDrops++; r.db.computedDrops > limit.ComputedDrops.Max() {
		return // no table of this history has known keys
	}
	parts := strings.FieldsFunc(computed, func(c rune) bool { return strings.ContainsRune(gaps, c) })
	for _, t := range r.db.all {
		if slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(t.name, part) }) {
			continue
		}
		trial, action := tableDef{keys: slices.Clone(t.keys)}, ddlReader{new(database), r.toks}
		action.alterTable(&trial)
		t.open = t.open || trial.open || len(trial.keys) < len(t.keys)
	}
}

// alterTable applies one action of ALTER TABLE.
func (r *ddlReader) alterTable(t *tableDef) {
	if r.at("CONSTRAINT") { // T-SQL: ADD a int, CONSTRAINT ...
		r.definition(t)
		return
	}
	action := r.next().up
	isColumn := r.accept("COLUMN")
	r.skipModifiers()
	switch action {
	case "ADD", "MODIFY":
		r.accept("(")
		for _, item := range r.list() {
			item.definition(t)
		}
	case "CHANGE":
		from := r.word()
		t.renameColumn(rename{from, strings.ToLower(r.peek(0).text)})
		r.column(t)
	case "DROP":
		switch {
		case isColumn:
			t.dropColumn(r.word())
		case r.accept("PRIMARY"):
			t.dropKey(primaryName)
		case r.accept("CONSTRAINT", "INDEX", "KEY"):
			name := r.objectName().name
			r.db.dropped = append(r.db.dropped, name)
			t.dropKey(name)
			t.dropConstraint(name)
		case r.accept("FOREIGN", "CHECK"):
			r.accept("KEY")
			t.dropConstraint(r.objectName().name)
		case !r.at("PARTITION"):
			t.dropColumn(r.word())
		}
	case "RENAME":
		r.renameInTable(t)
	case "ALTER":
		if r.at("PRIMARY") { // CockroachDB keeps the old key as a unique index
			t.addKey(primaryKey, "", r.keyColumns())
		} else {
			r.alterColumn(t.column(r.word()))
		}
	case "SET":
		if r.accept("SCHEMA") {
			r.db.remove(t)
			t.schema = schemaName(r.word())
			r.db.move(t, t.objectName)
		}
	}
}

func (r *ddlReader) renameInTable(t *tableDef) {
	isKey := r.peek(2).up == "TO" && r.accept("CONSTRAINT", "INDEX", "KEY")
	if r.accept("TO", "AS") || r.peek(1).up != "TO" {
		r.db.move(t, r.objectName())
		return
	}
	from := r.word()
	r.accept("TO")
	if isKey {
		t.renameKey(rename{from, r.word()})
	} else {
		t.renameColumn(rename{from, r.word()})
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
		if at := slices.IndexFunc(item.toks, func(t token) bool { return t.kind == isString }); at >= 0 && i < len(args) {
			args[i] = strings.ToLower(item.toks[at].text)
		}
	}
	path := strings.FieldsFunc(args[0], func(c rune) bool { return strings.ContainsRune(".[]", c) })
	path = append([]string{"", "", ""}, path...)
	slices.Reverse(path)
	change := rename{path[0], args[1]}
	switch table := r.db.lookup(objectName{schemaName(path[1]), path[0]}); {
	case args[2] == "column":
		r.db.table(objectName{schemaName(path[2]), path[1]}).renameColumn(change)
	case table != nil:
		r.db.move(table, objectName{name: change.to})
	default:
		if t := r.db.indexOwner(objectName{name: change.from}); t != nil {
			t.renameKey(change)
		}
	}
}
