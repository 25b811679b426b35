package sqltext

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
)

// Parse describes the statements of a text in order; there is at least one. A write inside
// a CTE sets Writes in the outer statement, and also follows it in the result.
// Placeholders are numbered across the whole text, as drivers do.
func Parse(parts ...Part) []Statement {
	var out []Statement
	statements := stripControlFlow(splitStatements(lex(join(parts))))
	for _, toks := range statements {
		out = append(out, parse(toks)...)
	}
	if len(out) == 0 {
		out = []Statement{{Verb: VerbUnknown}}
	}
	stateful := slices.ContainsFunc(out, func(s Statement) bool { return s.Stateful || !slices.Contains(rowVerbs, s.Verb) })
	for i := range out {
		out[i].Stateful = stateful
		out[i].Gates = out[i].Gates && len(statements) == 1 && !out[0].Partial
	}
	return out
}

// rowVerbs are the verbs that are not known to do more than read and write rows.
var rowVerbs = []Verb{VerbSelect, VerbInsert, VerbUpdate, VerbDelete, VerbMerge, VerbUnknown}

// parse reads one statement and those inside it.
func parse(toks []token) []Statement {
	t := nest(toks)
	t.tables()
	t.survey()
	out := []Statement{t.statement(-1)}
	for i := range toks {
		if t.data[i] == i && t.depth(i) <= limit.SQLNesting.Max() {
			inner := t.statement(i)
			inner.Feeds = t.feeding[i]
			inner.Gates = inner.Feeds && t.gates(i, out[0].Verb != VerbSelect)
			out[0].Writes = out[0].Writes || inner.Writes && out[0].Verb == VerbSelect
			out = append(out, inner)
		}
	}
	return out
}

// depth counts the statements that change rows around the group at i.
func (t *text) depth(i int) int {
	n := 0
	for ; i >= 0 && n <= limit.SQLNesting.Max(); n++ {
		if i = t.parent[i]; i >= 0 {
			i = t.data[i]
		}
	}
	return n
}

// reader reads one statement of a text.
type reader struct {
	*text
	s        span // all of it
	paren    int  // the parenthesis that it stands in, -1 at the top
	st       Statement
	target   ref
	proposed string // the alias of the row that an upsert proposed
	// conflict and skipped are the WHERE of an upsert: the one that guards the
	// update, and the one that only picks the index.
	conflict, skipped int
	others            *bool // see otherTables
}

// statement reads the statement in the group at g, -1 for all of the text.
func (t *text) statement(g int) Statement {
	r := &reader{text: t, s: t.group(g), paren: g, conflict: -1, skipped: -1}
	r.st.Tables = t.named(r.s)
	r.st.Partial = r.partial()
	i := r.verbAt()
	r.verb(i)
	r.clauses()
	if end, ok := r.callsRoutine(i); ok {
		r.st.Routine, r.st.RoutineName, r.st.Arguments = true, r.at(end-1).text, r.arguments(end)
	}
	r.st.Generates = (r.st.Verb == VerbInsert || r.st.Verb == VerbSelect) && t.isGenerating
	r.st.Star, r.st.PicksFromGroups = t.hasStar, t.hasGroups
	r.st.Limited = (r.st.Verb == VerbDelete || r.st.Verb == VerbUpdate) && t.hasLimit
	r.st.Batched = r.st.Limited && !t.hasOtherLimit
	r.st.Rereads = r.st.Writes && r.rereads()
	if r.st.Verb != VerbDDL && r.st.Verb != VerbOther && r.st.Verb != VerbUnknown {
		r.where()
		r.st.Order = r.order()
	}
	return r.st
}

// limitsRows reports whether a token begins a limit on the number of rows.
func limitsRows(t token) bool { return oneOf(t.up, "LIMIT", "FETCH", "TOP") }

// limitsToOneOrVariable reports whether the text has a LIMIT other than the constant size of a batch.
func (t *text) limitsToOneOrVariable() bool {
	for i, tok := range t.toks {
		if n := t.at(i + 1); tok.up == "LIMIT" && (n.kind != isNumber || n.text == "1") {
			return true
		}
	}
	return false
}

// rereads computes Statement.Rereads.
func (r *reader) rereads() bool {
	return slices.ContainsFunc(r.namedAt[r.target.name], func(at int) bool { return at != r.target.at })
}

// An overview holds what each of the statements in a text asks about the whole text.
type overview struct {
	feeding                 map[int]bool     // the parentheses of the CTEs that are read
	namedAt                 map[string][]int // where each table is named
	isGenerating, hasStar   bool
	hasLimit, hasOtherLimit bool
	hasGroups               bool
}

// survey computes the overview, once for all the statements in t.
func (t *text) survey() {
	t.overview = overview{
		feeding: map[int]bool{}, namedAt: map[string][]int{},
		isGenerating: t.generates(), hasStar: t.returnsStar(), hasGroups: slices.ContainsFunc(t.toks, relatesRows),
		hasLimit: slices.ContainsFunc(t.toks, limitsRows), hasOtherLimit: t.limitsToOneOrVariable(),
	}
	for _, r := range t.refs {
		t.namedAt[r.name] = append(t.namedAt[r.name], r.at)
		if r.cte >= 0 {
			t.feeding[t.ctes[r.cte].open] = true
		}
	}
}

