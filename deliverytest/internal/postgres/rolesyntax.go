package postgres

import (
	"slices"

	"github.com/lib/pq"

	"github.com/deliverylint/deliverylint/deliverytest/internal/sqlscan"
)

// This file finds the statements about roles in SQL, including the statements in a DO block and in
// the strings that a block may execute.

// ownRole lists the keywords that stand for the role of the session.
var ownRole = []string{"CURRENT_USER", "CURRENT_ROLE", "SESSION_USER"}

// startsRoleStatement reports whether code starts with the given keyword, followed by ROLE or by
// its synonym USER or GROUP. A statement about a USER MAPPING is not about a role.
func startsRoleStatement(code sqlscan.Tokens, keyword string) bool {
	isMapping := code.At(1).Is("USER") && code.At(2).Is("MAPPING") && code.At(3).Is("IF", "FOR")
	return code.At(0).Is(keyword) && code.At(1).Is("ROLE", "USER", "GROUP") && !isMapping
}

// createsRole reports whether code has a CREATE ROLE statement anywhere.
func createsRole(code sqlscan.Tokens) bool {
	for i := range code {
		if startsRoleStatement(code[i:], "CREATE") {
			return true
		}
	}
	return false
}

// nameList returns the names in the comma-separated list that starts at the index from, and the
// index after the list. names is nil if no name is at that index.
func nameList(code sqlscan.Tokens, from int) (names sqlscan.Tokens, end int) {
	end = from
	for i := from; code.At(i).Name() != ""; i += 2 {
		names = append(names, code[i])
		end = i + 1
		if !code.At(end).Is(",") {
			break
		}
	}
	return names, end
}

// membership returns the two lists of roles if code starts with "GRANT roles TO members" or "REVOKE
// roles FROM members". members is nil for any other code, such as a GRANT of privileges on a table.
func membership(code sqlscan.Tokens) (roles, members sqlscan.Tokens) {
	from := 1
	if code.At(2).Is("OPTION") && code.At(3).Is("FOR") { // REVOKE ADMIN OPTION FOR
		from = 4
	}
	roles, end := nameList(code, from)
	if roles == nil || !code.At(end).Is("TO", "FROM") {
		return nil, nil
	}
	members, _ = nameList(code, end+1)
	return roles, members
}

// mayRunStrings reports whether the code of a block has a statement that can run a string as SQL.
// Only then are the statements about roles in the block's strings rewritten.
func mayRunStrings(code sqlscan.Tokens) bool { return code.Has("EXECUTE", "PERFORM", "CALL", "DO") }

// stringEdge is the text of the Sign token that [withCodeOfStrings] puts at both ends of a string's
// code.
const stringEdge = "'"

// withCodeOfStrings returns code with each string that may be run as SQL replaced by the code in
// that string, between two [stringEdge] tokens. A block can also have a string run by passing it to
// a function, as in x := run_sql('DROP ROLE app').
func withCodeOfStrings(code sqlscan.Tokens) sqlscan.Tokens {
	if mayCallFunction := code.Has("("); !mayCallFunction && !mayRunStrings(code) {
		return code
	}
	edge := sqlscan.Token{Kind: sqlscan.Sign, Text: stringEdge}
	var all sqlscan.Tokens
	for _, t := range code {
		if t.Kind != sqlscan.String {
			all = append(all, t)
			continue
		}
		all = append(all, edge)
		all = append(all, withCodeOfStrings(codeOf(t.Value()))...)
		all = append(all, edge)
	}
	return all
}

// changesComputedRole reports whether the code of an executed string starts with a DROP ROLE, or
// with an ALTER ROLE whose role is known only at run time, as in format('ALTER ROLE %I LOGIN', r)
// or 'ALTER ROLE ' || r. An ALTER ROLE with IN DATABASE changes only a setting of one database, and
// does not count.
func changesComputedRole(code sqlscan.Tokens) bool {
	switch {
	case startsRoleStatement(code, "DROP"):
		return true
	case !startsRoleStatement(code, "ALTER"):
		return false
	case code.At(2).Is("%") && code.At(3).Is("I", "s"):
		return !code.At(4).Is("IN") || !code.At(5).Is("DATABASE")
	}
	return code.At(2).Is(stringEdge)
}

// limitRoleStatements returns the text of tokens with two changes. Each ALTER ROLE ... SET or RESET
// applies only to the database d, and each DROP ROLE inside a block becomes the empty statement
// NULL. If stringsAreCode is true, the content of each string gets the same changes.
func (d *database) limitRoleStatements(tokens sqlscan.Tokens, stringsAreCode bool) string {
	edited := slices.Clone(tokens)
	var code sqlscan.Tokens
	var at []int // at[i] is the index of code[i] in tokens, which also has blanks
	for i, t := range tokens {
		if !t.IsBlank() {
			code = append(code, t)
			at = append(at, i)
		}
	}
	for i, t := range code {
		switch rest := code[i:]; {
		case t.Kind == sqlscan.String && stringsAreCode:
			inner := sqlscan.Postgres(t.Value())
			if limited := d.limitRoleStatements(inner, mayRunStrings(inner)); limited != t.Value() {
				edited[at[i]].Text = pq.QuoteLiteral(limited)
			}
		case startsRoleStatement(rest, "ALTER"):
			role := i + 2
			if code.At(role).Is("%") && code.At(role+1).Is("I") { // a placeholder of the function format
				role++
			}
			if code.At(role).Name() != "" && code.At(role+1).Is("SET", "RESET") {
				edited[at[role]].Text += " IN DATABASE " + d.name
			}
		case startsRoleStatement(rest, "DROP") && code.At(i-1).Is(";", "BEGIN", "THEN", "ELSE", "LOOP"):
			from := i + 2
			if code.At(from).Is("IF") && code.At(from+1).Is("EXISTS") {
				from += 2
			}
			if roles, end := nameList(code, from); roles != nil {
				clear(edited[at[i] : at[end-1]+1])
				edited[at[i]].Text = "NULL"
			}
		}
	}
	return edited.String()
}
