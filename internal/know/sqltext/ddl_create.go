package sqltext

func (r *ddlReader) create() {
	r.skip("OR", "REPLACE", "ALTER", "GLOBAL", "LOCAL", "TEMP", "TEMPORARY", "UNLOGGED", "FOREIGN", "CONSTRAINT")
	if r.accept("DEFINER") {
		r.skipTo("FUNCTION", "PROCEDURE", "TRIGGER", "EVENT")
	}
	switch {
	case r.accept("TABLE"):
		r.createTable()
	case r.accept("UNIQUE"):
		r.skip("CLUSTERED", "NONCLUSTERED", "NULL_FILTERED", "INDEX")
		r.createIndex()
	case r.accept("TYPE"):
		r.createType()
	case r.accept("TRIGGER"):
		r.createTrigger()
	case r.accept("RULE"):
		r.createRule()
	case r.accept("FUNCTION", "PROCEDURE", "PROC", "EVENT"):
		name := r.objectName().name
		r.db.definitions[name], r.db.routines[name], r.toks = r.toks, r.toks, nil
	}
}

func (r *ddlReader) createTable() {
	t := r.db.table(r.objectName())
	t.created = true
	if !r.accept("(") {
		t.open = true // AS SELECT, PARTITION OF, LIKE
		return
	}
	for _, item := range r.list() {
		item.definition(t)
	}
	r.accept(")")
	for _, option := range r.list() {
		t.open = t.open || option.contains("INHERITS", "SELECT")
		t.mysql = t.mysql || option.contains("ENGINE")
		t.noRollback = t.noRollback || option.contains("ENGINE") && option.contains("MYISAM", "ARIA", "MEMORY", "ARCHIVE", "CSV")
		t.partitioned = t.partitioned || option.contains("PARTITION")
		if option.at("PRIMARY") { // Spanner
			option.definition(t)
		}
		option.replacingKey(t)
	}
}

// definition applies the definition of a column or a constraint.
func (r *ddlReader) definition(t *tableDef) {
	name := ""
	if r.accept("CONSTRAINT") {
		if r.skipModifiers(); !r.at("PRIMARY", "UNIQUE", "CHECK", "FOREIGN") {
			name = r.word()
		}
	}
	switch {
	case r.accept("PRIMARY"):
		r.constraint(t, primaryKey, name)
	case r.accept("UNIQUE"):
		r.constraint(t, uniqueConstraint, name)
	case r.accept("LIKE"):
		r.like(t)
	case r.at("EXCLUDE"):
		t.open = true
	case r.accept("CHECK"):
		r.check(t, name)
	case r.accept("FOREIGN"):
		if columns := r.keyColumns(); r.accept("REFERENCES") {
			r.references(t, name, columns)
		}
	case r.at("FULLTEXT", "SPATIAL", "DEFAULT"), r.at("PERIOD") && r.peek(1).up == "FOR":
	case r.at("KEY", "INDEX") && (r.peek(1).up == "(" || r.peek(2).up == "(" && r.peek(3).kind != isNumber):
		// An index of MySQL, unlike the column "key varchar(64)".
	default:
		r.column(t)
	}
}

// like applies the clause LIKE other of a table's definition. PostgreSQL copies the keys only
// if an option includes them, but MySQL always does.
func (r *ddlReader) like(t *tableDef) {
	other := r.db.lookup(r.objectName())
	isKnown := other != nil && other != t && other.created
	if !isKnown || other.mysql || r.contains("ALL", "INDEXES") {
		t.open = true
		return
	}
	for _, from := range other.columns {
		if from.declared && !from.dropped {
			c := t.column(from.name)
			c.ColumnDef, c.typ, c.typeName, c.declared = from.ColumnDef, from.typ, from.typeName, true
		}
	}
}
