package mysqltest

import (
	"regexp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/sqlscan"
	"github.com/deliverylint/deliverylint/deliverytest/internal/statement"
)

// This file says what a request does.

var (
	// valueList matches what differs with the size of a batch.
	valueList = regexp.MustCompile(`\?(?: ?[,.] ?-?\?)+`)
	rowList   = regexp.MustCompile(`\(\?\)(?: ?, ?\(\?\))+`)
	// Drivers and pools send these at moments that differ between runs.
	housekeeping = regexp.MustCompile(`(?i)^(?:(?:SELECT|DO) (?:(?:\?|@@[\w.]+|(?:VERSION|DATABASE|CONNECTION_ID)\(\))(?: AS \S+)?(?: ?, ?)?)+(?: LIMIT \?)?|(?:SET|SHOW|USE)\b[^;]*)?[; ]*$`)
)

// code returns the tokens from which an operation gets its name and its shape. Each value has
// become a question mark, names have standard double quotes, and the words that could be taken for
// a table are gone.
func (s script) code() sqlscan.Tokens {
	code := slices.Clone(sqlscan.Tokens(s))
	for i, t := range s {
		switch {
		case t.Kind == sqlscan.String, t.Kind == sqlscan.Number:
			code[i] = sqlscan.Token{Kind: sqlscan.Placeholder, Text: "?"}
		case t.Kind == sqlscan.QuotedName:
			code[i].Text = `"` + strings.ReplaceAll(t.Name(), `"`, `""`) + `"`
		case t.Is("IGNORE", "LOW_PRIORITY"):
			code[i] = sqlscan.Token{}
		case t.Is("DUAL"):
			code[i] = sqlscan.Token{Kind: sqlscan.Sign, Text: "()"}
		}
	}
	return code
}

// withoutLists returns code with each list of question marks, and each list of rows, shortened to
// one element. Batches of different sizes then have the same shape.
func withoutLists(code string) string {
	return rowList.ReplaceAllString(valueList.ReplaceAllString(code, "?"), "(?)")
}

// isHousekeeping reports whether the result of [script.code] matches the pattern [housekeeping],
// whatever its quoted names contain.
func isHousekeeping(code sqlscan.Tokens) bool {
	code = slices.Clone(code)
	for i, t := range code {
		if t.Kind == sqlscan.QuotedName {
			code[i].Text = `"name"`
		}
	}
	return housekeeping.MatchString(withoutLists(code.OneLine()))
}

// enablesAutocommit reports whether p has "autocommit = 1", which commits an open transaction.
func (p part) enablesAutocommit() bool {
	for i, t := range p {
		value := p.at(i + 2)
		if t.Is("autocommit", "@@autocommit") && p.at(i+1).Is("=") && (value.Text == "1" || value.Is("ON", "TRUE")) {
			return true
		}
	}
	return false
}

// describe returns the step for s, as far as its text tells.
func (s script) describe() op.Operation {
	code, parts := s.code(), s.parts()
	if isHousekeeping(code) && !slices.ContainsFunc(parts, setsFromData) {
		return op.Operation{Kind: op.Housekeeping}
	}
	described := statement.Describe(sqlscan.Tokens(s), code)
	described.Shape = withoutLists(described.Shape)
	if described.Kind == op.Begin {
		described.Name = op.Name{Verb: "BEGIN"} // as it is on PostgreSQL
	} else if len(parts) == 1 && parts[0].verb() == "REPLACE" {
		described.Kind = op.Write
	}
	return described
}

// setsFromData reports whether p is a SET that has a query, takes a lock, or runs another statement.
func setsFromData(p part) bool {
	return p.verb() == "SET" && (p.has("FROM", "GET_LOCK", "RELEASE_LOCK") || p.at(1).Is("STATEMENT"))
}

var (
	writeVerbs = []string{"INSERT", "UPDATE", "DELETE", "REPLACE", "LOAD"}
	// quietVerbs start the statements that neither write nor end a transaction, unless they call a routine.
	readVerbs    = []string{"SELECT", "WITH", "VALUES", "TABLE", "DO", "SET", "SHOW", "USE"}
	controlVerbs = []string{"BEGIN", "START", "COMMIT", "ROLLBACK", "SAVEPOINT", "RELEASE", "LOCK", "UNLOCK"}
)

// writesItself reports whether p changes rows without the help of a routine.
func (p part) writesItself() bool {
	if verb := p.verb(); verb != "WITH" && verb != "SET" {
		return slices.Contains(writeVerbs, verb)
	}
	for i, t := range p {
		if t.Is("UPDATE", "DELETE") && (p.verb() == "SET" || !p.at(i-1).Is("FOR")) {
			return true
		}
	}
	return false
}

// mayChangeSchema reports whether p is of no kind that is known to leave the schema alone.
func (p part) mayChangeSchema() bool {
	verb := p.verb()
	return !slices.Contains(writeVerbs, verb) && !slices.Contains(readVerbs, verb) && !slices.Contains(controlVerbs, verb)
}

// mayTouchRows reports whether p may write to a table that it names. Creating one again, as a program does at each start, does not.
func (p part) mayTouchRows() bool {
	return p.writesItself() || p.mayChangeSchema() && p.verb() != "CREATE"
}

// holdsState reports whether p takes a lock that ends with its session.
func (p part) holdsState() bool { return p.verb() == "LOCK" || p.calls("GET_LOCK") }

// mayCommit reports whether the body of a procedure may begin or end a transaction.
func mayCommit(body string) bool {
	return sqlscan.MySQL(body, sqlscan.BackslashEscapes).Has("START", "COMMIT", "ROLLBACK", "CALL", "EXECUTE",
		"CREATE", "ALTER", "DROP", "TRUNCATE", "RENAME", "autocommit")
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
			return is(r) && (p.calls(r.name) || p.verb() == "CALL" && strings.EqualFold(p.at(1).Name(), r.name))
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
		case verb == "CALL", slices.Contains(readVerbs, verb) && p.has("(") && calls(p, func(r routine) bool { return r.kind == "FUNCTION" }):
			e = max(e, plainWrite)
		case !slices.Contains(readVerbs, verb), verb == "SET" && p.has("autocommit", "@@autocommit", "TRANSACTION"):
			return noWrite
		}
	}
	return e
}
