package sqltext

// This file decides by which rules a text quotes and comments.
//
// Nothing tells us the database of a text, and the rules contradict each other: 'C:\' is a whole
// string in PostgreSQL, and the start of one in MySQL. So the text is skimmed in each dialect, and the
// reading that leaves the fewest doubts wins. A wrong reading soon takes strings for code, and then
// finds a backslash outside quotes, a word glued to a quote, or a quote that is never closed.

import (
	"math/bits"
	"slices"
	"strings"
)

// A dialect holds the lexical rules in which databases differ. All of them read `names`,
// $$strings$$ and E'strings', since these have no other meaning where they are unknown.
type dialect struct {
	mysql    bool // "x" is a string, # begins a comment, and \ escapes in each string
	brackets bool // [x] is a name
	nests    bool // a /* inside a comment opens another
	foreign  signs
}

// dialects is in the order of preference.
var dialects = [...]dialect{
	{nests: true, foreign: backtick | mysqlWord | bracketedName | loneHash},                  // PostgreSQL
	{mysql: true, foreign: postgresSyntax | bracketedName},                                   // MySQL
	{brackets: true, nests: true, foreign: postgresSyntax | backtick | mysqlWord | loneHash}, // SQL Server
	{brackets: true, foreign: postgresSyntax | mysqlWord | loneHash},                         // SQLite
}

// signs is a set of the things that a reading has found outside quotes and comments.
type signs uint8

const (
	postgresSyntax signs = 1 << iota // $1, :: or $$
	mysqlWord                        // one of mysqlWords
	backtick
	bracketedName
	loneHash // a # before a space, which only PostgreSQL takes for an operator

	// These suggest that a quote was misread.
	strayBackslash
	gluedWord // as in 'it\'s'
)

var mysqlWords = []string{
	"ON DUPLICATE KEY", "INSERT IGNORE", "UNIX_TIMESTAMP(", "LAST_INSERT_ID(", "STRAIGHT_JOIN", "UTC_TIMESTAMP(",
	"AUTO_INCREMENT", "ENGINE=InnoDB",
}

// A reading is one pass over a text, which only tells code from quotes and comments.
type reading struct {
	dialect
	src  string
	pos  int
	seen signs
	// unclosed is the rest of src from a quote or comment that has no end, or "".
	unclosed string
	client
	rowSpans
}

func detectDialect(src string) dialect { return bestReading(src, (*reading).step).dialect }

// bestReading reads src with step in each dialect, until one leaves no doubt.
func bestReading(src string, step func(*reading)) *reading {
	var best *reading
	for _, d := range dialects {
		r := &reading{dialect: d, src: src}
		for r.pos < len(src) {
			step(r)
		}
		if best == nil || r.doubts() < best.doubts() {
			best = r
		}
		if best.doubts() == 0 {
			break
		}
	}
	return best
}

// doubts weighs what speaks against r. Each kind of doubt outweighs all of the lesser kinds.
func (r *reading) doubts() int {
	foreign, misread := r.seen&r.foreign, r.seen&(strayBackslash|gluedWord)
	if r.seen&postgresSyntax != 0 {
		foreign &^= loneHash // flags # $1
	}
	n := bits.OnesCount8(uint8(foreign)) + 10*bits.OnesCount8(uint8(misread))
	if r.unclosed != "" {
		n += 100
	}
	return n
}

// step passes one quote, comment, word or other byte.
func (r *reading) step() {
	rest := r.src[r.pos:]
	if q := r.enclosureAt(r.src, r.pos); q.size > 0 {
		r.passEnclosure(q)
		return
	}
	n := 1
	switch c := rest[0]; {
	case nameByte(c):
		n = nameLen(rest)
		if slices.ContainsFunc(mysqlWords, func(word string) bool { return hasPrefixFold(rest, word) }) {
			r.seen |= mysqlWord
		}
	case c == '\\':
		r.seen |= strayBackslash
	case c == '$' && len(rest) > 1 && isDigit(rest[1]), strings.HasPrefix(rest, "::"):
		r.seen |= postgresSyntax
	case c == '[' && !isSubscript(r.src, r.pos) && startsWithBracketedName(rest):
		r.seen |= bracketedName
	case strings.HasPrefix(rest, "# "):
		r.seen |= loneHash
	}
	r.pos += n
}

func (r *reading) passEnclosure(q enclosure) {
	rest := r.src[r.pos:]
	r.pos += q.size
	if !q.closed {
		r.unclosed = rest
	}
	switch rest[0] {
	case '`':
		r.seen |= backtick
	case '$':
		r.seen |= postgresSyntax
	case '\'', '"':
		if r.pos < len(r.src) && nameByte(r.src[r.pos]) {
			r.seen |= gluedWord
		}
	}
}

// startsWithBracketedName tells [order lines] from a list or a subscript, such as [1, 2] or [3].
func startsWithBracketedName(s string) bool {
	n := 1
	for n < len(s) && (nameByte(s[n]) || s[n] == ' ') {
		n++
	}
	return n > 1 && n < len(s) && s[n] == ']' && !isDigit(s[1])
}

// hasPrefixFold is like [strings.HasPrefix] for a prefix of ASCII letters in any case.
func hasPrefixFold(s, prefix string) bool {
	return len(s) >= len(prefix) && s[0]|0x20 == prefix[0]|0x20 && strings.EqualFold(s[:len(prefix)], prefix)
}

func isDigit(c byte) bool { return '0' <= c && c <= '9' }
