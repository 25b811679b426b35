package sqlscan

import (
	"regexp"
	"strconv"
	"strings"
)

// Postgres returns the tokens of sql in the dialect of PostgreSQL. It assumes the default setting
// standard_conforming_strings = on, with which a backslash escapes only in an E'...' string.
func Postgres(sql string) Tokens {
	var tokens Tokens
	// inherited says what a backslash means in the next string if that string has no prefix.
	// PostgreSQL joins two strings that only a line break separates, so in a string that follows an
	// E'...' string, a backslash escapes too.
	inherited := BackslashIsPlain
	for sql != "" {
		t := postgresToken(sql, inherited)
		if !t.IsBlank() {
			inherited = t.escaping
		}
		tokens = append(tokens, t)
		sql = sql[len(t.Text):]
	}
	return tokens
}

// postgresToken returns the first token of sql, which must not be empty. A string without a prefix
// is read with the given escaping.
func postgresToken(sql string, escaping Escaping) Token {
	startsWith := func(prefix string) bool {
		return len(sql) >= len(prefix) && strings.EqualFold(sql[:len(prefix)], prefix)
	}
	switch c := sql[0]; {
	case c <= ' ':
		return space(sql)
	case startsWith("--"):
		return lineComment(sql, "\r\n")
	case startsWith("/*"):
		return nestedComment(sql)
	case c == '\'':
		return quoted(String, sql, 0, escaping)
	case startsWith("E'"):
		return quoted(String, sql, 1, BackslashEscapes)
	case startsWith("B'"), startsWith("X'"), startsWith("N'"):
		return quoted(String, sql, 1, BackslashIsPlain)
	case startsWith("U&'"):
		return quoted(String, sql, 2, BackslashIsPlain)
	case c == '"':
		return quoted(QuotedName, sql, 0, BackslashIsPlain)
	case startsWith(`U&"`):
		return quoted(QuotedName, sql, 2, BackslashIsPlain)
	case isLetter(c):
		return Token{Kind: Word, Text: sql[:skip(sql, 1, isInWord)]}
	case isDigit(c):
		return Token{Kind: Number, Text: sql[:skip(sql, 1, isAlphanumeric)]}
	case c == '$' && len(sql) > 1 && isDigit(sql[1]):
		return Token{Kind: Placeholder, Text: sql[:skip(sql, 1, isDigit)]}
	case dollarQuote(sql) != "":
		return delimited(String, sql, dollarQuote(sql), dollarQuote(sql))
	}
	return Token{Kind: Sign, Text: sql[:1]}
}

// nestedComment returns the block comment at the start of sql. In PostgreSQL, a block comment may
// contain other block comments.
func nestedComment(sql string) Token {
	depth := 0
	for i := 0; i+1 < len(sql); i++ {
		switch sql[i : i+2] {
		case "/*":
			depth++
			i++
		case "*/":
			depth--
			i++
			if depth == 0 {
				return Token{Kind: Comment, Text: sql[:i+1]}
			}
		}
	}
	return Token{Kind: Comment, Text: sql, IsUnterminated: true}
}

// dollarQuote returns the delimiter with which sql starts, such as $$ or $body$, or "" if sql does
// not start with a dollar quote.
func dollarQuote(sql string) string {
	if !strings.HasPrefix(sql, "$") {
		return ""
	}
	end := skip(sql, 1, isAlphanumeric)
	if end == len(sql) || sql[end] != '$' || isDigit(sql[1]) {
		return ""
	}
	return sql[:end+1]
}

// escapeSequence matches a doubled quote or a backslash escape in an E'...' string.
var escapeSequence = regexp.MustCompile(`(?s)''|\\(?:[0-7]{1,3}|x[[:xdigit:]]{1,2}|u[[:xdigit:]]{4}|U[[:xdigit:]]{8}|.)`)

// Value returns the content of a String token from [Postgres], without its quotes and with its
// escapes decoded. The Unicode escapes of a U&'...' string stay as they are. Value returns "" for
// an unterminated string and for any other token.
func (t Token) Value() string {
	if t.Kind != String || t.IsUnterminated {
		return ""
	}
	if quote := dollarQuote(t.Text); quote != "" {
		return t.Text[len(quote) : len(t.Text)-len(quote)]
	}
	content := t.Text[strings.IndexByte(t.Text, t.Text[len(t.Text)-1])+1 : len(t.Text)-1]
	if t.escaping == BackslashEscapes {
		return escapeSequence.ReplaceAllStringFunc(content, unescape)
	}
	return strings.ReplaceAll(content, "''", "'")
}

// unescape returns the text that one match of [escapeSequence] stands for.
func unescape(sequence string) string {
	number := func(digits string, base int) uint64 {
		n, _ := strconv.ParseUint(digits, base, 32) // the pattern allows only valid digits
		return n
	}
	c, hasDigits := sequence[1], len(sequence) > 2
	switch control := strings.IndexByte("bfnrt", c); {
	case control >= 0:
		return "\b\f\n\r\t"[control : control+1]
	case '0' <= c && c <= '7':
		return string([]byte{byte(number(sequence[1:], 8))})
	case c == 'x' && hasDigits:
		return string([]byte{byte(number(sequence[2:], 16))})
	case (c == 'u' || c == 'U') && hasDigits:
		return string(rune(number(sequence[2:], 16)))
	}
	return sequence[1:]
}

// WithBodies returns tokens from [Postgres] with each dollar-quoted string that holds code replaced
// by the tokens of that code, between two Sign tokens for the dollar quotes. A string holds code if
// it is the body of a DO block or of a routine, or the command of an EXECUTE. So the result for
//
//	DO $$ BEGIN UPDATE orders SET note = $n$a; b$n$; END $$
//
// has the Word tokens UPDATE and orders, and one String token for the note. The texts of the tokens
// still add up to the same SQL.
func (ts Tokens) WithBodies() Tokens {
	var all, code Tokens // code holds the tokens of ts so far that are not blank
	for _, t := range ts {
		if quote := dollarQuote(t.Text); quote != "" && !t.IsUnterminated && expectsCode(code) {
			delimiter := Token{Kind: Sign, Text: quote}
			all = append(all, delimiter)
			all = append(all, Postgres(t.Value()).WithBodies()...)
			all = append(all, delimiter)
		} else {
			all = append(all, t)
		}
		if !t.IsBlank() {
			code = append(code, t)
		}
	}
	return all
}

// expectsCode reports whether a string literal that follows the tokens in before contains SQL code,
// as it does after DO, AS or EXECUTE. before must have no white space or comments.
func expectsCode(before Tokens) bool {
	back := func(n int) Token { return before.At(len(before) - n) }
	return back(1).Is("DO", "AS", "EXECUTE") ||
		back(3).Is("DO") && back(2).Is("LANGUAGE") ||
		back(3).Is("EXECUTE") && back(2).Is("format") && back(1).Is("(")
}
