package sqltext

import (
	"strings"
)

// This file finds parts of an UPDATE or upsert as they are spelled, for fixes that repeat
// or replace them.

// Target returns the table that s writes, with its schema and quotes. It returns "" if
// the name is not constant or [AndWhere] does not support the statement's form.
func Target(s string) string {
	a, ok := parseAmendable(s)
	if !ok {
		return ""
	}
	from := 1
	if a.up(from) == "INTO" || a.up(from) == "ONLY" {
		from++
	}
	to := from + 1
	for a.up(to) == "." {
		to += 2
	}
	if to >= len(a.toks) || !a.toks[from].name() || !a.toks[to].name() && a.up(to) != "(" {
		return ""
	}
	if name := a.spelling(from, to); !strings.ContainsAny(name, "%{") {
		return name
	}
	return ""
}

// Placeholder returns the placeholder, with its cast, that the SET clause of s assigns to
// a column unchanged, or "".
func Placeholder(s, column string) string {
	a := &amendable{text: nest(lex(s)), s: s}
	for _, from := range a.operands(column) {
		to := from + 1
		if a.up(to) == "::" {
			to += 2
		}
		assigns := a.top(from) && from > a.first("SET") && (a.up(to) == "," || a.up(to) == "WHERE")
		if assigns && a.toks[from].kind == isParam {
			return a.spelling(from, to)
		}
	}
	return ""
}

// operands returns the index of each token that follows the column and an equals sign.
func (a *amendable) operands(column string) []int {
	var out []int
	for i := 2; i < len(a.toks); i++ {
		if name := a.toks[i-2]; name.kind == isWord && strings.EqualFold(name.text, column) && a.up(i-1) == "=" {
			out = append(out, i)
		}
	}
	return out
}

// spelling returns the text from one token up to another, or "" if it has a comment.
func (a *amendable) spelling(from, to int) string {
	text := strings.TrimSpace(a.s[a.toks[from].off:a.toks[to].off])
	if containsAny(text, "--", "/*", "#") {
		return ""
	}
	return text
}
