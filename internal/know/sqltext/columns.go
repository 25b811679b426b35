package sqltext

// This file reads the definitions of columns, and the constraints on their values.

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/limit"
)

// A ColumnDef describes what a column accepts, and what the database itself stores in it.
// Where histories disagree, it promises only what all of them do.
type ColumnDef struct {
	// Precision is the first number after the type, as in timestamp(3), or [NoPrecision].
	Precision int
	// Zoned reports whether the type is a time with a zone.
	Zoned   bool
	NotNull bool
	// Default is FromLiteral, FromNow, FromExpr, or "" if there is none. Literal is the constant.
	Default Source
	Literal string
	// IsSortableID reports whether the default is an ID that grows with the time, as uuidv7() is.
	IsSortableID bool
	// OnUpdate reports whether each update of the row sets the column, as ON UPDATE now() does.
	OnUpdate bool
	// Generated reports whether the value comes from a sequence or from other columns.
	Generated bool
	// Values lists, in sorted order, what an enum or a CHECK allows. It is nil if neither has a list.
	Values []string
}

// NoPrecision is the precision of a type that states none.
const NoPrecision = -1

// A ForeignKey requires a row in another table.
type ForeignKey struct {
	Columns []string
	Table   string
}

// A column is the current state of a column in one history.
type column struct {
	ColumnDef
	name     string
	typ      string // the first word of the type, or "" if this history gives none
	typeName string // its last name, which differs in shop.status
	declared bool   // the history defines the column, and does not merely mention it
	dropped  bool
	nullable bool // a NOT NULL was dropped, perhaps that of another history
	fixed    bool // see Table.Fixed
	filled   bool // see Table.Filled
	computed bool // it is generated from other columns

	defaultFunc string // the name with which its default starts
}

// A valueConstraint is a foreign key or a CHECK. The latter has a column only if it lists its values.
type valueConstraint struct {
	columns []*column
	parent  *tableDef // nil for a CHECK
	values  []string
	dropped bool
}

// column returns the named column, which it adds if the history has not mentioned it.
func (t *tableDef) column(name string) *column {
	c := t.byName[name]
	if c == nil {
		c = &column{name: name}
		t.byName[name], t.columns = c, append(t.columns, c)
	}
	return c
}

// column applies a column definition with its constraints.
func (r *ddlReader) column(t *tableDef) {
	name := r.word()
	if name == "" || len(r.toks) == 0 {
		return
	}
	if len(t.byName) >= limit.TableColumns.Max() {
		t.open = true
		return
	}
	c := t.column(name)
	c.declared, c.ColumnDef = true, ColumnDef{} // MODIFY replaces the whole definition
	c.setType(*r)
	constraint := ""
	for len(r.toks) > 0 {
		switch r.next().up {
		case "(":
			r.list()
		case "CONSTRAINT":
			constraint = r.word()
			continue
		case "NOT":
			c.NotNull = r.accept("NULL") || c.NotNull
		case "PRIMARY":
			c.NotNull = true
			t.addKey(constraint, uniqueKey{kind: primaryKey, columns: []string{name}})
		case "UNIQUE":
			t.addKey(constraint, uniqueKey{kind: uniqueConstraint, columns: []string{name}})
		case "REFERENCES":
			r.references(t, constraint, []string{name})
		case "CHECK":
			r.check(t, constraint)
		case "SET":
			r.accept("DEFAULT") // the action of a foreign key
		case "DEFAULT":
			r.setDefault(c)
		case "UPDATE":
			c.OnUpdate = c.OnUpdate || !r.at("CASCADE", "RESTRICT", "SET", "NO")
		case "AUTO_INCREMENT":
			t.mysql, c.Generated = true, true
		case "AUTOINCREMENT":
			r.db.naming = SQLiteNaming
		case "SERIAL", "BIGSERIAL", "SMALLSERIAL":
			c.Generated = true
		case "AS":
			c.Generated, c.computed = true, !r.at("IDENTITY")
		}
		constraint = ""
	}
	c.filled = c.filled || c.NotNull || c.Generated
	if c.Generated && !c.computed && t.naming() == PostgresNaming { // it has a sequence
		r.db.attach(joinName(t.name, []string{name}, "seq"), t.objectName, []string{name})
	}
}

// setType reads the type at r, which is a copy, so that the caller's position stays.
func (c *column) setType(r ddlReader) {
	c.typ, c.Precision, c.Values = strings.ToLower(r.peek(0).text), NoPrecision, nil
	c.typeName = r.objectName().name
	if r.accept("(") {
		if n, err := strconv.Atoi(r.peek(0).text); err == nil {
			c.Precision = n
		}
		if values := r.constants(); c.typ == "enum" {
			c.Values = values
		}
		r.accept(")")
	}
	c.Zoned = oneOf(c.typ, "timestamptz", "timetz", "datetimeoffset") || r.accept("WITH") && r.at("TIME", "LOCAL")
}

