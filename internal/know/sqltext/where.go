package sqltext

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/limit"
)

// where reads the conditions of the statement: those of its own WHERE, and of
// queries inside it that read the same table.
func (r *reader) where() {
	data := -1
	if r.paren >= 0 {
		data = r.data[r.paren]
	}
	for i := r.s.lo; i < r.s.hi; i++ {
		g := r.parent[i]
		if r.toks[i].up != "WHERE" || i == r.skipped || i+1 >= r.s.hi {
			continue
		}
		if g != r.paren {
			readsSameTable := g >= 0 && r.level[i] <= limit.SQLNesting.Max() && r.data[g] == data && r.sameTable(g)
			if !readsSameTable {
				continue
			}
		}
		s := r.clause(span{i + 1, r.group(g).hi})
		found := r.compared(s)
		if g == r.paren {
			r.st.Filtered, r.st.Alternatives = true, r.alternatives(s)
			r.consult(s)
		}
		if i == r.conflict || g == r.paren && r.st.Verb == VerbUpdate {
			r.st.CaseGuards = r.caseGuards(s, 0)
		}
		if i == r.conflict || r.st.Verb != VerbInsert && (g == r.paren || r.picksOwnRows(g)) {
			r.st.Where.Operands = append(r.st.Where.Operands, r.formula(s, false, 0))
		}
		if i == r.conflict {
			r.st.ConflictCompared = found
		}
		if r.at(s.hi).up == "IF" {
			found = append(found, r.compared(span{s.hi + 1, r.s.hi})...)
		}
		r.st.Compared = append(r.st.Compared, found...)
	}
	if s, ok := r.feedingCondition(); ok {
		r.st.Compared = append(r.st.Compared, r.compared(s)...)
		r.st.Where.Operands = append(r.st.Where.Operands, r.formula(s, false, 0))
	}
}

// feedingCondition returns the condition of an earlier table expression from which an update
// in a later one takes the rows of its own table:
//
//	WITH due AS (SELECT id FROM t WHERE ...), taken AS (UPDATE t SET ... FROM due WHERE t.id = due.id) ...
func (r *reader) feedingCondition() (_ span, ok bool) {
	if r.paren < 0 || r.st.Verb != VerbUpdate {
		return span{}, false
	}
	from := r.find(r.s, "FROM")
	// Only the expression just before is read, which ends in: ) , name AS (
	last := r.paren - 5
	if from == r.s.hi || last < 0 {
		return span{}, false
	}
	g := r.parent[last]
	for g >= 0 && r.parent[g] != r.parent[r.paren] {
		g = r.parent[g]
	}
	if g < 2 || r.at(g-2).up == "" || r.at(g-2).up != r.at(from+1).up || !r.sameTable(g) {
		return span{}, false
	}
	query := r.group(g)
	if where := r.find(query, "WHERE"); where < query.hi {
		return r.clause(span{where + 1, query.hi}), true
	}
	return span{}, false
}

// consult records the other tables that the condition s reads.
func (r *reader) consult(s span) {
	others := slices.DeleteFunc(r.named(s), func(table string) bool { return table == r.st.Table })
	r.st.Consulted = append(r.st.Consulted, others...)
	r.st.OrdersBySubquery = r.st.OrdersBySubquery || len(others) > 0 && slices.ContainsFunc(r.toks[s.lo:s.hi], func(t token) bool {
		return t.up == "<" || t.up == "<=" || t.up == ">" || t.up == ">="
	})
}

// sameTable reports whether the query in a group reads the statement's table.
func (r *reader) sameTable(g int) bool {
	if up := r.at(g + 1).up; up != "SELECT" && up != "WITH" {
		return false
	}
	from := r.read(g)
	return from.name != "" && from.name == r.st.Table
}

// compared reads the comparisons of a condition.
func (r *reader) compared(s span) []Column {
	c := &conditions{reader: r}
	c.terms(s, false, 0)
	return c.out
}

// conditions collects comparisons.
type conditions struct {
	*reader
	out []Column
}

// terms reads the operands of AND and OR. not reports whether the condition is negated.
func (c *conditions) terms(s span, not bool, depth int) {
	if depth > limit.ConditionNesting.Max() {
		return
	}
	operands := [][]Column{nil}
	add := func(term span) {
		if last := len(operands) - 1; last > 0 && operands[last] == nil && term.hi == s.hi && !not {
			c.markUnset(operands[:last], term)
			if c.admitsZeroTime(term) {
				operands = operands[:last]
				return
			}
		}
		inner := conditions{reader: c.reader}
		inner.term(term, not, depth)
		last := len(operands) - 1
		operands[last] = append(operands[last], inner.out...)
	}
	lo, between := s.lo, 0
	for i := s.lo; i < s.hi; i = c.next(i) {
		switch c.toks[i].up {
		case "BETWEEN":
			between++
			continue
		case "AND":
			if between > 0 {
				between--
				continue
			}
		case "OR", "XOR":
		default:
			continue
		}
		add(span{lo, i})
		if (c.toks[i].up == "AND") == not { // NOT (a AND b) is a disjunction too
			operands = append(operands, nil)
		}
		lo = i + 1
	}
	add(span{lo, s.hi})
	c.out = append(c.out, Or(operands)...)
}

