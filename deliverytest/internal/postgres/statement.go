package postgres

import (
	"regexp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/sqlscan"
	"github.com/deliverylint/deliverylint/deliverytest/internal/statement"
)

// This file says what an SQL request does, as far as its text tells.

// schemaWork matches the PostgreSQL-specific statements that count as part of a migration: COMMENT,
// DO, and queries for the catalog or the current database or schema. It is applied to a statement's
// text without values.
var schemaWork = regexp.MustCompile(`(?i)^(?:COMMENT|DO)\b|pg_catalog|^SELECT current_(?:database|schema)`)

// describe returns what the engine must know about a request to inject faults, such as its name and
// whether it writes. A dollar-quoted body counts as code, so "DO $$ BEGIN UPDATE orders ...; END
// $$" is named "DO orders".
func describe(tokens sqlscan.Tokens) op.Operation {
	sent := tokens.WithBodies()
	withoutStrings := slices.Clone(sent)
	for i, t := range sent {
		if t.Kind == sqlscan.String {
			withoutStrings[i] = sqlscan.Token{Kind: sqlscan.Space, Text: " "}
		}
	}
	o := statement.Describe(sent, withoutStrings)
	o.IsMigration = o.IsMigration || schemaWork.MatchString(o.Shape)
	return o
}

// isHousekeeping reports whether a request is empty, or is a single statement that drivers and
// pools send at moments that differ between runs, such as SELECT 1 or SET. Such a request gets no
// fault.
func isHousekeeping(code sqlscan.Tokens) bool {
	first := code.Statements()[0]
	isPing := len(first) == 2 && first[0].Is("SELECT") && first[1].Text == "1"
	isAboutSession := first.At(0).Is("SET", "RESET", "SHOW", "DEALLOCATE", "DISCARD", "LISTEN", "UNLISTEN")
	return (len(first) == 0 || isPing || isAboutSession) && code.IsOneStatement()
}

// createsSessionState reports whether a request has an effect that ends with its session: it starts
// with LISTEN, or it takes a session-level advisory lock.
func createsSessionState(code sqlscan.Tokens) bool {
	called := calledNames(code.WithBodies().WithoutBlanks())
	return code.At(0).Is("LISTEN") || slices.ContainsFunc(called, func(name string) bool {
		return strings.HasPrefix(name, "pg_advisory_lock") || strings.HasPrefix(name, "pg_try_advisory_lock")
	})
}

// changesOtherData returns the first two words, such as "DROP DATABASE", of a statement in code
// that changes more than the data and the settings of the named database. It returns "" if code has
// no such statement.
func changesOtherData(code sqlscan.Tokens, database string) string {
	for _, s := range code.WithBodies().WithoutBlanks().Statements() {
		isAboutDatabase := s.At(0).Is("CREATE", "DROP", "ALTER") && s.At(1).Is("DATABASE")
		isOwnSetting := nameOf(s.At(2)) == database && s.At(3).Is("SET", "RESET")
		if isAboutDatabase && !isOwnSetting || s.At(0).Is("ALTER") && s.At(1).Is("SYSTEM") {
			return strings.ToUpper(s[0].Text + " " + s[1].Text)
		}
	}
	return ""
}