// relatesRows reports whether tok is a word with which a query compares its rows with each other.
func relatesRows(tok token) bool {
	return oneOf(tok.up, "DISTINCT", "GROUP", "PARTITION", "EXISTS", "MIN", "JOIN")
}

// returnsStar computes Statement.Star.
func (t *text) returnsStar() bool {
	for i, tok := range t.toks {
		if tok.up != "*" || t.is(i-3, "EXISTS", "(", "SELECT") {
			continue
		}
		if oneOf(t.at(i-1).up, "SELECT", "DISTINCT", "RETURNING", ",", ".") || t.at(i+1).up == "FROM" {
			return true
		}
	}
	return false
}

// verbAt returns the index of the verb. It skips WITH, parentheses and the IF NOT EXISTS
// of SQL Server.
func (r *reader) verbAt() int {
	condition := r.at(r.s.lo).up == "IF"
	for i := r.s.lo; i < r.s.hi; {
		switch up := r.toks[i].up; up {
		case "(":
			i++
		case "IF", "NOT", "EXISTS":
			if !condition {
				return i
			}
			i++
		case "WITH":
			_, end := r.with(i)
			if end <= i+1 {
				return i
			}
			i = end
		default:
			if condition && up != "SELECT" {
				return r.s.lo
			}
			return i
		}
	}
	return r.s.lo
}

// verb reads the body of the statement whose verb stands at i.
func (r *reader) verb(i int) {
	if at := r.find(r.s, "RETURNING"); at < r.s.hi {
		r.st.Origins = r.origins(at)
	}
	switch up := r.at(i).up; up {
	case "SELECT":
		r.st.Verb = VerbSelect
		r.setTarget(r.selects(i))
		var items []span
		items, r.st.Selected = r.items(i)
		r.st.Origins = r.origins(i)
		r.st.Operands = r.operands(items)
		r.st.Counts = len(items) == 1 && r.at(i+1).up == "COUNT" && r.at(i+2).up == "("
		if len(items) == 1 {
			r.st.Scalar = r.scalar(r.trim(items[0]))
		}
		for list, at := r.selectList(i), i; at < list.hi; at++ {
			r.st.Sums = r.st.Sums || r.at(at).up == "SUM" && r.at(at+1).up == "("
			r.st.Numbers = r.st.Numbers || r.is(at, "MAX", "(") || r.is(at, "COUNT", "(")
		}
	case "INSERT", "REPLACE", "UPSERT":
		r.insert(i)
	case "UPDATE":
		r.update(i)
	case "DELETE":
		r.delete(i)
	case "MERGE":
		r.merge(i)
	case "TRUNCATE":
		r.truncate(i)
	case "COPY", "LOAD":
		r.copyInto(i)
	default:
		r.st.Verb = r.nonDataVerb(i)
	}
	switch r.st.Verb {
	case VerbInsert, VerbUpdate, VerbDelete, VerbMerge, VerbTruncate:
		r.st.Writes = true
	}
}

// scalar classifies the only item of a select list.
func (r *reader) scalar(item span) Scalar {
	_, hasFrom := r.from[r.paren] // then the query may return no row
	isExists := func(s span) bool { return !hasFrom && r.is(s.lo, "EXISTS") && r.isCall(s) }
	switch read := r.leaves(item); {
	case isExists(item):
		return ScalarExists
	case r.is(item.lo, "NOT") && isExists(span{item.lo + 1, item.hi}):
		return ScalarNotExists
	case len(read.cols) > 0 && !read.query && read.impure == "":
		return ScalarStored
	}
	return ScalarOther
}

func (r *reader) setTarget(to ref) {
	if to.cte >= 0 && to.name != "" { // SQL Server updates a table through a CTE
		to = r.first(r.group(r.ctes[to.cte].open))
	}
	r.target = to
	r.st.Table, r.st.Schema = to.name, to.schema
}

// reject marks the text as not being SQL.
func (r *reader) reject() {
	r.st = Statement{Verb: VerbOther, Partial: r.st.Partial}
}

// selects returns the table that the SELECT at i reads; without a FROM of its own,
// that of the queries in its list: SELECT EXISTS (SELECT ...).
func (r *reader) selects(i int) ref {
	if _, ok := r.from[r.parent[i]]; ok {
		return r.read(r.parent[i])
	}
	return r.first(r.selectList(i))
}

// tableAt reads the target that stands after the verb at i, and returns what
// follows its name and alias.
func (r *reader) tableAt(i int) (end int, ok bool) {
	i = r.skipModifiers(i + 1)
	if r.at(i).up == "FROM" {
		i = r.skipModifiers(i + 1)
	}
	k, found := slices.BinarySearchFunc(r.refs, i, func(x ref, at int) int { return x.at - at })
	if !found || i >= r.s.hi {
		return i, false
	}
	r.setTarget(r.refs[k])
	if r.at(i).kind == isParam {
		return i + 1, true
	}
	_, _, end = r.qualified(i)
	if r.at(end).up == "AS" {
		return end + 2, true
	}
	if r.alias(end) != "" {
		end++
	}
	return end, true
}

// operands returns the words in those items of a select list that are more than a column.
func (t *text) operands(items []span) (words []string) {
	for _, item := range items {
		if _, end := t.path(item.lo); end == item.hi {
			continue
		}
		for at := item.lo; at < item.hi && t.at(at).up != "SELECT"; at++ { // a subquery has its own columns
			if t.at(at).name() {
				words = append(words, t.ident(at))
			}
		}
	}
	return words
}
