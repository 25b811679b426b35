package postgres

import (
	"regexp"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/statement"
)

var (
	comment = regexp.MustCompile(`--[^\n]*|(?s:/\*.*?\*/)`)
	notCode = regexp.MustCompile(`'(?:[^']|'')*'|` + comment.String())
	// Drivers and pools send these at moments that differ between runs.
	housekeeping = regexp.MustCompile(`(?i)^(?:SELECT 1|(?:SET|RESET|SHOW|DEALLOCATE|DISCARD|LISTEN|UNLISTEN)\b[^;]*)?[; ]*$`)
	otherData    = regexp.MustCompile(`(?i)(?:^|;) ?((?:CREATE|DROP|ALTER) DATABASE|ALTER SYSTEM)\b(?: "?(\w+)"? (?:RE)?SET\b)?`)
	// schemaWork matches what migrations send only to PostgreSQL.
	schemaWork = regexp.MustCompile(`(?i)^(?:COMMENT|DO)\b|pg_catalog|^SELECT current_(?:database|schema)`)
)

// parseStatement describes sql, for which [codeOf] has returned code.
func parseStatement(sql, code string) op.Operation {
	o := statement.Describe(statement.OneLine(comment.ReplaceAllString(sql, " ")), code)
	o.IsMigration = o.IsMigration || schemaWork.MatchString(o.Shape)
	return o
}

// changesOtherData returns the verb of a statement in code that reaches beyond the data and the settings of a database, or "".
func changesOtherData(code, database string) string {
	for _, m := range otherData.FindAllStringSubmatch(code, -1) {
		if m[2] != database {
			return strings.ToUpper(m[1])
		}
	}
	return ""
}

// codeOf returns sql without its comments and strings.
func codeOf(sql string) string { return statement.OneLine(notCode.ReplaceAllString(sql, " ")) }