// setDefault records the default at the reader's position, if there is one.
func (r *ddlReader) setDefault(c *column) {
	first := r.peek(0)
	c.filled = len(r.toks) > 0 && !r.at("NULL")
	c.fixed = first.kind == isString || first.kind == isQuoted || first.kind == isNumber || r.at("TRUE", "FALSE")
	c.defaultFunc = r.leadingName()
	c.IsSortableID = !c.fixed && isSortableIDFunc(c.defaultFunc)
	switch c.Literal = ""; {
	case !c.filled:
		c.Default = ""
	case r.at("TRUE", "FALSE"): // spelled as in a condition
		c.Default, c.Literal = FromLiteral, strings.ToLower(first.text)
	case c.fixed && !r.atLeftOperand():
		c.Default, c.Literal = FromLiteral, first.text
	case isClockFunc(first.up), r.at("(") && isClockFunc(r.peek(1).up):
		c.Default = FromNow
	default:
		c.Default = FromExpr
	}
}

// leadingName returns the name with which the expression at r starts, without its schema. It consumes nothing.
func (r *ddlReader) leadingName() string {
	expr := *r
	expr.accept("(")
	return expr.objectName().name
}

// isSortableIDFunc reports whether a function of PostgreSQL, its extensions or MariaDB returns IDs that grow with the time.
// The results of gen_ulid are random within a millisecond.
func isSortableIDFunc(name string) bool {
	return oneOf(name, "uuidv7", "uuid_generate_v7", "uuid_v7", "gen_monotonic_ulid")
}

// distrustOwnIDFuncs clears IsSortableID where a script defines the function. Such a copy often has only milliseconds.
func distrustOwnIDFuncs(all []*database) {
	isOwn := map[string]bool{}
	for _, db := range all {
		for name := range db.definitions {
			isOwn[name] = true
		}
	}
	for _, db := range all {
		for _, t := range db.all {
			for _, c := range t.columns {
				c.IsSortableID = c.IsSortableID && !isOwn[c.defaultFunc]
			}
		}
	}
}

// atLeftOperand reports whether the next token only starts an expression, as in '1h'::interval + now().
func (r *ddlReader) atLeftOperand() bool {
	after := 1
	for r.peek(after).up == "::" {
		after += 2
	}
	op := r.peek(after).up
	return isArithmetic(op) || op == "||"
}

// alterColumn applies what follows ALTER COLUMN name.
func (r *ddlReader) alterColumn(c *column) {
	sets := r.at("SET")
	r.skip("SET", "DROP", "DATA")
	switch r.next().up {
	case "DEFAULT":
		r.setDefault(c)
	case "TYPE":
		c.setType(*r)
	case "NOT":
		c.NotNull, c.nullable = sets, !sets
	case "ADD":
		c.Generated = true
	}
}

// constants consumes a list and returns the first token of each item.
func (r *ddlReader) constants() (values []string) {
	for _, item := range r.list() {
		if len(item.toks) > 0 {
			values = append(values, item.next().text)
		}
	}
	return values
}

// references applies what follows REFERENCES. An unnamed key gets the names that PostgreSQL and MySQL generate.
func (r *ddlReader) references(t *tableDef, name string, columns []string) {
	parent := r.objectName()
	key := &valueConstraint{parent: cmp.Or(r.db.lookup(parent), &tableDef{objectName: parent})}
	for _, name := range columns {
		key.columns = append(key.columns, t.column(name))
	}
	if name != "" {
		t.addConstraint(key, name)
		return
	}
	t.unnamedForeignKeys++
	t.addConstraint(key, t.name+"_"+strings.Join(columns, "_")+"_fkey", t.name+"_ibfk_"+strconv.Itoa(t.unnamedForeignKeys))
}

// check applies what follows CHECK. It reads the values of (c IN ('a', 'b')), and of the form that pg_dump prints:
// ((c)::text = ANY (ARRAY['a'::text, 'b'::text])).
func (r *ddlReader) check(t *tableDef, name string) {
	if !r.accept("(") {
		return
	}
	condition := r.list()[0]
	condition.skip("(")
	subject, isList := condition.word(), false
	constraint := new(valueConstraint)
	t.addConstraint(constraint, cmp.Or(name, t.name+"_"+subject+"_check"))
	var values []string
	for len(condition.toks) > 0 {
		switch tok := condition.next(); {
		case tok.up == "::":
			condition.objectName()
			condition.accept("VARYING")
		case oneOf(tok.up, "IN", "ANY"):
			isList = true
		case tok.kind == isString, tok.kind == isNumber:
			values = append(values, tok.text)
		case !oneOf(tok.up, "(", ")", "[", "]", ",", "=", "ARRAY"):
			return
		}
	}
	if isList && subject != "" {
		constraint.columns, constraint.values = []*column{t.column(subject)}, values
	}
}

func (t *tableDef) addConstraint(c *valueConstraint, names ...string) {
	t.constraints = append(t.constraints, c)
	for _, name := range names {
		t.constraintsByName[name] = c
	}
}

