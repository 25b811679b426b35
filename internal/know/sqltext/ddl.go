package sqltext

import (
	"cmp"
	"slices"
	"strings"
)

// A ddlReader consumes the tokens of DDL statements and applies them to a database.
type ddlReader struct {
	db   *database
	toks []token
}

// peek returns the token i places ahead, or the zero token.
func (r *ddlReader) peek(i int) token {
	if i < len(r.toks) {
		return r.toks[i]
	}
	return token{}
}

func (r *ddlReader) next() token {
	t := r.peek(0)
	r.toks = r.toks[min(1, len(r.toks)):]
	return t
}

func (r *ddlReader) at(words ...string) bool { return slices.Contains(words, r.peek(0).up) }

func (r *ddlReader) contains(words ...string) bool {
	return slices.ContainsFunc(r.toks, func(t token) bool { return slices.Contains(words, t.up) })
}

// accept consumes the next token if it is one of words.
func (r *ddlReader) accept(words ...string) bool {
	ok := r.at(words...)
	if ok {
		r.next()
	}
	return ok
}

func (r *ddlReader) skip(words ...string) {
	for r.at(words...) {
		r.next()
	}
}

// skipTo consumes the tokens before the first of words.
func (r *ddlReader) skipTo(words ...string) {
	for len(r.toks) > 0 && !r.at(words...) {
		r.next()
	}
}

func (r *ddlReader) skipModifiers() { r.skip("CONCURRENTLY", "IF", "NOT", "EXISTS", "ONLY") }

// word consumes a name and returns it in lower case. It returns "" at any other token.
func (r *ddlReader) word() string {
	if t := r.peek(0); !t.name() && t.kind != isString {
		return ""
	}
	return strings.ToLower(r.next().text)
}

func (r *ddlReader) objectName() objectName {
	r.skipModifiers()
	n := objectName{r.db.schema, r.word()}
	for r.accept(".") {
		n = objectName{cmp.Or(schemaName(n.name), r.db.schema), r.word()}
	}
	return n
}

// list consumes comma-separated items up to an unmatched parenthesis or the end
// of the statement, which in T-SQL needs no semicolon.
func (r *ddlReader) list() []*ddlReader {
	var items []*ddlReader
	depth, start, i := 0, 0, 0
	for ; i < len(r.toks); i++ {
		up := r.toks[i].up
		endsList := up == ")" || up == "CREATE" || up == "EXEC" || r.peek(i+1).up == "TABLE"
		if up == ";" || depth == 0 && endsList {
			break
		}
		switch {
		case up == "(":
			depth++
		case up == ")":
			depth--
		case up == "," && depth == 0:
			items = append(items, &ddlReader{r.db, r.toks[start:i]})
			start = i + 1
		}
	}
	items = append(items, &ddlReader{r.db, r.toks[start:i]})
	r.toks = r.toks[i:]
	return items
}
