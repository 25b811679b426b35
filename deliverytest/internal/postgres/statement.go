package postgres

import (
	"regexp"
	"strings"
)

// A Statement is what a client has the server execute before it waits for the answer.
type Statement struct {
	// Text is its SQL on one line, and Name its verb and first table, such as "UPDATE orders".
	Text, Name string
	// Shape is its SQL without any values, which some drivers put into the text.
	Shape   string
	Session PID
	// CommitsItself reports whether it may write, and is in no transaction.
	CommitsItself bool
	// IsBesideTx reports whether it is in no transaction, while another client of its proxy is in one.
	IsBesideTx bool
}

var (
	comment = regexp.MustCompile(`--[^\n]*|(?s:/\*.*?\*/)`)
	notCode = regexp.MustCompile(`'(?:[^']|'')*'|` + comment.String())
	table   = regexp.MustCompile(`(?i)\b(?:FROM|INTO|UPDATE|COPY|TABLE)\s+(?:ONLY\s+)?([\pL_"][\pL\d_".]*)`)
	// otherFrom matches the uses of FROM that no table follows.
	otherFrom = regexp.MustCompile(`(?i)\b(?:EXTRACT ?\( ?\w+|DISTINCT) FROM\b`)
	// Drivers and pools send these at moments that differ between runs.
	housekeeping = regexp.MustCompile(`(?i)^(?:SELECT 1|(?:SET|RESET|SHOW|DEALLOCATE|DISCARD|LISTEN|UNLISTEN)\b[^;]*)?[; ]*$`)
	rollback     = regexp.MustCompile(`(?i)^(?:ROLLBACK|ABORT)\b[^;]*[; ]*$`)
	commit       = regexp.MustCompile(`(?i)^(?:COMMIT|END)\b`)
	write        = regexp.MustCompile(`(?i)^(?:INSERT|UPDATE|DELETE|MERGE|WITH)\b[^;]*[; ]*$`)
	values       = regexp.MustCompile(`\$?\b\d[\d.]*(?: ?, ?\$?\d[\d.]*)*`)
	otherData    = regexp.MustCompile(`(?i)(?:^|;) ?((?:CREATE|DROP|ALTER) DATABASE|ALTER SYSTEM)\b`)
)

// parseStatement describes sql, for which [codeOf] has returned code.
func parseStatement(sql, code string) Statement {
	s := Statement{Text: oneLine(comment.ReplaceAllString(sql, " ")), Shape: values.ReplaceAllString(code, "")}
	verb, _, _ := strings.Cut(strings.TrimLeft(code, "( "), " ")
	s.Name = strings.ToUpper(strings.TrimRight(verb, ";"))
	if m := table.FindStringSubmatch(otherFrom.ReplaceAllString(code, "")); m != nil {
		s.Name += " " + strings.ReplaceAll(m[1], `"`, "")
	}
	return s
}

// codeOf returns sql without its comments and strings.
func codeOf(sql string) string { return oneLine(notCode.ReplaceAllString(sql, " ")) }

func oneLine(s string) string { return strings.Join(strings.Fields(s), " ") }

// IsRollback reports whether s only rolls back. Making that fail would show nothing.
func (s Statement) IsRollback() bool { return rollback.MatchString(s.Text) }

// IsBegin reports whether s starts a transaction.
func (s Statement) IsBegin() bool { return s.Name == "BEGIN" || s.Name == "START" }

// IsCommit reports whether s commits a transaction.
func (s Statement) IsCommit() bool { return commit.MatchString(s.Text) }

// IsWrite reports whether s may change rows.
func (s Statement) IsWrite() bool { return write.MatchString(s.Shape) }

// A migration repeats statements, as a poll does, and nothing else tells the two apart while a program starts.
// These match what tools for migrations send, and the tables in which they keep their history. If they miss a slow
// migration, a program without a port can count as started too early, or one can run out of its Timeout.
var (
	schemaWork = regexp.MustCompile(`(?i)^(?:CREATE|ALTER|DROP|COMMENT|DO)\b|information_schema|pg_catalog|^SELECT current_(?:database|schema)`)
	history    = regexp.MustCompile(`(?i)migration|(?:db|schema)_version$`)
)

// IsSchemaWork reports whether s may be a part of a migration.
func (s Statement) IsSchemaWork() bool {
	return schemaWork.MatchString(s.Shape) || history.MatchString(s.Name)
}
