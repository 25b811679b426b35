package sqltext

// This file reads MERGE, and describes it with the fields of [Statement] that an upsert uses:
//
//	MERGE INTO stock t USING incoming s
//	ON t.id = s.id                                           -- ConflictColumns
//	WHEN MATCHED AND t.version < s.version                   -- ConflictCompared
//	THEN UPDATE SET n = s.n                                  -- ConflictSet
//	WHEN NOT MATCHED THEN INSERT (id, n) VALUES (s.id, s.n)  -- Set
//
// The source s is the proposed row, like EXCLUDED in an upsert.

// merge reads the MERGE statement whose verb is token i.
func (r *reader) merge(i int) {
	using, ok := r.keywordAfterTable(i, "USING")
	if !ok {
		r.reject() // the MERGE of a graph database, or no SQL
		return
	}
	r.st.Verb = VerbMerge
	r.proposed = r.sourceAlias(using + 1)
	on := r.find(span{min(using, r.s.hi), r.s.hi}, "ON")
	when := r.find(span{on, r.s.hi}, "WHEN")
	if on < r.s.hi {
		r.st.Compared = r.compared(span{on + 1, when})
		for _, c := range r.st.Compared {
			r.st.ConflictColumns = append(r.st.ConflictColumns, c.Name)
		}
	}
	var branches mergeBranches
	for when < r.s.hi {
		after := r.find(span{when + 1, r.s.hi}, "WHEN")
		r.mergeBranch(span{when + 1, after}, &branches)
		when = after
	}
	r.st.ConflictCompared = Or(branches.updates)
	r.st.Compared = append(r.st.Compared, r.st.ConflictCompared...)
	if r.st.Conflict == ConflictNone && r.st.Set != nil { // it inserts, but never updates
		r.st.Conflict = ConflictNothing
		if branches.deletes { // as with REPLACE, the old row goes and counts as affected
			r.st.Conflict = ConflictReplace
		}
	}
}

// sourceAlias returns the name by which the statement refers to the table or subquery at token i, or "".
func (r *reader) sourceAlias(i int) string {
	if r.at(i).up == "(" {
		alias, _ := r.aliasAt(r.next(i))
		return alias
	}
	if !r.at(i).name() {
		return ""
	}
	_, name, end := r.qualified(i)
	if alias := r.alias(end); alias != "" {
		return alias
	}
	return name
}

// mergeBranches holds the conditions of the branches of a MERGE that have been read. A row takes the
// first branch that applies, so this one updates only older rows:
//
//	WHEN MATCHED AND version >= $3 THEN DO NOTHING WHEN MATCHED THEN UPDATE SET ...
type mergeBranches struct {
	notSkipped []Column   // what holds for a matched row that has passed each DO NOTHING
	updates    [][]Column // the condition of each UPDATE
	deletes    bool       // whether a matched row may be deleted
}

// mergeBranch reads what follows one WHEN:
//
//	MATCHED [AND test] THEN body                  -- the proposed row exists
//	NOT MATCHED [BY TARGET] [AND test] THEN body  -- it is new
//	NOT MATCHED BY SOURCE [AND test] THEN body    -- a stored row that is not proposed
func (r *reader) mergeBranch(s span, branches *mergeBranches) {
	isMatched := r.is(s.lo, "MATCHED")
	then := r.find(s, "THEN")
	and := r.find(span{s.lo, then}, "AND")
	test := span{min(and+1, then), then} // empty without AND
	body := span{min(then+1, s.hi), s.hi}
	switch r.at(body.lo).up {
	case "DO": // DO NOTHING: later branches see only the rows that fail the test
		if isMatched {
			negated := conditions{reader: r}
			negated.terms(test, true /* not */, 0)
			branches.notSkipped = append(branches.notSkipped, negated.out...)
		}
	case "DELETE":
		branches.deletes = branches.deletes || isMatched
	case "INSERT":
		cols, at := r.insertColumns(body.lo + 1)
		if r.at(at).up == "VALUES" {
			r.st.Set = append(r.st.Set, r.mergeValues(cols, r.row(at+1))...)
		}
	case "UPDATE":
		if !isMatched { // BY SOURCE: no field describes the assignments to other rows
			r.st.Partial = true
			return
		}
		branches.updates = append(branches.updates, append(r.compared(test), branches.notSkipped...))
		r.st.Conflict = ConflictUpdate
		set := r.clause(span{min(body.lo+2, s.hi), s.hi}) // after UPDATE SET
		r.st.ConflictSet = append(r.st.ConflictSet, r.assignments(set)...)
	}
}

// mergeValues pairs the columns of an INSERT branch with their values. These values define the new row,
// so s.n is read as an ordinary column of the source, and not as a reference to the proposed row.
func (r *reader) mergeValues(cols []string, items []span) []Column {
	proposed := r.proposed
	r.proposed = ""
	defer func() { r.proposed = proposed }()
	return r.zip(cols, items)
}
