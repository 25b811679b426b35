// Package statement describes SQL as a step, in the same way for each dialect.
package statement

import (
	"regexp"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/words"
)

var (
	table = regexp.MustCompile(`(?i)\b(?:FROM|INTO|UPDATE|COPY|TABLE)\s+(?:ONLY\s+)?([\pL_"][\pL\d_".]*)`)
	// otherFrom matches the uses of FROM that no table follows.
	otherFrom = regexp.MustCompile(`(?i)\b(?:EXTRACT ?\( ?\w+|DISTINCT) FROM\b`)
	rollback  = regexp.MustCompile(`(?i)^(?:ROLLBACK|ABORT)\b[^;]*[; ]*$`)
	commit    = regexp.MustCompile(`(?i)^(?:COMMIT|END)\b`)
	write     = regexp.MustCompile(`(?i)^(?:INSERT|UPDATE|DELETE|MERGE|WITH)\b[^;]*[; ]*$`)
	values    = regexp.MustCompile(`\$?\b\d[\d.]*(?: ?, ?\$?\d[\d.]*)*`)
)

// A migration repeats statements, as a poll does, and nothing else tells the two apart while a program starts.
// schemaWork matches what tools for migrations send; see also [words.MigrationHistory]. If it misses a slow
// migration, a program without a port can count as started too early, or one can run out of its Timeout.
var schemaWork = regexp.MustCompile(`(?i)^(?:CREATE|ALTER|DROP)\b|information_schema`)

// Describe returns the step for a request. Its name is its verb and first table, such as "UPDATE orders".
//
// text is the request on one line, without its comments. code also lacks its strings, and quotes names as the standard does.
// A dialect adds the schema work that only it has.
func Describe(text, code string) op.Operation {
	o := op.Operation{Kind: op.Query, Text: text, Shape: values.ReplaceAllString(code, "")}
	verb, _, _ := strings.Cut(strings.TrimLeft(code, "( "), " ")
	o.Name.Verb = strings.ToUpper(strings.TrimRight(verb, ";"))
	if m := table.FindStringSubmatch(otherFrom.ReplaceAllString(code, "")); m != nil {
		o.Name.Target = strings.ReplaceAll(m[1], `"`, "")
	}
	switch {
	case o.Name.Verb == "BEGIN", o.Name.Verb == "START":
		o.Kind = op.Begin
	case commit.MatchString(o.Text):
		o.Kind = op.Commit
	case rollback.MatchString(o.Text):
		o.Kind = op.Rollback
	case write.MatchString(o.Shape):
		o.Kind = op.Write
	}
	o.IsMigration = schemaWork.MatchString(o.Shape) || words.MigrationHistory.MatchString(o.Name.Target)
	return o
}

// OneLine returns s with single spaces between its words.
func OneLine(s string) string { return strings.Join(strings.Fields(s), " ") }
