package sqltext

import (
	"cmp"
	"strings"
)

// This file reads the DDL that declares unique keys: indexes, table constraints and sorting keys.

// createIndex applies what follows CREATE UNIQUE INDEX:
//
//	[IF NOT EXISTS] [name] [USING method] ON table (columns) [NULLS NOT DISTINCT] [WHERE condition]
func (r *ddlReader) createIndex() {
	r.accept("CONCURRENTLY")
	keepsExisting := r.at("IF")
	name, table, ok := r.indexHead()
	if !ok {
		return
	}
	t := r.db.table(table)
	k := r.key(uniqueIndex)
	r.skipToClause("NULLS", "WHERE")
	k.traits |= r.nullTreatment()
	r.skipToClause("WHERE")
	if r.at("WHERE") {
		k.where, k.partial = r.predicate(), true
	}
	if keepsExisting {
		t.addKeyIfNameIsFree(name, k, t.naming())
	} else {
		t.addKey(name, k)
	}
}

// createPlainIndex applies what follows CREATE INDEX.
func (r *ddlReader) createPlainIndex() {
	name, table, ok := r.indexHead()
	if !ok {
		return
	}
	columns := r.keyColumns()
	if name == "" { // PostgreSQL generates one
		name = joinName(table.name, columns, string(uniqueIndex))
	}
	r.db.attach(name, table, columns)
}

// indexHead consumes the definition of an index up to its columns. The name may be "".
func (r *ddlReader) indexHead() (name string, table objectName, ok bool) {
	if r.skipModifiers(); !r.at("ON") {
		name = r.objectName().name
	}
	if r.accept("USING") {
		r.next()
	}
	if !r.accept("ON") {
		return "", objectName{}, false
	}
	return name, r.objectName(), true
}

// atIndexEnd reports whether the definition of an index ends here. T-SQL needs no semicolon.
func (r *ddlReader) atIndexEnd() bool {
	return len(r.toks) == 0 || r.at(";", "CREATE", "ALTER", "DROP")
}

// skipToClause is like skipTo, but also stops at the end of the definition of an index.
func (r *ddlReader) skipToClause(words ...string) {
	for !r.atIndexEnd() && !r.at(words...) {
		r.next()
	}
}

// constraint applies what follows PRIMARY or UNIQUE in a table constraint. name is from CONSTRAINT name, or "".
//
//	PRIMARY KEY (a, b)
//	UNIQUE KEY by_a (a)     -- MySQL names the key here
//	UNIQUE USING INDEX by_a -- PostgreSQL takes over an index, and renames it
func (r *ddlReader) constraint(t *tableDef, kind keyKind, name string) {
	keyName, nulls := name, r.nullTreatment()
	r.skip("KEY", "INDEX", "CLUSTERED", "NONCLUSTERED")
	keepsExisting := r.at("IF") // MariaDB
	r.skip("IF", "NOT", "EXISTS")
	if !r.accept("USING") {
		keyName = cmp.Or(r.word(), name)
	} else if r.accept("INDEX") {
		index := r.word()
		t.open = t.open || t.keyIndex(index) < 0
		t.renameKey(rename{from: index, to: cmp.Or(name, index)})
		return
	}
	k := r.key(kind)
	k.traits |= nulls
	if keepsExisting {
		t.addKeyIfNameIsFree(keyName, k, MySQLNaming)
	} else {
		t.addKey(keyName, k)
	}
}

// replacingKey records the sorting key of a ClickHouse ReplacingMergeTree, which
// keeps one row for each value of that key.
func (r *ddlReader) replacingKey(t *tableDef) {
	if !r.contains("REPLACINGMERGETREE", "REPLICATEDREPLACINGMERGETREE", "SHAREDREPLACINGMERGETREE") {
		return
	}
	r.skipTo("ORDER")
	switch {
	case !r.accept("ORDER") || !r.accept("BY"):
		t.open = true
	case r.at("(") || r.peek(1).up == "(":
		t.addKey("", uniqueKey{kind: uniqueIndex, columns: r.keyColumns()})
	default:
		t.addKey("", uniqueKey{kind: uniqueIndex, columns: []string{r.word()}})
	}
}

