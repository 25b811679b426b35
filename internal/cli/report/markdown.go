package report

import (
	"bufio"
	"fmt"
	"go/token"
	"io"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint"
)

// markdownWriter writes a short summary for a pull request. All text from the user's code
// stands in code spans.
type markdownWriter struct{ opts Options }

// maxItems bounds the list of the summary.
const maxItems = 30

func (m markdownWriter) Write(w io.Writer, r *deliverylint.Report) error {
	var items []remark
	for _, f := range r.Findings {
		items = append(items, remark{pos: f.Pos, label: string(f.Tier), message: withSuggestion(&f), rule: f.Name()})
	}
	for _, p := range r.Errors {
		items = append(items, remark{pos: token.Position{Filename: p.File, Line: p.Line}, label: "not analyzed", message: p.Message})
	}
	items = slices.Concat(items, omissions(r), remarks(r))
	summary := "Result: " + plural(len(r.Findings), "finding")
	if old := oldFindings(r); len(old) > 0 {
		summary += " (not listed: " + strings.Join(old, ", ") + ")"
	}
	if r.Comparison != nil {
		summary = "Result: " + ComparisonSummary(r)
		for _, g := range r.Gaps {
			items = append(items, remark{pos: g.Pos, label: "not read", message: g.Message})
		}
	}

	buf := bufio.NewWriter(w)
	fmt.Fprintf(buf, "## deliverylint\n\n%s.\n\n", summary)
	text := textWriter{Options{Paths: m.opts.Repo}}
	for _, item := range items[:min(len(items), maxItems)] {
		place := text.line(item.pos)
		fmt.Fprintf(buf, "- **%s** %s: %s\n", item.label, CodeSpan(strings.TrimSpace(place+" "+item.rule)), CodeSpan(item.message))
	}
	if more := len(items) - maxItems; more > 0 {
		fmt.Fprintf(buf, "- and %d more\n", more)
	}
	for _, warning := range r.Warnings {
		fmt.Fprintf(buf, "- **incomplete**: %s\n", CodeSpan(warning))
	}
	fmt.Fprintln(buf)
	return buf.Flush()
}

// CodeSpan returns a Markdown code span that text cannot end.
func CodeSpan(text string) string {
	ticks := strings.Repeat("`", LongestTicks(text)+1)
	return ticks + " " + Printable(text) + " " + ticks
}

// LongestTicks returns the length of the longest run of backticks in text.
func LongestTicks(text string) int {
	longest := 0
	for run := range strings.FieldsFuncSeq(text, func(r rune) bool { return r != '`' }) {
		longest = max(longest, len(run))
	}
	return longest
}
