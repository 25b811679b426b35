package mysqltest

import (
	"regexp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/statement"
)

// This file says what a request does.

var (
	// valueList matches what differs with the size of a batch.
	valueList = regexp.MustCompile(`\?(?: ?[,.] ?-?\?)+`)
	rowList   = regexp.MustCompile(`\(\?\)(?: ?, ?\(\?\))+`)
	// enablesAutocommit matches a SET that commits.
	enablesAutocommit = regexp.MustCompile(`(?i)\bautocommit\s*=\s*(?:1|ON|TRUE)\b`)
	// Drivers and pools send these at moments that differ between runs.
	housekeeping = regexp.MustCompile(`(?i)^(?:(?:SELECT|DO) (?:(?:\?|@@[\w.]+|(?:VERSION|DATABASE|CONNECTION_ID)\(\))(?: AS \S+)?(?: ?, ?)?)+(?: LIMIT \?)?|(?:SET|SHOW|USE)\b[^;]*)?[; ]*$`)
)

// text returns s on one line, without its comments.
func (s script) text() string {
	var b strings.Builder
	for _, t := range s {
		if t.kind != blank {
			b.WriteString(t.text)
		} else if t.text != "" {
			b.WriteByte(' ')
		}
	}
	return statement.OneLine(b.String())
}

// code returns the text of s with a ? for its values, and without the words that could be taken for a table.
func (s script) code() string {
	code := make(script, len(s))
	for i, t := range s {
		switch code[i] = t; {
		case t.kind == value:
			code[i] = &token{value, "?"}
		case t.kind == quotedName:
			code[i] = &token{quotedName, `"` + t.name() + `"`}
		case t.is("IGNORE", "LOW_PRIORITY"):
			code[i] = new(token)
		case t.is("DUAL"):
			code[i] = &token{sign, "()"}
		}
	}
	return rowList.ReplaceAllString(valueList.ReplaceAllString(code.text(), "?"), "(?)")
}

// describe returns the step for s, as far as its text tells.
func (s script) describe() op.Operation {
	code, parts := s.code(), s.parts()
	if housekeeping.MatchString(code) && !slices.ContainsFunc(parts, setsFromData) {
		return op.Operation{Kind: op.Housekeeping}
	}
	described := statement.Describe(s.text(), code)
	if described.Kind == op.Begin {
		described.Name = op.Name{Verb: "BEGIN"} // as it is on PostgreSQL
	} else if len(parts) == 1 && parts[0].verb() == "REPLACE" {
		described.Kind = op.Write
	}
	return described
}

// setsFromData reports whether p is a SET that has a query, takes a lock, or runs another statement.
func setsFromData(p part) bool {
	return p.verb() == "SET" && (p.has("FROM", "GET_LOCK", "RELEASE_LOCK") || p.at(1).is("STATEMENT"))
}

var (
	writeVerbs = []string{"INSERT", "UPDATE", "DELETE", "REPLACE", "LOAD"}
	// quietVerbs start the statements that neither write nor end a transaction, unless they call a routine.
	quietVerbs   = []string{"SELECT", "WITH", "VALUES", "TABLE", "DO", "SET", "SHOW", "USE"}
	controlVerbs = []string{"BEGIN", "START", "COMMIT", "ROLLBACK", "SAVEPOINT", "RELEASE", "LOCK", "UNLOCK"}
)

// writesItself reports whether p changes rows without the help of a routine.
func (p part) writesItself() bool {
	if verb := p.verb(); verb != "WITH" && verb != "SET" {
		return slices.Contains(writeVerbs, verb)
	}
	for i, t := range p {
		if t.is("UPDATE", "DELETE") && (p.verb() == "SET" || !p.at(i-1).is("FOR")) {
			return true
		}
	}
	return false
}

// mayChangeSchema reports whether p is of no kind that is known to leave the schema alone.
func (p part) mayChangeSchema() bool {
	verb := p.verb()
	return !slices.Contains(writeVerbs, verb) && !slices.Contains(quietVerbs, verb) && !slices.Contains(controlVerbs, verb)
}

// mayTouchRows reports whether p may write to a table that it names. Creating one again, as a program does at each start, does not.
func (p part) mayTouchRows() bool {
	return p.writesItself() || p.mayChangeSchema() && p.verb() != "CREATE"
}

// holdsState reports whether p takes a lock that ends with its session.
func (p part) holdsState() bool { return p.verb() == "LOCK" || p.calls("GET_LOCK") }

// mayCommit reports whether the body of a procedure may begin or end a transaction.
func mayCommit(body string) bool {
	return part(scan(body, backslashEscapes)).has("START", "COMMIT", "ROLLBACK", "CALL", "EXECUTE", "CREATE", "ALTER", "DROP", "TRUNCATE", "RENAME", "autocommit")
}

// An effect says what a request does if no transaction is open.
type effect int

const (
	noWrite     effect = iota // it only reads, changes the schema, or leaves its transaction open
	plainWrite                // it may write, and does the same within a transaction
	atomicWrite               // it may write, and commits by itself
)

// effectOf returns that of a request. It asks for the routines of the database only if it needs them.
func effectOf(parts []part, routines func() []routine) (e effect) {
	calls := func(p part, is func(routine) bool) bool {
		return slices.ContainsFunc(routines(), func(r routine) bool {
			return is(r) && (p.calls(r.name) || p.verb() == "CALL" && strings.EqualFold(p.at(1).name(), r.name))
		})
	}
	if n := len(parts); n > 0 && parts[n-1].verb() == "COMMIT" && slices.ContainsFunc(parts, part.writesItself) {
		return atomicWrite
	}
	for _, p := range parts {
		switch verb := p.verb(); {
		case p.writesItself():
			e = max(e, plainWrite)
		case verb == "CALL" && calls(p, func(r routine) bool { return r.mayCommit }):
			e = atomicWrite
		case verb == "CALL", slices.Contains(quietVerbs, verb) && p.has("(") && calls(p, func(r routine) bool { return r.kind == "FUNCTION" }):
			e = max(e, plainWrite)
		case !slices.Contains(quietVerbs, verb), verb == "SET" && p.has("autocommit", "@@autocommit", "TRANSACTION"):
			return noWrite
		}
	}
	return e
}
