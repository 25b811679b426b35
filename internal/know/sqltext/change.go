package sqltext

// update reads UPDATE.
func (r *reader) update(i int) {
	end, ok := r.tableAt(i)
	set := r.find(span{min(end, r.s.hi), r.s.hi}, "SET")
	if set == r.s.hi && !(ok && r.st.Partial) {
		r.reject()
		return
	}
	r.st.Verb = VerbUpdate
	if set < r.s.hi {
		s := r.clause(span{set + 1, r.s.hi})
		r.st.Set = r.assignments(s)
	}
}

// delete reads DELETE.
func (r *reader) delete(i int) {
	end, ok := r.tableAt(i)
	from := r.find(span{i, r.s.hi}, "FROM")
	if from == r.s.hi && (!ok || !r.st.Partial && r.at(end).up != "WHERE") {
		r.reject()
		return
	}
	r.st.Verb = VerbDelete
}

// assignments reads the items of a SET.
func (r *reader) assignments(s span) []Column {
	var out []Column
	for _, item := range r.commas(s) {
		eq := r.assignOp(item)
		if eq == item.hi {
			continue
		}
		left, right := span{item.lo, eq}, span{eq + 1, item.hi}
		if r.whole(left) {
			out = append(out, r.assignRow(left, right)...)
			continue
		}
		c, ok := r.column(left)
		if !ok {
			continue
		}
		v := r.value(right, c.name)
		if op := r.at(eq).up; op != "=" && op != ":=" && v.From != FromUnknown { // col += x
			v.From = FromDelta
		}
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

// assignOp returns the index of the assignment operator.
func (r *reader) assignOp(s span) int {
	return r.find(s, "=", "+=", "-=", "*=", "/=", ":=", "|=", "%=")
}

// assignRow reads (a, b) = (x, y).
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
		if v.Name = name; name != "" {
			out = append(out, v)
		}
	}
	return out
}
