package sqltext

// This file finds the end of a string, a quoted name or a comment.

import "strings"

// An enclosure is a string, a quoted name or a comment. If it is not closed, it runs to the end of the text.
type enclosure struct {
	kind   kind // isString, isQuoted or isComment
	size   int  // with the delimiters; 0 if there is no enclosure
	closed bool
	body   string
	// quote is the closing byte, if writing it twice escapes it. escapes reports whether a backslash does too.
	quote   byte
	escapes bool
}

// enclosureAt returns the enclosure that starts at src[i], which must be outside any other.
func (d dialect) enclosureAt(src string, i int) enclosure {
	switch rest := src[i:]; rest[0] {
	case '\'':
		hasPrefixE := i > 0 && src[i-1]|0x20 == 'e' && (i == 1 || !nameByte(src[i-2]))
		return quoted(isString, rest, '\'', d.mysql || hasPrefixE)
	case '"':
		if d.mysql {
			return quoted(isString, rest, '"', true)
		}
		return quoted(isQuoted, rest, '"', false)
	case '`':
		return quoted(isQuoted, rest, '`', false)
	case '[':
		if d.brackets && !isSubscript(src, i) {
			return quoted(isQuoted, rest, ']', false)
		}
	case '$':
		return dollarQuoted(rest)
	case '-':
		if strings.HasPrefix(rest, "--") {
			return lineComment(rest)
		}
	case '#':
		// Some migration tools strip such lines for any database, but a line may also continue an expression.
		isJSONOperator := strings.HasPrefix(rest, "#>") || strings.HasPrefix(rest, "#- '")
		if d.mysql || startsLine(src, i) && !isJSONOperator {
			return lineComment(rest)
		}
	case '/':
		if strings.HasPrefix(rest, "/*") {
			return blockComment(rest, d.nests)
		}
	}
	return enclosure{}
}

func quoted(k kind, s string, quote byte, escapes bool) enclosure {
	q := enclosure{kind: k, size: len(s), body: s[1:], quote: quote, escapes: escapes}
	for i := 1; i < len(s); i++ {
		switch {
		case s[i] == '\\' && escapes:
			i++
		case s[i] != quote:
		case i+1 < len(s) && s[i+1] == quote:
			i++
		default:
			q.size, q.body, q.closed = i+1, s[1:i], true
			return q
		}
	}
	return q
}

// dollarQuoted reads $$text$$ or $tag$text$tag$.
func dollarQuoted(s string) enclosure {
	n := 1
	for n < len(s) && nameByte(s[n]) {
		n++
	}
	if n == len(s) || s[n] != '$' || isDigit(s[1]) {
		return enclosure{}
	}
	tag := s[:n+1]
	body, after, closed := strings.Cut(s[len(tag):], tag)
	return enclosure{kind: isString, size: len(s) - len(after), closed: closed, body: body}
}

func lineComment(s string) enclosure {
	return enclosure{kind: isComment, size: len(firstLine(s)), closed: true}
}

func blockComment(s string, nests bool) enclosure {
	depth := 1
	for i := len("/*"); i+1 < len(s); i++ {
		switch pair := s[i : i+2]; {
		case pair == "*/":
			depth--
			i++
		case pair == "/*" && nests:
			depth++
			i++
		}
		if depth == 0 {
			return enclosure{kind: isComment, size: i + 1, closed: true}
		}
	}
	return enclosure{kind: isComment, size: len(s)}
}

// text returns the body of q with its escapes resolved. It keeps the rare ones, such as \x41, as they are written.
func (q enclosure) text() string {
	if q.quote == 0 || strings.IndexByte(q.body, q.quote) < 0 && !(q.escapes && strings.Contains(q.body, `\`)) {
		return q.body
	}
	const escaped, meant = `\'"nrt`, "\\'\"\n\r\t"
	var b strings.Builder
	for i := 0; i < len(q.body); i++ {
		c := q.body[i]
		if c == q.quote {
			i++ // it is written twice
		} else if c == '\\' && q.escapes && i+1 < len(q.body) {
			if known := strings.IndexByte(escaped, q.body[i+1]); known >= 0 {
				c, i = meant[known], i+1
			}
		}
		b.WriteByte(c)
	}
	return b.String()
}

// isSubscript reports whether the bracket at src[i] follows a value or a type, as in tags[1] and ARRAY['a'].
func isSubscript(src string, i int) bool {
	return i > 0 && (nameByte(src[i-1]) || strings.IndexByte(`)]'"`, src[i-1]) >= 0)
}

// startsLine reports whether only blanks precede src[i] on its line.
func startsLine(src string, i int) bool {
	for i > 0 && (src[i-1] == ' ' || src[i-1] == '\t') {
		i--
	}
	return i == 0 || src[i-1] == '\n'
}
