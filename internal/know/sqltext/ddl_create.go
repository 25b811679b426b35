package sqltext

// This file applies CREATE statements, chiefly CREATE TABLE.

// create applies what follows CREATE. It ignores other objects than those below, such as a role.
func (r *ddlReader) create() {
	r.skip("OR", "REPLACE", "ALTER", "GLOBAL", "LOCAL", "TEMP", "TEMPORARY", "FOREIGN", "CONSTRAINT")
	storage := StorageDurable
	if r.accept("UNLOGGED") {
		storage = StorageUnlogged
	}
	if r.accept("DEFINER") {
		r.skipTo("FUNCTION", "PROCEDURE", "TRIGGER", "EVENT")
	}
	switch {
	case r.accept("TABLE"):
		r.createTable(storage)
	case r.accept("UNIQUE"):
		r.skip("CLUSTERED", "NONCLUSTERED", "NULL_FILTERED", "INDEX")
		r.createIndex()
	case r.accept("INDEX"):
		r.createPlainIndex()
	case r.accept("TYPE"):
		r.createType()
	case r.acceptRelationKind():
		r.db.register(&relation{objectName: r.objectName()})
	case r.accept("TRIGGER"):
		r.createTrigger()
	case r.accept("RULE"):
		r.createRule()
	case r.accept("FUNCTION", "PROCEDURE", "PROC", "EVENT"):
		name := r.objectName().name
		r.db.definitions[name] = r.toks
		r.db.uncalled[name] = r.toks
		r.toks = nil // the body takes effect only when the routine is called
	}
}

// createTable applies what follows CREATE TABLE:
//
//	orders (id int PRIMARY KEY, total int) ENGINE = InnoDB
func (r *ddlReader) createTable(storage Storage) {
	keepsExisting := r.at("IF")
	t := r.db.table(r.objectName())
	if !t.created { // IF NOT EXISTS leaves a table as it is
		t.storage, t.isOptional = storage, r.db.maySkip
	}
	defer r.db.skipIf(keepsExisting && t.created && !r.db.hasSnapshots)()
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
		option.tableOptions(t)
	}
}

// tableOptions applies the clauses that follow the columns of CREATE TABLE.
func (r *ddlReader) tableOptions(t *tableDef) {
	if r.contains("INHERITS", "SELECT") { // a part of the definition comes from another table
		t.open = true
	}
	r.engine(t)
	if r.at("WITHOUT") && r.peek(1).up == "ROWID" {
		r.db.naming = SQLiteNaming
	}
	if r.contains("PARTITION") {
		t.partitioned = true
	}
	if r.at("PRIMARY") { // Spanner declares the primary key here
		r.definition(t)
	}
	r.replacingKey(t)
}

// engine applies the option ENGINE [=] name, if it is among the remaining table options. It consumes nothing.
func (r *ddlReader) engine(t *tableDef) {
	option := *r
	if option.skipTo("ENGINE"); option.accept("ENGINE") {
		option.accept("=")
		t.mysql = true
		name := option.word()
		t.noRollback, t.storage = oneOf(name, "myisam", "aria", "memory", "archive", "csv"), StorageDurable
		if oneOf(name, "memory", "heap") {
			t.storage = StorageMemory
		}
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
	case r.at("EXCLUDE"): // it may act as a unique key
		t.open = true
		r.db.attach(name, t.objectName, nil)
	case r.accept("CHECK"):
		r.check(t, name)
	case r.accept("FOREIGN"):
		if columns := r.keyColumns(); r.accept("REFERENCES") {
			r.references(t, name, columns)
			r.db.attach(mysqlIndexName(name, columns), t.objectName, columns).isMySQLOnly = true
		}
	case r.atPlainIndex(): // constrains nothing
		r.skip("FULLTEXT", "SPATIAL", "KEY", "INDEX")
		r.skipModifiers()
		name, columns := r.word(), r.keyColumns()
		r.db.attach(mysqlIndexName(name, columns), t.objectName, columns).isMySQLOnly = name == ""
	case r.at("DEFAULT"): // T-SQL: DEFAULT 0 FOR total
	case r.at("PERIOD") && r.peek(1).up == "FOR": // PERIOD FOR SYSTEM_TIME (a, b)
	default:
		r.column(t)
	}
}

// mysqlIndexName returns the declared name of an index, or else that of its first column.
func mysqlIndexName(declared string, columns []string) string {
	if declared == "" && len(columns) > 0 {
		return columns[0]
	}
	return declared
}

// atPlainIndex reports whether the definition of a non-unique index of MySQL is next.
func (r *ddlReader) atPlainIndex() bool {
	if !r.at("KEY", "INDEX") {
		return r.at("FULLTEXT", "SPATIAL")
	}
	isUnnamed := r.peek(1).up == "("                                // KEY (a)
	isNamed := r.peek(2).up == "(" && r.peek(3).kind != isNumber    // KEY by_a (a), but not the column key varchar(64)
	hasMethod := r.peek(1).up == "USING" || r.peek(2).up == "USING" // KEY by_a USING BTREE (a)
	return isUnnamed || isNamed || hasMethod || r.peek(1).up == "IF"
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
