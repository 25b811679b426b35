package sqltext

import (
	"cmp"
	"strings"
)

func (r *ddlReader) createIndex() {
	name := ""
	if r.skipModifiers(); !r.at("ON") {
		name = r.objectName().name
	}
	if r.accept("USING") {
		r.next()
	}
	if r.accept("ON") {
		t := r.db.table(r.objectName())
		if k := r.key(t, uniqueIndex, name); k != nil {
			r.skipTo("NULLS", "WHERE", ";", "CREATE", "ALTER", "DROP")
			k.traits |= r.nullTreatment()
			k.where, k.partial = r.predicate()
		}
	}
}

func (r *ddlReader) constraint(t *tableDef, kind keyKind, name string) {
	nulls := r.nullTreatment()
	r.skip("KEY", "INDEX", "CLUSTERED", "NONCLUSTERED", "IF", "NOT", "EXISTS")
	if !r.accept("USING") {
		name = cmp.Or(r.word(), name)
	} else if r.accept("INDEX") {
		index := r.word()
		t.open = t.open || t.keyIndex(index) < 0
		t.renameKey(rename{index, cmp.Or(name, index)})
		return
	}
	if k := r.key(t, kind, name); k != nil {
		k.traits |= nulls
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
		t.addKey(uniqueIndex, "", r.keyColumns())
	default:
		t.addKey(uniqueIndex, "", []string{r.word()})
	}
}

// key consumes a list of columns and adds their key to t. It returns that key, or nil if it is not new.
func (r *ddlReader) key(t *tableDef, kind keyKind, name string) *uniqueKey {
	r.skipTo("(", ";")
	list, before := r.toks, len(t.keys)
	if t.addKey(kind, name, r.keyColumns()); len(t.keys) == before {
		return nil
	}
	k := &t.keys[before]
	if inner := (ddlReader{toks: list[1 : len(list)-len(r.toks)]}); inner.contains("(") {
		k.traits = HasExpression
	}
	return k
}

// keyColumns consumes the next parenthesized list and returns the columns in it,
// or nil if the list is incomplete.
func (r *ddlReader) keyColumns() []string {
	r.skipTo("(", ";")
	r.accept("(")
	var columns []string
	for _, item := range r.list() {
		for previous := (token{}); len(item.toks) > 0; {
			t := item.next()
			isCall := item.at("(") && item.peek(1).kind != isNumber // name(10) is a prefix of a column
			isModifier := previous.name() || previous.up == ")" || previous.up == "::"
			if t.name() && !isCall && !isModifier && t.up != "CASE" {
				columns = append(columns, strings.ToLower(t.text))
			}
			previous = t
		}
	}
	if !r.accept(")") {
		return nil
	}
	return columns
}

// nullTreatment consumes the clause NULLS [NOT] DISTINCT, if it is next.
func (r *ddlReader) nullTreatment() (traits KeyTraits) {
	if r.accept("NULLS") && r.accept("NOT") {
		traits = NullsConflict
	}
	r.accept("DISTINCT")
	return traits
}

// predicate consumes the rest of an index definition, and returns the comparisons of its
// WHERE clause if they all must hold.
func (r *ddlReader) predicate() (where []Column, partial bool) {
	r.skipTo("WHERE", ";", "CREATE", "ALTER", "DROP")
	words := []string{"SELECT 1 FROM t"}
	for partial = r.at("WHERE"); partial && len(r.toks) > 0 && !r.at(";", "CREATE", "ALTER", "DROP"); {
		switch t := r.next(); {
		case t.up == "OR":
			return nil, true
		case t.kind == isString:
			words = append(words, "'"+strings.ReplaceAll(t.text, "'", "''")+"'")
		default:
			words = append(words, cmp.Or(t.up, t.text))
		}
	}
	if statements := ParseText(strings.Join(words, " ")); partial && len(statements) == 1 {
		where = statements[0].Compared
	}
	return where, partial
}
