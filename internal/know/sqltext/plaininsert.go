package sqltext

import (
	"slices"
	"strings"
)

// IsPlainInsert reports whether an ON CONFLICT clause can be appended to text. It must be
// INSERT INTO table (columns) VALUES (row) and nothing else, with numbered placeholders and
// without quoted names, a schema or a subquery.
func IsPlainInsert(text string) bool {
	toks := lex(text)
	if len(toks) < 4 || toks[0].up != "INSERT" || toks[1].up != "INTO" || toks[3].up != "(" {
		return false
	}
	if slices.ContainsFunc(toks, func(t token) bool { return t.kind == isQuoted || t.up == "SELECT" }) {
		return false
	}
	t, last := nest(toks), len(toks)-1
	values := t.next(3)
	isOneRow := t.is(values, "VALUES", "(") && t.match[values+1] == last
	numbered := slices.ContainsFunc(toks, func(t token) bool { return t.kind == isParam && t.up == "$" })
	endsWithRow := toks[last].off == len(strings.TrimRight(text, " \t\r\n"))-1 // not with a comment
	return isOneRow && numbered && endsWithRow
}
