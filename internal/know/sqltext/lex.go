package sqltext

import (
	"strings"

	sqllexer "github.com/DataDog/go-sqllexer"
)

type kind uint8

const (
	isEnd    kind = iota
	isWord        // a keyword or a bare name
	isQuoted      // a quoted name
	isString
	isNumber
	isParam
	isOp
	isPunct
	isComment // only an enclosure has this kind
)

// token is one piece of SQL.
type token struct {
	kind kind
	text string // unquoted; of a parameter, its name
	// up is the upper-case text of words, operators and punctuation, so that a
	// quoted name or a string is never taken for a keyword; of a parameter, the
	// sign that it begins with.
	up  string
	ord int // of a parameter: its ordinal, 0 if it has a name
	off int // where it begins
}

func (t token) name() bool { return t.kind == isWord || t.kind == isQuoted }

// A lexer splits a text into tokens. It reads quotes and comments itself, since they depend on the
// dialect, and uses a library for numbers and words. That library joins adjacent words and
// operators (`a.b`, `x!`, `=:`, `=/*`), so the lexer splits them again.
type lexer struct {
	src     string
	pos     int
	lib     *sqllexer.Lexer
	libPos  int
	dialect dialect
	out     []token
}

func lex(src string) []token { return detectDialect(src).lex(src) }

func (d dialect) lex(src string) []token {
	const bytesPerToken = 5 // in typical statements
	l := &lexer{src: src, dialect: d, out: make([]token, 0, len(src)/bytesPerToken)}
	for l.pos < len(src) {
		l.step()
	}
	countParams(l.out)
	return nameArgs(l.out)
}

// step reads at least one byte.
func (l *lexer) step() {
	rest := l.src[l.pos:]
	switch c := rest[0]; {
	case l.enclosure():
	case strings.HasPrefix(rest, "$"+string(valueGap)): // $%d, whose number is computed
		l.out = append(l.out, token{kind: isParam, up: "$", off: l.pos})
		l.pos += len("$" + string(valueGap))
	case c == '$' && (len(rest) == 1 || !isDigit(rest[1])):
		l.dollar(rest)
	case c == '#' && nameLen(rest[1:]) > 0: // a temporary table of SQL Server
		n := nameLen(rest[1:]) + 1
		l.add(isWord, rest[:n], n)
	default:
		l.scan()
	}
}

// add puts a token at the position and moves on by n bytes.
func (l *lexer) add(k kind, text string, n int) {
	t := token{kind: k, text: text, off: l.pos}
	if k == isWord || k == isOp || k == isPunct {
		t.up = strings.ToUpper(text)
	}
	l.out = append(l.out, t)
	l.pos += n
}

// enclosure reads the string, quoted name or comment at the position, and reports whether there is one.
func (l *lexer) enclosure() bool {
	q := l.dialect.enclosureAt(l.src, l.pos)
	if q.kind == isComment {
		l.pos += q.size
	} else if q.size > 0 {
		l.add(q.kind, q.text(), q.size)
	}
	return q.size > 0
}

// dollar reads a dollar sign that begins neither a string nor a placeholder.
func (l *lexer) dollar(rest string) {
	n := 1
	for n < len(rest) && nameByte(rest[n]) {
		n++
	}
	if n > 1 { // $action of MERGE
		l.add(isWord, rest[:n], n)
	} else {
		l.add(isOp, "$", 1)
	}
}

// scan consumes one token of the library.
func (l *lexer) scan() {
	if l.lib == nil || l.libPos != l.pos {
		l.lib, l.libPos = sqllexer.New(l.src[l.pos:]), l.pos
	}
	t := l.lib.Scan()
	v := t.Value
	if v == "" {
		l.pos, l.lib = l.pos+1, nil
		return
	}
	l.libPos += len(v)
	switch t.Type {
	case sqllexer.SPACE:
		l.pos += len(v)
	case sqllexer.SYSTEM_VARIABLE:
		l.add(isWord, v, len(v))
	case sqllexer.NUMBER:
		l.number(v)
	case sqllexer.POSITIONAL_PARAMETER, sqllexer.BIND_PARAMETER:
		l.param(v[0], v[1:], len(v))
	case sqllexer.WILDCARD:
		if strings.HasPrefix(l.src[l.pos:], "*=") { // the library splits this operator
			v = "*="
		}
		l.operators(v)
	case sqllexer.OPERATOR, sqllexer.JSON_OP, sqllexer.UNKNOWN:
		l.operators(v)
	case sqllexer.PUNCTUATION:
		l.add(isPunct, v, len(v))
	default:
		l.word(v)
	}
}

// number reads a number; the library takes the sign of a - 1 for a part of it.
func (l *lexer) number(v string) {
	if v[0] == '+' || v[0] == '-' {
		l.add(isOp, v[:1], 1)
		v = v[1:]
	}
	l.add(isNumber, v, len(v))
	l.libPos = l.pos
}
