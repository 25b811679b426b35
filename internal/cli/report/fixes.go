package report

import (
	"fmt"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/internal/base/phrase"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// withSuggestion returns the message of f for a format that has no other place for its repair.
func withSuggestion(f *deliverylint.Finding) string {
	return finding.WithSuggestion(f.Message, f.Suggestion)
}

// maxPreview is the number of changed lines up to which the text report shows a fix.
const maxPreview = 14

// preview returns the lines that show the fix of f if it is small, and otherwise its size.
func (t textWriter) preview(f *deliverylint.Finding) []string {
	fix := preferredFix(f)
	if fix == nil || fix.Preview.Files == 0 {
		return nil
	}
	p := fix.Preview
	if p.Added+p.Removed > maxPreview || len(fix.Creates) > 0 {
		size := fmt.Sprintf("the edit adds %s and removes %d in %s", phrase.Count(p.Added, "line"), p.Removed, phrase.Count(p.Files, "file"))
		if p.NeedsMigration {
			size += ", and adds a migration"
		}
		return Wrap(size, indent, indent, t.opts.width())
	}
	var lines []string
	for _, line := range changedLines(p.Diff) {
		continued := " "
		if isChange(line) {
			continued = line[:1]
		}
		for _, part := range Wrap(strings.TrimRight(Printable(line), " "), "", continued+"   … ", t.opts.width()-len(indent)) {
			lines = append(lines, indent+t.paint().change(part))
		}
	}
	if p.NeedsMigration {
		lines = append(lines, indent+"the edit also adds a migration")
	}
	return lines
}

func isChange(line string) bool { return strings.HasPrefix(line, "+") || strings.HasPrefix(line, "-") }

// changedLines condenses a unified diff. Each hunk becomes its place, and its lines from the first
// change to the last, without the indentation that they share.
func changedLines(diff string) (lines []string) {
	for file := range strings.SplitSeq("\n"+diff, "\n--- ") {
		name, _, _ := strings.Cut(file, "\n")
		for _, hunk := range strings.Split(file, "\n@@ -")[1:] {
			body, start := strings.Split(hunk, "\n")[1:], 0
			first := slices.IndexFunc(body, isChange)
			if _, err := fmt.Sscanf(hunk, "%d", &start); err != nil || first < 0 {
				continue
			}
			for body = body[first:]; !isChange(body[len(body)-1]); {
				body = body[:len(body)-1]
			}
			shared := len(hunk)
			for _, line := range body {
				if code := strings.TrimLeft(line[1:], "\t"); code != "" {
					shared = min(shared, len(line[1:])-len(code))
				}
			}
			lines = append(lines, fmt.Sprintf("at %s:%d", name, start+first))
			for _, line := range body {
				lines = append(lines, line[:1]+" "+line[min(1+shared, len(line)):])
			}
		}
	}
	return lines
}

// FixNotes returns printable lines that describe the fixes of a finding with their
// assumptions, or why it has no fix and what to do next.
func FixNotes(f *deliverylint.Finding) []string {
	var lines []string
	add := func(label, text string) { lines = append(lines, label+Printable(text)) }
	for _, fix := range f.FixesOf(deliverylint.ApplicabilitySafe) {
		add("fix: ", fix.Message)
	}
	for _, fix := range f.FixesOf(deliverylint.ApplicabilityUnsafe) {
		add("unsafe fix: ", fix.Message)
		for _, a := range fix.Assumptions {
			add("  assumes that ", a)
		}
	}
	if f.NoFix != nil {
		add("no automatic fix: ", f.NoFix.Reason)
		add("next: ", f.NoFix.Next)
	}
	return lines
}
