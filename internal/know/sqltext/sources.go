package sqltext

import (
	"slices"
	"strings"
)

// source is a derived table: rows that the statement itself makes from its
// placeholders, as VALUES, unnest or a SELECT without a table do.
type source struct {
	cols []string
	vals []span
	// document is the JSON value that every column is unpacked from, if any.
	document span
}

// derive collects the derived tables, by alias.
func (t *text) derive() {
	if t.sources != nil {
		return
	}
	t.sources, t.aliases = map[string]source{}, map[string]string{}
	for _, c := range t.ctes {
		t.derived(c.open, c.name, c.cols)
	}
	for _, i := range t.places {
		if t.match[i] < len(t.toks) {
			alias, cols := t.aliasAt(t.next(i))
			t.derived(i, alias, cols)
		}
	}
	for _, r := range t.refs {
		if r.cte >= 0 && r.alias != "" {
			t.aliases[r.alias] = t.ctes[r.cte].name
		}
	}
}

// derived keeps the derived table in the parenthesis at i.
func (t *text) derived(i int, alias string, cols []string) {
	if alias == "" {
		return
	}
	var s source
	switch {
	case t.at(i+1).up == "VALUES":
		s.vals = t.row(i + 2)
	case t.at(i+1).up == "SELECT":
		s.vals, s.cols = t.items(i + 1)
	case t.at(i-1).up == "UNNEST" && t.at(i-1).kind == isWord:
		if s.vals = t.commas(t.group(i)); cols == nil {
			cols = []string{alias}
		}
	}
	s.document = t.unpacked(i)
	if cols != nil {
		s.cols = cols
	}
	if _, taken := t.sources[alias]; (s.vals != nil && s.cols != nil || !s.document.empty()) && !taken {
		t.sources[alias] = s
	}
}

// unpacked returns the JSON argument of the table function whose parenthesis is at
// i, or an empty span if it does not turn JSON into rows.
func (t *text) unpacked(i int) span {
	if t.at(i).up != "(" {
		return span{}
	}
	args, n := t.commas(t.group(i)), -1
	switch strings.Replace(t.at(i-1).up, "JSONB_", "JSON_", 1) {
	case "JSON_TO_RECORD", "JSON_TO_RECORDSET", "JSON_ARRAY_ELEMENTS", "JSON_ARRAY_ELEMENTS_TEXT", "JSON_EACH", "JSON_EACH_TEXT", "JSON_TABLE", "OPENJSON":
		n = 0
	case "JSON_POPULATE_RECORD", "JSON_POPULATE_RECORDSET":
		n = 1
	}
	if n < 0 || n >= len(args) {
		return span{}
	}
	return args[n]
}

// aliasAt reads [AS] alias [(columns)] at i.
func (t *text) aliasAt(i int) (alias string, cols []string) {
	if t.is(i, "WITH", "ORDINALITY") {
		i += 2
	}
	if t.at(i).up == "AS" {
		i++
	}
	if alias = t.alias(i); alias == "" {
		return "", nil
	}
	if t.at(i+1).up == "(" {
		cols = t.idents(t.group(i + 1))
		for k, c := range t.commas(t.group(i + 1)) { // unnest(...) AS v(id bigint)
			if t.at(c.lo).name() {
				cols[k] = t.ident(c.lo)
			}
		}
	}
	return alias, cols
}

// selectList returns the list of the SELECT at i.
func (t *text) selectList(i int) span {
	end := t.group(t.parent[i]).hi
	i++
	for t.at(i).up == "DISTINCT" || t.at(i).up == "ALL" {
		i++
	}
	if t.at(i).up == "TOP" {
		i = t.primary(i + 1)
	}
	return t.clause(span{min(i, end), end})
}

// items returns the expressions and column names of the SELECT at i.
func (t *text) items(i int) (vals []span, names []string) {
	for _, item := range t.commas(t.selectList(i)) {
		name := ""
		switch as := t.find(item, "AS"); {
		case as < item.hi:
			item.hi, name = as, t.ident(as+1)
		case t.implicitAlias(item):
			item.hi--
			name = t.ident(item.hi)
		default:
			if p, end := t.path(item.lo); end == item.hi {
				name = p.name
			}
		}
		vals, names = append(vals, item), append(names, name)
	}
	return vals, names
}

// origins computes Statement.Origins for the SELECT or RETURNING at i.
func (r *reader) origins(i int) []string {
	items, names := r.items(i)
	for k, item := range items {
		if p, ok := r.copiedColumn(item); ok {
			names[k] = p.name
		}
	}
	return names
}

// implicitAlias reports whether a value is followed by an alias without AS.
func (t *text) implicitAlias(s span) bool {
	if s.hi-s.lo < 2 || !t.at(s.hi-1).name() || isReserved(t.at(s.hi-1).up) {
		return false
	}
	switch before := t.at(s.hi - 2); before.kind {
	case isParam, isString, isNumber, isQuoted:
		return true
	case isWord:
		return !isReserved(before.up)
	default:
		return before.up == ")"
	}
}

// selected returns the expressions of the SELECT at i. If it reads only a derived table
// with width columns, a star expands to them.
func (t *text) selected(i, width int) []span {
	vals, _ := t.items(i)
	if len(vals) != 1 || t.at(vals[0].hi-1).up != "*" || vals[0].hi-vals[0].lo > 3 {
		return vals
	}
	at := t.from[t.parent[i]] + 1
	switch {
	case t.is(at, "UNNEST", "("):
		return t.commas(t.group(at + 1))
	case !t.unpacked(at + 1).empty():
		return slices.Repeat([]span{t.unpacked(at + 1)}, max(width, 1))
	case t.is(at, "(", "VALUES"):
		return t.row(at + 2)
	}
	for _, r := range t.in(span{at, at + 1}) {
		if r.cte >= 0 {
			if open := t.ctes[r.cte].open; t.at(open+1).up == "VALUES" {
				return t.row(open + 2)
			}
		}
	}
	return nil
}

// lookup returns the expression for a column of a derived table. An unqualified column is
// resolved only if no other table can contain it.
func (r *reader) lookup(p path) (span, bool) {
	r.derive()
	alias := p.qualifier
	column, _, _ := strings.Cut(p.name, ".") // without the path into a document
	if alias == "" && !r.sources[column].document.empty() {
		alias = column // e->>'id' for json_array_elements($1) AS e
	}
	if alias == "" {
		if len(r.sources) != 1 || r.otherTables() {
			return span{}, false
		}
		for alias = range r.sources {
		}
	}
	s, ok := r.sources[alias]
	if !ok {
		s = r.sources[r.aliases[alias]]
	}
	if !s.document.empty() {
		return s.document, true
	}
	k := slices.Index(s.cols, column)
	if k < 0 || k >= len(s.vals) {
		return span{}, false
	}
	return s.vals[k], true
}

// otherTables reports whether a table other than an INSERT's target is read.
func (r *reader) otherTables() bool {
	if r.st.Verb != VerbInsert {
		return true
	}
	if r.others == nil {
		other := slices.ContainsFunc(r.refs, func(x ref) bool { return x.cte < 0 && x.at != r.target.at })
		r.others = &other
	}
	return *r.others
}
