package postgres

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/sqlscan"
)

// This file holds small queries on the tokens of PostgreSQL statements. Throughout this package, a
// variable named code holds tokens without white space and comments.

// verbOf returns the first unquoted word of a statement in upper case, or "" if it has no such word.
func verbOf(code sqlscan.Tokens) string {
	first := slices.IndexFunc(code, func(t sqlscan.Token) bool { return t.Kind == sqlscan.Word })
	return strings.ToUpper(code.At(first).Text)
}

// nameOf returns the name that a token stands for, or "" if the token is no name. PostgreSQL folds
// an unquoted name to lower case.
func nameOf(t sqlscan.Token) string {
	if t.Kind == sqlscan.Word {
		return strings.ToLower(t.Text)
	}
	return t.Name()
}

// calledNames returns each name in code that an opening parenthesis follows, as in a function call.
func calledNames(code sqlscan.Tokens) []string {
	var names []string
	for i, t := range code {
		if t.Name() != "" && code.At(i+1).Is("(") {
			names = append(names, nameOf(t))
		}
	}
	return names
}

// codeOf returns the tokens of sql without white space and comments.
func codeOf(sql string) sqlscan.Tokens { return sqlscan.Postgres(sql).WithoutBlanks() }

// bodyOf returns the code of a DO statement or of a routine's definition, followed by the code of
// its body. The body is a string, in any kind of quotes, after DO, AS or the name of the language.
func bodyOf(code sqlscan.Tokens) sqlscan.Tokens {
	var body strings.Builder
	inBody := false
	for i, t := range code {
		startsBody := code.At(i-1).Is("DO", "AS") || code.At(i-2).Is("LANGUAGE")
		inBody = t.Kind == sqlscan.String && (startsBody || inBody) // the body may be several adjacent strings, which PostgreSQL joins
		if inBody {
			body.WriteString(t.Value())
		}
	}
	return slices.Concat(code, codeOf(body.String()))
}
