package postgres

import (
	"database/sql"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// This file decides whether a request outside a transaction can be held before its commit.

// routines holds the names of the service's volatile functions and of its procedures, and whether each may end a transaction.
type routines map[string]bool

var (
	call     = regexp.MustCompile(`(` + identifier + `) ?\(`)
	endsTx   = regexp.MustCompile(`(?i)\b(?:COMMIT|ROLLBACK)\b`)
	onCommit = regexp.MustCompile(`(?i)\bON COMMIT\b`)
	modifies = regexp.MustCompile(`(?i)\b(?:INSERT|UPDATE|DELETE|MERGE)\b`)

	mayDefine  = regexp.MustCompile(`(?i)\b(?:FUNCTION|PROCEDURE)\b`)
	definition = regexp.MustCompile(`(?i)^CREATE (?:OR REPLACE )?(FUNCTION|PROCEDURE) (?:` + identifier + `\.)?(` + identifier + `)`)
	onlyReads  = regexp.MustCompile(`(?i)\b(?:IMMUTABLE|STABLE)\b`)
)

// readRoutines leaves out what is written in C, such as the generators of UUIDs.
func readRoutines(db *sql.DB) (routines, error) {
	rows, err := db.Query(`
		SELECT proname, CASE WHEN prokind = 'p' THEN prosrc ELSE '' END
		FROM pg_proc p JOIN pg_namespace n ON n.oid = pronamespace JOIN pg_language l ON l.oid = prolang
		WHERE provolatile = 'v' AND lanname NOT IN ('c', 'internal') AND nspname !~ '^(pg_|information_schema$)'`)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	r, bodies := routines{}, map[string]string{}
	for rows.Next() {
		var name, body string
		if err := rows.Scan(&name, &body); err != nil {
			return nil, err
		}
		r[name], bodies[name] = false, bodies[name]+" "+codeOf(body)
	}
	for hasGrown := true; hasGrown; { // a procedure may call one that commits
		hasGrown = false
		for name, body := range bodies {
			if !r[name] && r.mayCommit(body) {
				r[name], hasGrown = true, true
			}
		}
	}
	return r, rows.Err()
}

// with returns r and the routines that sql defines, as a program does that migrates its own database. It does not change r.
func (r routines) with(sql string) routines {
	if !mayDefine.MatchString(sql) {
		return r
	}
	all := routines{}
	maps.Copy(all, r)
	for _, p := range split(sql) {
		if m := definition.FindStringSubmatch(p.code); m != nil && !onlyReads.MatchString(p.code) {
			name := nameOf(m[2])
			all[name] = all[name] || strings.EqualFold(m[1], "PROCEDURE") && all.mayCommit(p.body())
		}
	}
	return all
}

// routinesAfter returns the routines that d has once it has run sql.
func (d *database) routinesAfter(sql string) routines {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.routines = d.routines.with(sql)
	return d.routines
}

// calls reports whether code calls any of r, and whether one of those may end a transaction.
func (r routines) calls(code string) (callsAny, mayCommit bool) {
	for _, m := range call.FindAllStringSubmatch(code, -1) {
		commits, isKnown := r[nameOf(m[1])]
		callsAny, mayCommit = callsAny || isKnown, mayCommit || commits
	}
	return callsAny, mayCommit
}

// mayCommit reports whether the code of a block may end a transaction.
func (r routines) mayCommit(code string) bool {
	_, commits := r.calls(code)
	return commits || endsTx.MatchString(onCommit.ReplaceAllString(code, ""))
}

// canHold reports whether sql may write, and does the same within a transaction as outside one.
func (r routines) canHold(sql string) (mayWrite bool) {
	for _, p := range split(sql) {
		callsAny, commits := r.calls(p.code)
		switch verb := p.verb(); verb {
		case "INSERT", "UPDATE", "DELETE", "MERGE", "TRUNCATE":
			mayWrite = true
		case "WITH", "SELECT", "VALUES":
			mayWrite = mayWrite || callsAny || verb == "WITH" && modifies.MatchString(p.code)
		case "CALL", "DO":
			if commits || verb == "CALL" && !callsAny || verb == "DO" && r.mayCommit(p.body()) {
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
