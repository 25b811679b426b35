package mysqltest

import (
	"regexp"
	"slices"
	"strings"
)

// This file splits SQL into tokens and statements.

type tokenKind int

const (
	blank tokenKind = iota // space, a comment, or an end of a comment whose content the server runs
	word
	quotedName
	value // a string, a number or a placeholder
	sign
)

type token struct {
	kind tokenKind
	text string
}

// An escaping says what a backslash means in a string.
type escaping bool

const (
	backslashEscapes escaping = true
	backslashIsPlain escaping = false
)

// byteOrderMark starts the files that some editors save.
const byteOrderMark = "\uFEFF"

var (
	conditionalComment = regexp.MustCompile(`^/\*M?!\d*`)
	number             = regexp.MustCompile(`^(?:\d+(?:[eE]\d*)?|0x[[:xdigit:]]+|0b[01]+)$`)
)

// A script is the text of a request. Changing a token changes that text.
type script []*token

// scan returns the tokens of sql. It puts a space for a byte order mark, which the server would take for a letter.
func scan(sql string, e escaping) (s script) {
	for isInConditional := false; sql != ""; {
		kind, size := sign, 1
		switch c := sql[0]; {
		case strings.HasPrefix(sql, byteOrderMark):
			sql = " " + sql[len(byteOrderMark):]
			continue
		case c <= ' ':
			kind = blank
		case c == '#', strings.HasPrefix(sql, "--") && (len(sql) == 2 || sql[2] <= ' '):
			kind, size = blank, lengthThrough(sql, 1, "\n")
		case c == '/' && conditionalComment.MatchString(sql):
			kind, size, isInConditional = blank, len(conditionalComment.FindString(sql)), true
		case strings.HasPrefix(sql, "/*"):
			kind, size = blank, lengthThrough(sql, 2, "*/")
		case isInConditional && strings.HasPrefix(sql, "*/"):
			kind, size, isInConditional = blank, 2, false
		case c == '`':
			kind, size = quotedName, quotedLength(sql, backslashIsPlain)
		case c == '\'', c == '"':
			kind, size = value, quotedLength(sql, e)
		case c == '?':
			kind = value
		case isInWord(c), c == '@':
			for kind = word; size < len(sql) && (isInWord(sql[size]) || sql[size] == '@' && c == '@'); size++ {
			}
			if '0' <= c && c <= '9' && number.MatchString(sql[:size]) {
				kind = value
			}
		}
		s, sql = append(s, &token{kind, sql[:size]}), sql[size:]
	}
	return s
}

func isInWord(c byte) bool {
	return 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z' || '0' <= c && c <= '9' || c == '_' || c == '$' || c >= 0x80
}

// lengthThrough returns the length of sql up to the first end after an offset, with that end.
func lengthThrough(sql string, from int, end string) int {
	_, rest, _ := strings.Cut(sql[from:], end)
	return len(sql) - len(rest)
}

func quotedLength(sql string, e escaping) int {
	for i := 1; i < len(sql); i++ {
		switch {
		case sql[i] == '\\' && e == backslashEscapes, sql[i] == sql[0] && i+1 < len(sql) && sql[i+1] == sql[0]:
			i++
		case sql[i] == sql[0]:
			return i + 1
		}
	}
	return len(sql)
}

// names returns each word and quoted name.
func (s script) names() (names []string) {
	for _, t := range s {
		if name := t.name(); name != "" {
			names = append(names, name)
		}
	}
	return names
}

// parts returns the statements of s. The body of a routine or a trigger may be several.
func (s script) parts() (parts []part) {
	var p part
	for _, t := range append(slices.Clip(s), &token{sign, ";"}) {
		switch {
		case t.kind == blank:
		case !t.is(";"):
			p = append(p, t)
		case len(p) > 0:
			parts, p = append(parts, p), nil
		}
	}
	return parts
}

// is reports whether t is one of the given keywords or signs.
func (t *token) is(texts ...string) bool {
	return (t.kind == word || t.kind == sign) && slices.ContainsFunc(texts, func(text string) bool { return strings.EqualFold(text, t.text) })
}

// name returns what t stands for if it may be a name, and otherwise "".
func (t *token) name() string {
	switch t.kind {
	case word:
		return t.text
	case quotedName:
		return strings.ReplaceAll(strings.TrimSuffix(t.text[1:], "`"), "``", "`")
	}
	return ""
}

// A part is one statement, without its blanks.
type part []*token

// at returns a blank for an index outside p.
func (p part) at(i int) *token {
	if i < 0 || i >= len(p) {
		return new(token)
	}
	return p[i]
}

// verb returns the first word of p, in upper case.
func (p part) verb() string {
	return strings.ToUpper(p.at(slices.IndexFunc(p, func(t *token) bool { return !t.is("(") })).text)
}

func (p part) has(texts ...string) bool {
	return slices.ContainsFunc(p, func(t *token) bool { return t.is(texts...) })
}

// calls reports whether p calls a function with one of the given names.
func (p part) calls(names ...string) bool {
	for i, t := range p {
		if p.at(i+1).is("(") && slices.ContainsFunc(names, func(name string) bool { return strings.EqualFold(name, t.name()) }) {
			return true
		}
	}
	return false
}

// erase removes the tokens of p from their script.
func (p part) erase() {
	for _, t := range p {
		*t = token{}
	}
}
