package sqltext

// This file reads UPDATE and DELETE, and the assignments of a SET clause.
//
// Prose such as "update failed" starts with the same verbs, so a text counts as SQL only if it has the
// next keyword too, or has a table and a gap that may hide the keyword.

// update reads the UPDATE statement whose verb is token i.
func (r *reader) update(i int) {
	set, ok := r.keywordAfterTable(i, "SET")
	if !ok {
		r.reject()
		return
	}
	r.st.Verb = VerbUpdate
	if set < r.s.hi {
		r.st.Set = r.assignments(r.clause(span{set + 1, r.s.hi}))
	}
}

// keywordAfterTable reads the table after the verb at i, and returns the index of the keyword that must
// follow, or the end of the statement. ok reports whether the keyword is present or may be in a gap.
func (r *reader) keywordAfterTable(i int, keyword string) (at int, ok bool) {
	end, hasTable := r.tableAt(i)
	at = r.find(span{min(end, r.s.hi), r.s.hi}, keyword)
	mayBeInGap := hasTable && r.st.Partial
	return at, at != r.s.hi || mayBeInGap
}

// delete reads the DELETE statement whose verb is token i.
func (r *reader) delete(i int) {
	end, hasTable := r.tableAt(i)
	switch {
	case r.find(span{i, r.s.hi}, "FROM") != r.s.hi: // DELETE FROM t
	case hasTable && r.st.Partial: // the keyword may be in a gap
	case hasTable && r.at(end).up == "WHERE": // DELETE t WHERE ..., as T-SQL allows
	default:
		r.reject()
		return
	}
	r.st.Verb = VerbDelete
}

// assignments returns the columns that the list a = x, b = y of a SET clause assigns.
// It also adds the conditional values of the form a = x to Statement.Choices and Statement.Branchings.
func (r *reader) assignments(s span) []Column {
	var out []Column
	for _, item := range r.commas(s) {
		eq := r.assignOp(item)
		if eq == item.hi {
			continue
		}
		left, right := span{item.lo, eq}, span{eq + 1, item.hi}
		if r.whole(left) { // in parentheses
			out = append(out, r.assignRow(left, right)...)
			continue
		}
		c, ok := r.column(left)
		if !ok {
			continue
		}
		if op := r.at(eq).up; !oneOf(op, "=", ":=") {
			out = append(out, r.compoundAssignment(c.name, op, right))
			continue
		}
		v := r.value(right, c.name)
		v.Name = c.name
		if choice, ok := r.choice(right, c.name, out); ok {
			r.st.Choices = append(r.st.Choices, choice)
		}
		if branching, ok := r.branching(right, c.name); ok {
			r.st.Branchings = append(r.st.Branchings, branching)
		}
		out = append(out, v)
	}
	return out
}

// compoundAssignment describes an assignment of T-SQL such as stock -= @n.
func (r *reader) compoundAssignment(name, op string, operand span) Column {
	l := r.leaves(operand)
	source := l.source()
	c := Column{Name: name, Param: source.Param, ParamName: source.ParamName}
	switch {
	case source.From == FromUnknown:
		c.From = FromUnknown
	case oneOf(op, "|=", "%="): // these do not accumulate
		c.From = FromExpr
	default:
		c.From, c.Literal = FromDelta, l.only()
		c.Successor = op == "+=" && source.Literal == "1" && !r.subtracts(operand)
		c.Subtracts = op == "-="
		c.Scales = oneOf(op, "*=", "/=")
	}
	return c
}

// assignOp returns the index of the assignment operator in s, or s.hi.
func (r *reader) assignOp(s span) int {
	return r.find(s, "=", "+=", "-=", "*=", "/=", ":=", "|=", "%=")
}

// assignRow returns the columns of an assignment to several at once:
//
//	(a, b) = [ROW] (x, y)
//	(a, b) = (SELECT x, y FROM ...)
func (r *reader) assignRow(left, right span) []Column {
	if r.at(right.lo).up == "ROW" {
		right.lo++
	}
	inner := r.bare(right)
	var items []span
	if !r.query(inner.lo) {
		items = r.commas(inner)
	}
	var out []Column
	for k, name := range r.idents(r.bare(left)) {
		v := Column{From: FromExpr, Ref: "select"}
		if k < len(items) {
			v = r.value(items[k], name)
		}
		if name != "" {
			v.Name = name
			out = append(out, v)
		}
	}
	return out
}
