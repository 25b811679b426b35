package postgres

import (
	"regexp"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/statement"
)

// This file splits the text of a request into its statements.

// A part is one statement. text is as it was sent, and code lacks its comments, strings and bodies.
type part struct{ text, code string }

func (p part) verb() string { return strings.ToUpper(firstWord.FindString(p.code)) }

// body returns the code of a DO statement or a definition, with that of its block.
func (p part) body() string {
	if dollarQuote.MatchString(p.text) {
		return codeOf(p.text)
	}
	return p.text
}

var (
	firstWord   = regexp.MustCompile(`\w+`)
	dollarQuote = regexp.MustCompile(`\$(?:[\pL_][\pL\d_]*)?\$`)
	// token matches what may hold a semicolon, the start of a body, a word, or a semicolon.
	token = regexp.MustCompile(`(?s:[eE]'(?:[^'\\]|\\.|'')*')|"[^"]*"|` + notCode.String() + `|` + dollarQuote.String() + `|[\pL_][\pL\d_$]*|;`)
)

// split returns the statements of sql, which may be empty. Their texts, joined by semicolons, give sql again.
func split(sql string) (parts []part) {
	var code strings.Builder
	start := 0
	for at := 0; ; {
		m := token.FindStringIndex(sql[at:])
		if m == nil {
			return append(parts, part{sql[start:], statement.OneLine(code.String() + sql[at:])})
		}
		word := sql[at+m[0] : at+m[1]]
		code.WriteString(sql[at : at+m[0]])
		switch at += m[1]; {
		case word == ";":
			parts, start = append(parts, part{sql[start : at-1], statement.OneLine(code.String())}), at
			code.Reset()
		case word[0] == '$':
			_, rest, _ := strings.Cut(sql[at:], word)
			at = len(sql) - len(rest)
			code.WriteByte(' ')
		case word[0] == '-', word[0] == '/', word[len(word)-1] == '\'':
			code.WriteByte(' ')
		default:
			code.WriteString(word)
		}
	}
}

// identifier is the pattern for a name, which may be quoted.
const identifier = `(?:"(?:[^"]|"")+"|[\pL_][\pL\d_$]*)`

// nameOf returns what an identifier stands for.
func nameOf(identifier string) string {
	if identifier[0] == '"' {
		return strings.ReplaceAll(identifier[1:len(identifier)-1], `""`, `"`)
	}
	return strings.ToLower(identifier)
}
