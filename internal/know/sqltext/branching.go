package sqltext

// A Branching is an assignment whose value is selected by tests:
//
//	SET stock = CASE WHEN stock < $2 THEN 0 ELSE stock - $2 END
type Branching struct {
	// Name is the assigned column.
	Name string
	// Results are the values that the branches spell out. A missing ELSE adds none.
	Results []Column
	// Inputs are what the tests read: placeholders, proposed values and columns.
	Inputs []Column
	// Compared holds those of their comparisons that were understood.
	Compared []Column
	// Changes is the condition under which the column does not keep its value.
	Changes Formula
}

// branching reads s, the value that is assigned to the column own. It reports false if s has
// no branches, or if a test depends on something that Inputs cannot hold.
func (r *reader) branching(s span, own string) (Branching, bool) {
	b := Branching{Name: own}
	tests, results := r.branches(r.trim(s))
	for _, result := range results {
		value := r.value(result, own)
		value.Name = own
		b.Results = append(b.Results, value)
	}
	for _, test := range tests {
		read := r.leaves(test)
		switch {
		case read.query, read.gap: // a subquery, or text that is not known
			return Branching{}, false
		case read.now, read.impure != "": // a value that differs in each execution
			return Branching{}, false
		}
		for _, p := range read.params {
			b.Inputs = append(b.Inputs, Column{From: FromParam, Param: p.ord, ParamName: p.text})
		}
		for _, column := range read.cols {
			b.Inputs = append(b.Inputs, r.reference(column, 0))
		}
		b.Compared = append(b.Compared, r.compared(test)...)
	}
	if len(results) == 0 {
		return b, false
	}
	b.Changes = r.changeFormula(s, own, 0)
	return b, true
}

// branches returns the parts of s if it is a CASE or IF. The operand after CASE counts as a test.
func (r *reader) branches(s span) (tests, results []span) {
	switch {
	case r.isCall(s) && oneOf(r.at(s.lo).up, "IF", "IIF"):
		if args := r.commas(r.group(s.lo + 1)); len(args) == 3 {
			return args[:1], args[1:]
		}
	case r.is(s.lo, "CASE") && r.is(s.hi-1, "END") && r.next(s.lo) == s.hi:
		for at := s.lo; at < s.hi-1; {
			part := span{at + 1, r.find(span{at + 1, s.hi - 1}, "WHEN", "THEN", "ELSE")}
			if oneOf(r.at(at).up, "THEN", "ELSE") {
				results = append(results, part)
			} else if !part.empty() {
				tests = append(tests, part)
			}
			at = part.hi
		}
	}
	return tests, results
}
