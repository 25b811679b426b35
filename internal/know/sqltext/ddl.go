package sqltext

import (
	"cmp"
	"slices"
	"strings"
)

// A ddlReader consumes the tokens of DDL statements and applies them to a database.
//
// This file has the methods that move through the tokens. The statements are in ddl_create.go and
// ddl_alter.go, and their parts in ddl_keys.go, columns.go and triggers.go. Keywords are given in upper case.
//
// The reader accepts all dialects at once and reports no errors. If a statement leaves the unique keys
// of a table uncertain, it marks the table as open; see [Table.Open].
type ddlReader struct {
	db   *database
	toks []token // not yet consumed
}

// peek returns the token i places ahead, or the zero token.
func (r *ddlReader) peek(i int) token {
	if i < len(r.toks) {
		return r.toks[i]
	}
	return token{}
}

// next consumes one token and returns it, or the zero token at the end.
func (r *ddlReader) next() token {
	t := r.peek(0)
	r.toks = r.toks[min(1, len(r.toks)):]
	return t
}

// at reports whether the next token is one of words.
func (r *ddlReader) at(words ...string) bool { return slices.Contains(words, r.peek(0).up) }

// contains reports whether any remaining token is one of words.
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

// skip consumes tokens as long as they are among words.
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

// skipModifiers consumes the keywords that may precede a name, such as IF NOT EXISTS.
func (r *ddlReader) skipModifiers() { r.skip("CONCURRENTLY", "IF", "NOT", "EXISTS", "ONLY") }

// word consumes a name and returns it in lower case. It returns "" at any other token.
func (r *ddlReader) word() string {
	if t := r.peek(0); !t.name() && t.kind != isString {
		return ""
	}
	return strings.ToLower(r.next().text)
}

// objectName consumes any modifiers and a name of the form [[database.]schema.]name.
func (r *ddlReader) objectName() objectName {
	r.skipModifiers()
	n := objectName{r.db.schema, r.word()}
	for r.accept(".") {
		n = objectName{cmp.Or(schemaName(n.name), r.db.schema), r.word()}
	}
	return n
}

// list consumes comma-separated items up to an unmatched parenthesis or the end
// of the statement, which in T-SQL needs no semicolon. It returns a reader for each item.
func (r *ddlReader) list() []*ddlReader {
	var items []*ddlReader
	depth, start, i := 0, 0, 0
	for ; i < len(r.toks); i++ {
		up := r.toks[i].up
		startsStatement := up == "CREATE" || up == "EXEC" || r.peek(i+1).up == "TABLE"
		endsList := up == ")" || startsStatement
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
