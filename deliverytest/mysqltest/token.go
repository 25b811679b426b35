package mysqltest

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/sqlscan"
)

// This file gives access to the statements of a request, so that they can be inspected and edited.

// A script holds all tokens of a request. Changing a token changes the SQL that the server gets.
type script sqlscan.Tokens

// scan returns the tokens of sql. It puts a space in place of a byte order mark, which the server
// would take for a letter.
func scan(sql string, escaping sqlscan.Escaping) script {
	tokens := sqlscan.MySQL(sql, escaping)
	for i, t := range tokens {
		if t.Text == sqlscan.ByteOrderMark {
			tokens[i].Text = " "
		}
	}
	return script(tokens)
}

// names returns each word and each quoted name in s, without quotes.
func (s script) names() (names []string) {
	for _, t := range s {
		if name := t.Name(); name != "" {
			names = append(names, name)
		}
	}
	return names
}

// parts returns the statements of s that are not empty. The definition of a routine or a trigger
// gives several parts if its body has semicolons.
func (s script) parts() (parts []part) {
	for _, statement := range sqlscan.Tokens(s).Statements() {
		var p part
		for i, t := range statement {
			if !t.IsBlank() {
				p = append(p, &statement[i])
			}
		}
		if p != nil {
			parts = append(parts, p)
		}
	}
	return parts
}

// A part is one SQL statement of a request, as tokens without white space and comments. Its
// elements point into the request's [script], so an edit through a part changes the SQL that the
// server gets.
type part []*sqlscan.Token

// at returns the token at index i, or an empty token if i is out of range.
func (p part) at(i int) *sqlscan.Token {
	if i < 0 || i >= len(p) {
		return new(sqlscan.Token)
	}
	return p[i]
}

// verb returns the first token of p after any opening parentheses, in upper case.
func (p part) verb() string {
	return strings.ToUpper(p.at(slices.IndexFunc(p, func(t *sqlscan.Token) bool { return !t.Is("(") })).Text)
}

// has reports whether any token of p is one of the given keywords or signs.
func (p part) has(texts ...string) bool {
	return slices.ContainsFunc(p, func(t *sqlscan.Token) bool { return t.Is(texts...) })
}

// calls reports whether p calls a function with one of the given names.
func (p part) calls(names ...string) bool {
	for i, t := range p {
		if p.at(i+1).Is("(") && slices.ContainsFunc(names, func(name string) bool { return strings.EqualFold(name, t.Name()) }) {
			return true
		}
	}
	return false
}

// erase blanks out the tokens of p, so that the server does not get them.
func (p part) erase() {
	for _, t := range p {
		*t = sqlscan.Token{}
	}
}

// keywords returns a token that holds the given SQL verbatim, for rewriting a client's request.
func keywords(sql string) sqlscan.Token { return sqlscan.Token{Kind: sqlscan.Word, Text: sql} }
