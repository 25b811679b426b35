package postgres

import (
	"database/sql"
	"maps"
	"slices"

	"github.com/deliverylint/deliverylint/deliverytest/internal/sqlscan"
)

// This file decides whether a request that is sent outside a transaction can be paused before its
// commit. To pause a request, the proxy wraps it in a transaction, which works only if the request
// does not end a transaction itself.

// routines has a key for the name of each of the service's procedures and volatile functions, which
// are the routines that may write. The value is true if the routine may commit or roll back.
type routines map[string]bool

// readRoutines returns the routines that the database has. It leaves out the functions that are
// written in C, such as UUID generators, which are volatile but write nothing.
func readRoutines(db *sql.DB) (routines, error) {
	rows, err := db.Query(`
		SELECT proname, CASE WHEN prokind = 'p' THEN prosrc ELSE '' END
		FROM pg_proc p JOIN pg_namespace n ON n.oid = pronamespace JOIN pg_language l ON l.oid = prolang
		WHERE provolatile = 'v' AND lanname NOT IN ('c', 'internal') AND nspname !~ '^(pg_|information_schema$)'`)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	r, bodies := routines{}, map[string]sqlscan.Tokens{}
	for rows.Next() {
		var name, body string
		if err := rows.Scan(&name, &body); err != nil {
			return nil, err
		}
		r[name] = false
		bodies[name] = append(bodies[name], codeOf(body)...)
	}
	for hasGrown := true; hasGrown; { // repeat, since a procedure may call another procedure that commits
		hasGrown = false
		for name, body := range bodies {
			if !r[name] && r.mayCommit(body) {
				r[name] = true
				hasGrown = true
			}
		}
	}
	return r, rows.Err()
}

// with returns r plus the functions and procedures that the SQL in code creates, for example when a
// program migrates its own database. It does not change r.
func (r routines) with(code sqlscan.Tokens) routines {
	if !code.Has("FUNCTION", "PROCEDURE") {
		return r
	}
	all := routines{}
	maps.Copy(all, r)
	for _, s := range code.Statements() {
		if name, isProcedure := definedRoutine(s); name != "" && !s.Has("IMMUTABLE", "STABLE") {
			all[name] = all[name] || isProcedure && all.mayCommit(bodyOf(s))
		}
	}
	return all
}

// definedRoutine returns the name, without any schema, of the routine that a CREATE FUNCTION or
// CREATE PROCEDURE statement defines. The name is "" for any other statement.
func definedRoutine(code sqlscan.Tokens) (name string, isProcedure bool) {
	kindAt := 1
	if code.At(1).Is("OR") { // OR REPLACE
		kindAt = 3
	}
	if !code.At(0).Is("CREATE") || !code.At(kindAt).Is("FUNCTION", "PROCEDURE") {
		return "", false
	}
	nameAt := kindAt + 1
	if code.At(nameAt + 1).Is(".") {
		nameAt += 2
	}
	return nameOf(code.At(nameAt)), code[kindAt].Is("PROCEDURE")
}

// routinesAfter records the routines that a request defines, and returns all routines that d then
// has.
func (d *database) routinesAfter(code sqlscan.Tokens) routines {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.routines = d.routines.with(code)
	return d.routines
}

// calls reports whether code calls any of the routines in r, and whether any called routine may end
// a transaction.
func (r routines) calls(code sqlscan.Tokens) (callsAny, mayCommit bool) {
	for _, name := range calledNames(code) {
		commits, isKnown := r[name]
		callsAny = callsAny || isKnown
		mayCommit = mayCommit || commits
	}
	return callsAny, mayCommit
}

// mayCommit reports whether the code of a DO block or a procedure may end a transaction, by itself
// or through a procedure in r.
func (r routines) mayCommit(code sqlscan.Tokens) bool {
	for i, t := range code {
		if t.Is("ROLLBACK") || t.Is("COMMIT") && !code.At(i-1).Is("ON") { // ON COMMIT is an option of a temporary table
			return true
		}
	}
	_, commits := r.calls(code)
	return commits
}

// canHold reports whether the request with the given code may write, and behaves the same inside a
// transaction as outside. Only such a request can be wrapped in a transaction and paused before its
// commit.
func (r routines) canHold(code sqlscan.Tokens) (mayWrite bool) {
	for _, s := range code.Statements() {
		callsAny, commits := r.calls(s)
		switch verb := verbOf(s); verb {
		case "INSERT", "UPDATE", "DELETE", "MERGE", "TRUNCATE":
			mayWrite = true
		case "WITH", "SELECT", "VALUES":
			mayWrite = mayWrite || callsAny || verb == "WITH" && s.Has("INSERT", "UPDATE", "DELETE", "MERGE")
		case "CALL", "DO":
			if commits || verb == "CALL" && !callsAny || verb == "DO" && r.mayCommit(bodyOf(s)) {
				return false
			}
			mayWrite = true
		default:
			if !slices.Contains([]string{"", "SET", "RESET", "SHOW", "LOCK", "NOTIFY"}, verb) {
				return false
			}
		}
	}
	return mayWrite
}