// firstEventDay is the earliest date that is taken for the time of an event. An earlier time is
// Go's zero time or the Unix time 0 in some zone, and stands for a missing one.
const firstEventDay = "1970-01-02"

// admitsZeroTime reports whether a term is true only for a missing time, as $3 < DATE '0002-01-01' is. As
// the last operand of an OR, it lets no message that has a time pass a guard.
func (c *conditions) admitsZeroTime(s span) bool {
	return s.hi-s.lo > 3 && c.at(s.hi-3).up == "<" && c.at(s.hi-2).up == "DATE" && oneOf(c.at(s.hi-1).text, "0002-01-01", firstEventDay)
}

// markUnset sets OrUnset in the operands of an OR whose last one is s.
func (c *conditions) markUnset(operands [][]Column, s span) {
	at, op := c.operator(s)
	admitsZero := oneOf(op, "=", "<=") && at == s.hi-2 && oneOf(c.at(at+1).text, "0", "0.0")
	if !admitsZero && !c.admitsZeroTime(s) {
		return
	}
	value := c.value(span{s.lo, at}, "")
	if value.From != FromParam && value.From != FromExcluded {
		return
	}
	for _, operand := range operands {
		for i, x := range operand {
			isSame := x.Param == value.Param && x.ParamName == value.ParamName && x.Ref == value.Ref
			operand[i].OrUnset = x.From == value.From && (isSame || c.at(s.lo).up == "?") // each "?" has a number of its own
		}
	}
}

// term reads one comparison, or several in parentheses.
func (c *conditions) term(s span, not bool, depth int) {
	for {
		if c.at(s.lo).up == "NOT" && !s.empty() {
			not, s.lo = !not, s.lo+1
		} else if inner := c.bare(s); inner != s {
			s = inner
		} else {
			break
		}
	}
	switch {
	case s.empty(), c.at(s.lo).up == "EXISTS", c.query(s.lo):
	case c.find(s, "AND", "OR", "XOR") < s.hi && !c.comparisonIsBetween(s):
		c.terms(s, not, depth+1)
	default:
		c.comparison(s, not)
	}
}

// comparisonIsBetween reports whether the first AND of a span belongs to BETWEEN
// and is the only one.
func (c *conditions) comparisonIsBetween(s span) bool {
	between := c.find(s, "BETWEEN")
	and := c.find(s, "AND", "OR", "XOR")
	return between < and && c.find(span{and + 1, s.hi}, "AND", "OR", "XOR") == s.hi
}

// comparison reads a op b.
func (c *conditions) comparison(s span, not bool) {
	i, op := c.operator(s)
	left := span{s.lo, i}
	if c.at(i).up == "NOT" {
		not, i = !not, i+1
	}
	right := span{min(i+1, s.hi), s.hi}
	switch op {
	case "":
		c.booleanColumn(s, not)
	case "is":
		c.isTest(left, right, not)
	case "between":
		and := c.find(right, "AND")
		c.pair(left, span{right.lo, and}, ">=", not)
		c.pair(left, span{min(and+1, s.hi), s.hi}, "<=", not)
	case "in":
		c.inList(left, right, not)
	default:
		if up := c.at(right.lo).up; (up == "ANY" || up == "ALL" || up == "SOME") && c.at(right.lo+1).up == "(" {
			c.quantified(left, right, op, not)
			return
		}
		c.pair(left, right, op, not)
	}
}

// operator returns the index and name of the comparison operator in s. The name is "" if
// there is none.
func (c *conditions) operator(s span) (at int, op string) {
	for i := s.lo; i < s.hi; i = c.next(i) {
		word := c.toks[i].up
		if word == "NOT" {
			word = c.at(i + 1).up
		}
		switch word {
		case "=", "<", "<=", ">", ">=":
			return i, word
		case "<>", "!=", "^=":
			return i, "<>"
		case "==", "<=>":
			return i, "="
		case "IS", "IN", "BETWEEN":
			return i, strings.ToLower(word)
		case "LIKE", "ILIKE", "RLIKE", "REGEXP", "GLOB", "~", "~*":
			return i, "like"
		case "SIMILAR":
			return i + 1, "like"
		case "!~", "!~*":
			return i, "not like"
		case "ISNULL", "NOTNULL":
			return i, "is"
		}
	}
	return s.hi, ""
}