// key consumes a list of columns and returns their key. It has no columns if the list is incomplete.
func (r *ddlReader) key(kind keyKind) uniqueKey {
	r.skipTo("(", ";")
	start := r.toks
	k := uniqueKey{kind: kind, columns: r.keyColumns()}
	if len(k.columns) == 0 {
		return k
	}
	k.extras = r.extraNames()
	consumed := start[:len(start)-len(r.toks)]
	for inner := (ddlReader{toks: consumed[1:]}); len(inner.toks) > 0; inner.next() {
		if inner.at("(") && !inner.atPrefixLength() { // (id, lower(email))
			k.traits = HasExpression
		}
	}
	return k
}

// extraNames returns the names in the clauses INCLUDE and WHERE that follow the columns of a key. It consumes nothing.
func (r *ddlReader) extraNames() (names []string) {
	rest := *r
	for rest.skipToClause("INCLUDE", "WHERE"); !rest.atIndexEnd(); {
		if t := rest.next(); t.up == "::" { // a type follows
			rest.next()
		} else if t.name() {
			names = append(names, strings.ToLower(t.text))
		}
	}
	return names
}

// keyColumns consumes the next parenthesized list and returns the columns in it,
// or nil if the list is incomplete. For (tenant DESC, lower(email)) these are tenant and email.
func (r *ddlReader) keyColumns() []string {
	r.skipTo("(", ";")
	r.accept("(")
	var columns []string
	for _, item := range r.list() {
		columns = append(columns, item.keyPartColumns()...)
	}
	if !r.accept(")") {
		return nil
	}
	return columns
}

// keyPartColumns consumes one part of a key, which may be an expression, and returns the columns in it.
// A word that follows an operand is no column, but an operator, DESC, an operator class or the like.
func (r *ddlReader) keyPartColumns() (columns []string) {
	for afterOperand := false; len(r.toks) > 0; {
		switch t := r.next(); {
		case oneOf(t.up, "COLLATE", "::", "AS"): // a collation or type follows
			r.objectName()
		case t.up == ".": // the name continues
		case oneOf(t.up, "CASE", "WHEN", "THEN", "ELSE", "AND", "OR", "NOT", "FROM"): // an operand follows
			afterOperand = false
		case t.name():
			isCall := r.at("(") && !r.atPrefixLength()
			if !afterOperand && !isCall && !constant(t.up) {
				columns = append(columns, strings.ToLower(t.text))
			}
			afterOperand = true
		default:
			afterOperand = t.kind != isOp && !oneOf(t.up, "(", "[", ",")
		}
	}
	return columns
}

// atPrefixLength reports whether the (10) of name(10) is next, by which MySQL indexes the start of a column.
func (r *ddlReader) atPrefixLength() bool {
	return r.at("(") && r.peek(1).kind == isNumber && r.peek(2).up == ")"
}

// nullTreatment consumes the clause NULLS [NOT] DISTINCT, if it is next.
func (r *ddlReader) nullTreatment() (traits KeyTraits) {
	if r.accept("NULLS") && r.accept("NOT") {
		traits = NullsConflict
	}
	r.accept("DISTINCT")
	return traits
}

// predicate consumes the WHERE clause of a partial index, and returns its comparisons.
// It stops at an OR and returns nil, because the comparisons then need not all hold.
func (r *ddlReader) predicate() []Column {
	words := []string{"SELECT 1 FROM t"} // the clause is parsed as that of a query
	for !r.atIndexEnd() {
		switch t := r.next(); {
		case t.up == "OR":
			return nil
		case t.kind == isString:
			words = append(words, "'"+strings.ReplaceAll(t.text, "'", "''")+"'")
		default:
			words = append(words, cmp.Or(t.up, t.text))
		}
	}
	if statements := ParseText(strings.Join(words, " ")); len(statements) == 1 {
		return statements[0].Compared
	}
	return nil
}
