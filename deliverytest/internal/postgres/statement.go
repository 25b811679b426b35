package postgres

import (
	"regexp"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/step"
)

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
	otherData    = regexp.MustCompile(`(?i)(?:^|;) ?((?:CREATE|DROP|ALTER) DATABASE|ALTER SYSTEM)\b(?: "?(\w+)"? (?:RE)?SET\b)?`)
)

// parseStatement describes sql, for which [codeOf] has returned code. Its name is its verb and first table, such as "UPDATE orders".
func parseStatement(sql, code string) step.Step {
	s := step.Step{Kind: step.Query, Text: oneLine(comment.ReplaceAllString(sql, " ")), Shape: values.ReplaceAllString(code, "")}
	verb, _, _ := strings.Cut(strings.TrimLeft(code, "( "), " ")
	s.Name = strings.ToUpper(strings.TrimRight(verb, ";"))
	if m := table.FindStringSubmatch(otherFrom.ReplaceAllString(code, "")); m != nil {
		s.Name += " " + strings.ReplaceAll(m[1], `"`, "")
	}
	switch {
	case s.Name == "BEGIN", s.Name == "START":
		s.Kind = step.Begin
	case commit.MatchString(s.Text):
		s.Kind = step.Commit
	case rollback.MatchString(s.Text):
		s.Kind = step.Rollback
	case write.MatchString(s.Shape):
		s.Kind = step.Write
	}
	s.IsSchemaWork = schemaWork.MatchString(s.Shape) || history.MatchString(s.Name)
	return s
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
func codeOf(sql string) string { return oneLine(notCode.ReplaceAllString(sql, " ")) }

func oneLine(s string) string { return strings.Join(strings.Fields(s), " ") }

// A migration repeats statements, as a poll does, and nothing else tells the two apart while a program starts.
// These match what tools for migrations send, and the tables in which they keep their history. If they miss a slow
// migration, a program without a port can count as started too early, or one can run out of its Timeout.
var (
	schemaWork = regexp.MustCompile(`(?i)^(?:CREATE|ALTER|DROP|COMMENT|DO)\b|information_schema|pg_catalog|^SELECT current_(?:database|schema)`)
	history    = regexp.MustCompile(`(?i)migration|(?:db|schema)_version$`)
)
