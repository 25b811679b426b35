// Package statement works out what fault injection and traces need to know about an SQL request: a
// name such as "UPDATE orders", a kind such as write or commit, and the text without values. It
// does so in the same way for PostgreSQL and MySQL.
package statement

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/sqlscan"
	"github.com/deliverylint/deliverylint/deliverytest/internal/words"
)

// numberList matches a number or a numbered placeholder, or a list of them such as "$1, $2". The
// matches are removed before statements are compared, because a service that polls repeats the same
// query with different numbers.
var numberList = regexp.MustCompile(`\$?\b\d[\d.]*(?: ?, ?\$?\d[\d.]*)*`)

// schemaWork matches the text, without values, of a statement that migration tools send; see also
// [words.MigrationHistory]. Without this pattern, a starting program that repeats statements in a
// migration would look like a program that has started and polls. If the pattern misses a slow
// migration, a program that listens on no port can count as started too early, or a program can run
// out of the time that the test allows it.
var schemaWork = regexp.MustCompile(`(?i)^(?:CREATE|ALTER|DROP)\b|information_schema`)

// Describe returns what the engine must know about an SQL request to inject faults and to trace it.
// The result is named after the request's verb and first table, such as "UPDATE orders".
//
// sent holds the request's tokens, and gives the text for the trace. code holds the same tokens
// without the content of string literals, and gives the name, the kind (such as write or commit)
// and the text without values. The caller sets IsMigration for the migration statements that only
// its dialect has.
func Describe(sent, code sqlscan.Tokens) op.Operation {
	line := code.OneLine()
	verb, _, _ := strings.Cut(strings.TrimLeft(line, "( "), " ")
	o := op.Operation{
		Kind:  op.Query,
		Name:  op.Name{Verb: strings.ToUpper(strings.TrimRight(verb, ";")), Target: firstTable(code)},
		Text:  sent.OneLine(),
		Shape: numberList.ReplaceAllString(line, ""),
	}
	switch first := code.At(nextCode(code, -1)); {
	case (o.Name.Verb == "BEGIN" || o.Name.Verb == "START") && o.Name.Target == "":
		// A batch such as "BEGIN; UPDATE t ...; COMMIT" has a table, and does work of its own.
		o.Kind = op.Begin
	case first.Is("COMMIT", "END"):
		o.Kind = op.Commit
	case first.Is("ROLLBACK", "ABORT") && code.IsOneStatement():
		o.Kind = op.Rollback
	case first.Is("INSERT", "UPDATE", "DELETE", "MERGE", "WITH") && code.IsOneStatement():
		o.Kind = op.Write
	}
	o.IsMigration = schemaWork.MatchString(o.Shape) || words.MigrationHistory.MatchString(o.Name.Target)
	return o
}

// firstTable returns the first name in code that follows FROM, INTO, UPDATE, COPY or TABLE, with
// any schema and without quotes. It returns "" if there is no such name.
func firstTable(code sqlscan.Tokens) string {
	var before sqlscan.Tokens // the tokens so far that are not blank
	for i, t := range code {
		if t.Is("FROM") && fromHasTable(before) || t.Is("INTO", "UPDATE", "COPY", "TABLE") {
			at := nextCode(code, i)
			if code.At(at).Is("ONLY") && startsName(code.At(nextCode(code, at))) {
				at = nextCode(code, at)
			}
			if startsName(code.At(at)) {
				return qualifiedName(code[at:])
			}
		}
		if !t.IsBlank() {
			before = append(before, t)
		}
	}
	return ""
}

// fromHasTable reports whether a FROM that follows the tokens in before can introduce a table. The
// FROM in "IS DISTINCT FROM x" and in "EXTRACT(epoch FROM x)" introduces a value.
func fromHasTable(before sqlscan.Tokens) bool {
	back := func(n int) sqlscan.Token { return before.At(len(before) - n) }
	isExtract := back(3).Is("EXTRACT") && back(2).Is("(") && back(1).Kind == sqlscan.Word
	return !isExtract && !back(1).Is("DISTINCT")
}

// nextCode returns the index of the first token after index i that is not blank, or an index past
// the end of code if there is no such token.
func nextCode(code sqlscan.Tokens, i int) int {
	i++
	for i < len(code) && code[i].IsBlank() {
		i++
	}
	return i
}

// startsName reports whether t can start the name of a table. A variable such as @id cannot.
func startsName(t sqlscan.Token) bool {
	first, _ := utf8.DecodeRuneInString(t.Text)
	return t.Kind == sqlscan.QuotedName || t.Kind == sqlscan.Word && (first == '_' || unicode.IsLetter(first))
}

// qualifiedName returns the name at the start of code, such as public.orders, without its quotes.
func qualifiedName(code sqlscan.Tokens) string {
	if end := slices.IndexFunc(code, func(t sqlscan.Token) bool { return t.Name() == "" && !t.Is(".") }); end >= 0 {
		code = code[:end]
	}
	var name strings.Builder
	for _, t := range code {
		if t.Is(".") {
			name.WriteByte('.')
		}
		name.WriteString(t.Name())
	}
	return name.String()
}
