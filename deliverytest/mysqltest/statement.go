package mysqltest

import (
	"regexp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/sqlscan"
	"github.com/deliverylint/deliverylint/deliverytest/internal/statement"
)

// This file says what an SQL request does, as far as its text tells.

var (
	// valueList matches a list of two or more question marks, such as "?, ?", whose length differs
	// with the size of a batch. It also matches "?.?", which is what remains of a decimal number.
	valueList = regexp.MustCompile(`\?(?: ?[,.] ?-?\?)+`)
	// rowList matches a list of two or more rows of values, such as "(?), (?)", whose length
	// differs with the size of a batch.
	rowList = regexp.MustCompile(`\(\?\)(?: ?, ?\(\?\))+`)
	// housekeeping matches the text, with question marks for values, of a request that drivers and
	// pools send at moments that differ between runs, such as SELECT 1, SELECT VERSION() or SET
	// NAMES. Such a request gets no fault.
	housekeeping = regexp.MustCompile(`(?i)^(?:(?:SELECT|DO) (?:(?:\?|@@[\w.]+|(?:VERSION|DATABASE|CONNECTION_ID)\(\))(?: AS \S+)?(?: ?, ?)?)+(?: LIMIT \?)?|(?:SET|SHOW|USE)\b[^;]*)?[; ]*$`)
)

// code returns a normalized copy of the tokens of s, from which the request gets its name, such as
// "UPDATE orders", and its text without values. Each value becomes a question mark, and quoted
// names get standard double quotes. IGNORE, LOW_PRIORITY and DUAL are removed or replaced, because
// they could be mistaken for the name of a table.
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
// one element. Batches of different sizes then count as the same statement.
func withoutLists(code string) string {
	return rowList.ReplaceAllString(valueList.ReplaceAllString(code, "?"), "(?)")
}

// isHousekeeping reports whether code, a result of [script.code], is a request that drivers and
// pools send by themselves, such as SELECT 1; see [housekeeping]. The content of quoted names does
// not matter.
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

// describe returns what the engine must know about the request s to inject faults, such as its name
// and whether it writes, as far as the request's text tells. The session adds the fields that
// depend on its state.
func (s script) describe() op.Operation {
	code, parts := s.code(), s.parts()
	if isHousekeeping(code) && !slices.ContainsFunc(parts, setsFromData) {
		return op.Operation{Kind: op.Housekeeping}
	}
	described := statement.Describe(sqlscan.Tokens(s), code)
	described.Shape = withoutLists(described.Shape)
	if described.Kind == op.Begin {
		// Name START TRANSACTION as BEGIN too, so that the name is the same as with PostgreSQL.
		described.Name = op.Name{Verb: "BEGIN"}
	} else if len(parts) == 1 && parts[0].verb() == "REPLACE" {
		described.Kind = op.Write
	}
	return described
}

// setsFromData reports whether p is a SET statement that has a subquery, takes or releases a named
// lock, or runs another statement, as MariaDB's SET STATEMENT does. Unlike a SET that only changes
// a setting, such a statement may get a fault.
func setsFromData(p part) bool {
	return p.verb() == "SET" && (p.has("FROM", "GET_LOCK", "RELEASE_LOCK") || p.at(1).Is("STATEMENT"))
}

var (
	// writeVerbs lists the first words of the statements that change rows.
	writeVerbs = []string{"INSERT", "UPDATE", "DELETE", "REPLACE", "LOAD"}
	// readVerbs lists the first words of the statements that normally neither write nor end a
	// transaction. Such a statement can still write if it calls a stored function, or if it has a
	// form such as WITH ... UPDATE or SET STATEMENT ... FOR DELETE; see [part.writesItself].
	readVerbs = []string{"SELECT", "WITH", "VALUES", "TABLE", "DO", "SET", "SHOW", "USE"}
	// controlVerbs lists the first words of the statements that control transactions and table
	// locks.
	controlVerbs = []string{"BEGIN", "START", "COMMIT", "ROLLBACK", "SAVEPOINT", "RELEASE", "LOCK", "UNLOCK"}
)

// writesItself reports whether the statement p changes rows directly, rather than through a routine
// that it calls.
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

// locksRows reports whether the statement p locks rows until its transaction ends: it writes, calls
// a procedure, or reads with FOR UPDATE, FOR SHARE or LOCK IN SHARE MODE.
func (p part) locksRows() bool {
	for i, t := range p {
		if t.Is("FOR") && p.at(i+1).Is("UPDATE", "SHARE") || t.Is("LOCK") && p.at(i+1).Is("IN") {
			return true
		}
	}
	return p.writesItself() || p.verb() == "CALL"
}

// mayWaitForRows reports whether the statement p may wait for a row that another transaction has
// locked, and so may be the victim of a deadlock.
func (p part) mayWaitForRows() bool {
	for i, t := range p {
		if t.Is("NOWAIT") || t.Is("SKIP") && p.at(i+1).Is("LOCKED") {
			return p.writesItself()
		}
	}
	return p.locksRows()
}

// mayChangeSchema reports whether the statement p may change the schema. That holds for each
// statement that is not known to be a read, a write or transaction control.
func (p part) mayChangeSchema() bool {
	verb := p.verb()
	return !slices.Contains(writeVerbs, verb) && !slices.Contains(readVerbs, verb) && !slices.Contains(controlVerbs, verb)
}

// mayTouchRows reports whether the statement p may change the rows of a table that it names. A
// CREATE statement does not count, because programs repeat CREATE TABLE IF NOT EXISTS at each
// start.
func (p part) mayTouchRows() bool {
	return p.writesItself() || p.mayChangeSchema() && p.verb() != "CREATE"
}

// holdsState reports whether the statement p takes a lock that outlasts transactions and ends with
// the session, by LOCK TABLES or GET_LOCK.
func (p part) holdsState() bool { return p.verb() == "LOCK" || p.calls("GET_LOCK") }

// mayCommit reports whether the body of a stored procedure may begin or end a transaction:
// explicitly, by a schema change, or through another procedure or a prepared statement.
func mayCommit(body string) bool {
	return sqlscan.MySQL(body, sqlscan.BackslashEscapes).Has("START", "COMMIT", "ROLLBACK", "CALL", "EXECUTE",
		"CREATE", "ALTER", "DROP", "TRUNCATE", "RENAME", "autocommit")
}

// An effect says whether and how a request writes if it is sent while no transaction is open.
type effect int

const (
	// noWrite means that a request commits no change to rows: it only reads, changes the schema, or
	// leaves a transaction open.
	noWrite effect = iota
	// plainWrite means that a request may write, and would behave the same inside a transaction.
	// The proxy can therefore wrap the request in a transaction, and pause before the commit.
	plainWrite
	// atomicWrite means that a request may both write and commit explicitly, as in "INSERT ...;
	// COMMIT" or a call of a procedure that commits. The proxy cannot pause between the write and
	// the commit.
	atomicWrite
)

// effectOf returns whether and how the request whose statements are parts writes outside a
// transaction. It calls routines, which returns the database's stored routines and may be slow,
// only if a statement may call a routine.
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
