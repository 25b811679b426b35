package sqltext

import "slices"

// A Choice is an assignment that keeps the stored value unless the row passes a test:
//
//	SET status = CASE WHEN version < $3 THEN $2 ELSE status END
//	SET status = IF(version >= ?, status, ?)
type Choice struct {
	// Column holds the new value, and When the comparisons under which it is stored.
	Column
	When []Column
}

// choice reads the value s of the column own. earlier lists the assignments before it.
func (r *reader) choice(s span, own string, earlier []Column) (Choice, bool) {
	var parts []span // the test, and the two results
	switch s = r.trim(s); {
	case r.is(s.lo, "IF") && r.isCall(s):
		parts = r.commas(r.group(s.lo + 1))
	case r.is(s.lo, "CASE", "WHEN") && r.is(s.hi-1, "END") && r.next(s.lo) == s.hi:
		if arms := r.split(span{s.lo + 2, s.hi - 1}, "THEN"); len(arms) == 2 {
			parts = append(arms[:1], r.split(arms[1], "ELSE")...)
		}
	}
	if len(parts) != 3 {
		return Choice{}, false
	}
	keeps := func(result span) bool {
		p, _ := r.copiedColumn(result)
		return r.own(result, own) && !r.excluded(p.qualifier)
	}
	test, value := conditions{reader: r}, parts[1]
	switch {
	case keeps(parts[1]) == keeps(parts[2]):
		return Choice{}, false
	case keeps(parts[1]):
		value = parts[2]
	}
	test.terms(parts[0], keeps(parts[1]), 0)
	c := Choice{r.value(value, own), test.out}
	c.Name = own

	// MySQL assigns from left to right, so its test would see the new value of an earlier column.
	isAssigned := func(x Column) bool {
		return slices.ContainsFunc(earlier, func(set Column) bool { return set.Name == x.Name })
	}
	return c, len(c.When) > 0 && (!slices.ContainsFunc(c.When, isAssigned) || !r.mayBeMySQL())
}

// mayBeMySQL reports whether the text has none of $1, a cast with :: and ON CONFLICT. A question mark
// shows nothing, since libraries rewrite it for any database.
func (r *reader) mayBeMySQL() bool {
	for i, t := range r.toks {
		if t.kind == isParam && t.up == "$" || t.up == "::" || r.is(i, "ON", "CONFLICT") {
			return false
		}
	}
	return true
}
