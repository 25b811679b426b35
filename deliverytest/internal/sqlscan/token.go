// Package sqlscan splits SQL text into tokens. It has one scanner for each dialect, [Postgres] and
// [MySQL], and is the only code that decides where a string, a comment, a quoted name or a
// statement ends.
//
// A scanner accepts any input, and the texts of its tokens always add up to that input. It does not
// parse or validate SQL.
package sqlscan

import (
	"slices"
	"strings"
)

// A Kind is the lexical class of a [Token].
type Kind int

const (
	// Space is white space. A Space token has at most one newline, as its last byte.
	Space Kind = iota
	// Comment is a block comment, or a line comment without its line ending.
	Comment
	// Word is a keyword or an unquoted name. In MySQL it may also be a variable, such as @id.
	Word
	// QuotedName is a name in double quotes (PostgreSQL) or in backticks (MySQL).
	QuotedName
	// String is a string literal with its quotes, such as 'a', E'a' or $tag$a$tag$.
	String
	// Number is an unsigned number without a decimal point: 1.5 is two numbers and a Sign.
	Number
	// Placeholder is a parameter of a prepared statement: $1 in PostgreSQL, or ? in MySQL.
	Placeholder
	// Sign is one character of punctuation or of an operator. [Tokens.WithBodies] also makes a
	// Sign of each dollar quote around a body, such as $body$.
	Sign
)

// A Token is one lexical element of SQL. The zero Token is an empty Space.
type Token struct {
	// Kind says what sort of token this is, such as a word, a string or a comment.
	Kind Kind
	// Text is the token as it is written in the input.
	Text string
	// IsUnterminated is true for a string, a quoted name or a block comment whose closing delimiter
	// is missing. Such a token extends to the end of the input.
	IsUnterminated bool

	// escaping says what a backslash means in a String token.
	escaping Escaping
}

// An Escaping says what a backslash means in a string literal.
type Escaping bool

const (
	// BackslashEscapes means that a backslash escapes the next character, as in 'it\'s'.
	BackslashEscapes Escaping = true
	// BackslashIsPlain means that a backslash is an ordinary character.
	BackslashIsPlain Escaping = false
)

// IsBlank reports whether t is white space or a comment.
func (t Token) IsBlank() bool { return t.Kind == Space || t.Kind == Comment }

// Is reports whether t is one of the given keywords or signs, ignoring case. A quoted name or a
// string is never a keyword.
func (t Token) Is(texts ...string) bool {
	return (t.Kind == Word || t.Kind == Sign) &&
		slices.ContainsFunc(texts, func(text string) bool { return strings.EqualFold(text, t.Text) })
}

// Name returns the text of a Word, or the text between the quotes of a QuotedName with each doubled
// quote made single. It returns "" for any other token.
func (t Token) Name() string {
	switch t.Kind {
	case Word:
		return t.Text
	case QuotedName:
		quoted := strings.TrimLeft(t.Text, "Uu&")
		quote := quoted[:1]
		return strings.ReplaceAll(strings.TrimSuffix(quoted[1:], quote), quote+quote, quote)
	}
	return ""
}

// Tokens is a piece of SQL as a list of tokens.
type Tokens []Token

// At returns the token at index i, or the zero Token if i is out of range. A caller can so look
// ahead or behind without checking bounds.
func (ts Tokens) At(i int) Token {
	if i < 0 || i >= len(ts) {
		return Token{}
	}
	return ts[i]
}

// Has reports whether any token is one of the given keywords or signs.
func (ts Tokens) Has(texts ...string) bool {
	return slices.ContainsFunc(ts, func(t Token) bool { return t.Is(texts...) })
}

// WithoutBlanks returns a copy of ts that has no white space and no comments.
func (ts Tokens) WithoutBlanks() Tokens { return slices.DeleteFunc(slices.Clone(ts), Token.IsBlank) }

// String returns the texts of all tokens, joined without a separator.
func (ts Tokens) String() string {
	var b strings.Builder
	for _, t := range ts {
		b.WriteString(t.Text)
	}
	return b.String()
}

// OneLine returns the SQL as a trace shows it: without comments, and with a single space for each
// run of white space, even inside a string.
func (ts Tokens) OneLine() string {
	var b strings.Builder
	for _, t := range ts {
		if t.IsBlank() && t.Text != "" {
			b.WriteByte(' ')
		} else {
			b.WriteString(t.Text)
		}
	}
	return strings.Join(strings.Fields(b.String()), " ")
}

// Statements splits ts at each semicolon, as strings.Split does: the results lack the semicolons,
// may be empty, and share their memory with ts. A routine's body that is not quoted, such as
// MySQL's BEGIN ... END, is split at its semicolons too.
func (ts Tokens) Statements() []Tokens {
	var statements []Tokens
	start := 0
	for i, t := range ts {
		if t.Is(";") {
			statements = append(statements, ts[start:i:i])
			start = i + 1
		}
	}
	return append(statements, ts[start:])
}

// IsOneStatement reports whether only semicolons and blanks follow the first statement of ts.
func (ts Tokens) IsOneStatement() bool {
	end := slices.IndexFunc(ts, func(t Token) bool { return t.Is(";") })
	return end < 0 || !slices.ContainsFunc(ts[end:], func(t Token) bool { return !t.IsBlank() && !t.Is(";") })
}
