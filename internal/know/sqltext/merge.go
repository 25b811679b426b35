package sqltext

// merge reads MERGE: what it inserts is Set, what it updates ConflictSet, and
// the condition of WHEN MATCHED guards it.
func (r *reader) merge(i int) {
	end, ok := r.tableAt(i)
	using := r.find(span{min(end, r.s.hi), r.s.hi}, "USING")
	if using == r.s.hi && !(ok && r.st.Partial) {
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
		r.branch(span{when + 1, after}, &branches)
		when = after
	}
	r.st.ConflictCompared = Or(branches.updates)
	r.st.Compared = append(r.st.Compared, r.st.ConflictCompared...)
	if r.st.Conflict == ConflictNone && r.st.Set != nil {
		r.st.Conflict = ConflictNothing
	}
}

// sourceAlias returns the alias of the USING clause.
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
}

// branch reads one WHEN of MERGE.
func (r *reader) branch(s span, branches *mergeBranches) {
	then := r.find(s, "THEN")
	body := span{min(then+1, s.hi), s.hi}
	test, isMatched := span{min(r.find(span{s.lo, then}, "AND")+1, then), then}, r.is(s.lo, "MATCHED")
	switch r.at(body.lo).up {
	case "DO":
		if isMatched {
			negated := conditions{reader: r}
			negated.terms(test, true, 0)
			branches.notSkipped = append(branches.notSkipped, negated.out...)
		}
	case "INSERT":
		cols, at := r.insertColumns(body.lo + 1)
		if r.at(at).up == "VALUES" {
			r.st.Set = append(r.st.Set, r.mergeValues(cols, r.row(at+1))...)
		}
	case "UPDATE":
		condition := r.compared(test)
		if isMatched {
			condition = append(condition, branches.notSkipped...)
		}
		branches.updates = append(branches.updates, condition)
		r.st.Conflict = ConflictUpdate
		set := r.clause(span{min(body.lo+2, s.hi), s.hi})
		r.st.ConflictSet = append(r.st.ConflictSet, r.assignments(set)...)
	}
}

// mergeValues reads what MERGE inserts. The proposed row is what it stores, so
// its columns stand for what they hold.
func (r *reader) mergeValues(cols []string, items []span) []Column {
	proposed := r.proposed
	r.proposed = ""
	defer func() { r.proposed = proposed }()
	return r.zip(cols, items)
}
