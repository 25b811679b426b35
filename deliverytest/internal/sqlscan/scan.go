package sqlscan

import "strings"

// This file holds the parts that both scanners use. Each function takes the input that is not yet
// scanned, and reads a token or a run of bytes from its start.

func isDigit(c byte) bool { return '0' <= c && c <= '9' }

// isLetter reports whether c can start an unquoted name. Both servers allow an underscore, and any
// byte of a character outside ASCII.
func isLetter(c byte) bool {
	return 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z' || c == '_' || c >= 0x80
}

// isAlphanumeric reports whether c is a digit, or can start an unquoted name.
func isAlphanumeric(c byte) bool { return isLetter(c) || isDigit(c) }

// isInWord reports whether c can continue an unquoted name, such as price$net.
func isInWord(c byte) bool { return isAlphanumeric(c) || c == '$' }

// skip returns the index of the first byte of sql, at or after the index from, for which matches
// returns false. It returns len(sql) if there is no such byte.
func skip(sql string, from int, matches func(byte) bool) int {
	for from < len(sql) && matches(sql[from]) {
		from++
	}
	return from
}

// space returns the white space at the start of sql, up to and including the first newline.
func space(sql string) Token {
	end := skip(sql, 0, func(c byte) bool { return c <= ' ' && c != '\n' })
	if end < len(sql) && sql[end] == '\n' {
		end++
	}
	return Token{Kind: Space, Text: sql[:end]}
}

// lineComment returns the comment at the start of sql, which ends before the first of the
// characters in lineEndings.
func lineComment(sql, lineEndings string) Token {
	if end := strings.IndexAny(sql, lineEndings); end >= 0 {
		sql = sql[:end]
	}
	return Token{Kind: Comment, Text: sql}
}

// delimited returns the token at the start of sql that begins with the delimiter open, and ends
// with the next occurrence of the delimiter end.
func delimited(kind Kind, sql, open, end string) Token {
	_, rest, found := strings.Cut(sql[len(open):], end)
	return Token{Kind: kind, Text: sql[:len(sql)-len(rest)], IsUnterminated: !found}
}

// quoted returns the string or quoted name at the start of sql, whose opening quote is at the index
// quoteAt, after any prefix. A doubled quote does not end the token.
func quoted(kind Kind, sql string, quoteAt int, escaping Escaping) Token {
	quote := sql[quoteAt]
	for i := quoteAt + 1; i < len(sql); i++ {
		switch {
		case sql[i] == '\\' && escaping == BackslashEscapes:
			i++
		case sql[i] != quote:
		case i+1 < len(sql) && sql[i+1] == quote:
			i++
		default:
			return Token{Kind: kind, Text: sql[:i+1], escaping: escaping}
		}
	}
	return Token{Kind: kind, Text: sql, IsUnterminated: true, escaping: escaping}
}