func (t *tableDef) dropConstraint(name string) {
	if c := t.constraintsByName[name]; c != nil {
		c.dropped = true
	}
}

// An enum is the set of values of a type.
type enum map[string]bool

// createType applies CREATE TYPE name AS ENUM.
func (r *ddlReader) createType() {
	switch n := r.objectName(); {
	case !r.accept("AS"):
	case r.at("("): // a composite type
		r.db.register(&relation{objectName: n})
	case r.accept("ENUM") && r.accept("("):
		r.db.enums[n.name] = enum{}
		for _, value := range r.constants() {
			r.db.enums[n.name][value] = true
		}
	}
}

// alterType applies ALTER TYPE to an enum.
func (r *ddlReader) alterType() {
	name, action := r.objectName().name, r.next().up
	if r.db.enums[name] == nil {
		r.db.enums[name] = enum{} // another history may create it
	}
	values := r.db.enums[name]
	switch {
	case action == "ADD" && r.accept("VALUE"):
		r.skipModifiers()
		values[r.next().text] = true
	case action == "RENAME" && r.accept("VALUE"):
		delete(values, r.next().text)
		r.accept("TO")
		values[r.next().text] = true
	case action == "RENAME" && r.accept("TO"):
		r.db.enums[r.word()] = values // columns still have the old name
	}
}

// enumValues returns the sorted values that any of the databases gives each enum.
func enumValues(all []*database) map[string][]string {
	lists := map[string][]string{}
	for _, db := range all {
		for name, values := range db.enums {
			lists[name] = slices.AppendSeq(lists[name], maps.Keys(values))
		}
	}
	for name, list := range lists {
		lists[name] = sortedSet(list)
	}
	return lists
}

func sortedSet(list []string) []string { return slices.Compact(slices.Sorted(slices.Values(list))) }

// merge adds what another history says about the column.
func (c *column) merge(other *column) {
	switch {
	case other.typ == "":
	case c.typ == "":
		c.Precision, c.Zoned = other.Precision, other.Zoned
	case c.Precision != other.Precision:
		c.Precision, c.Zoned = max(0, min(c.Precision, other.Precision)), c.Zoned && other.Zoned
	default:
		c.Zoned = c.Zoned && other.Zoned
	}
	c.typ, c.typeName = cmp.Or(other.typ, c.typ), cmp.Or(other.typeName, c.typeName)
	if other.Default != "" && (c.Default == "" || c.Default == FromLiteral) {
		c.Default, c.Literal, c.IsSortableID = other.Default, other.Literal, other.IsSortableID
	}
	c.nullable = c.nullable || other.nullable || other.declared && !other.NotNull
	c.NotNull = !c.nullable && (c.NotNull || other.NotNull)
	c.OnUpdate, c.Generated = c.OnUpdate || other.OnUpdate, c.Generated || other.Generated
	c.declared, c.computed = c.declared || other.declared, c.computed || other.computed
	c.fixed, c.filled = c.fixed || other.fixed, c.filled || other.filled
	c.Values = append(c.Values, other.Values...)
}

// mergeColumns describes the columns and foreign keys that any of the definitions has.
func (t *Table) mergeColumns(defs []*tableDef, enums map[string][]string) {
	all := newTableDef(nil)
	for _, def := range defs {
		for _, c := range def.columns {
			if !c.dropped {
				all.column(c.name).merge(c)
			}
		}
		t.mergeConstraints(def, all)
	}
	for _, def := range defs {
		t.addRenamed(def.renames, all)
	}
	for _, c := range all.columns {
		t.addColumn(c, enums)
	}
	// A key on a generated column constrains the columns that it is computed from.
	isComputed := func(name string) bool { return all.column(name).computed }
	t.Open = t.Open || slices.ContainsFunc(slices.Concat(t.Keys...), isComputed)
}

// mergeConstraints adds the foreign keys of def to t, and its lists of values to the columns of all.
func (t *Table) mergeConstraints(def, all *tableDef) {
	for _, k := range def.constraints {
		var names []string
		for _, c := range k.columns {
			names, k.dropped = append(names, c.name), k.dropped || c.dropped
		}
		switch {
		case k.dropped:
		case k.parent != nil:
			t.ForeignKeys = append(t.ForeignKeys, ForeignKey{names, k.parent.name})
		default:
			t.Checked = true
			for _, name := range names {
				all.column(name).Values = append(all.column(name).Values, k.values...)
			}
		}
	}
}

func (t *Table) addColumn(c *column, enums map[string][]string) {
	if c.declared {
		t.Columns = append(t.Columns, c.name)
	}
	if c.fixed {
		t.Fixed = append(t.Fixed, c.name)
	}
	if c.filled {
		t.Filled = append(t.Filled, c.name)
	}
	if c.Values = sortedSet(c.Values); c.Values == nil {
		c.Values = enums[c.typeName]
	}
	if c.typ != "" {
		t.Types[c.name], t.Defs[c.name] = c.typ, c.ColumnDef
	}
}
