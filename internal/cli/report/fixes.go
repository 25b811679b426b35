package report

import "github.com/deliverylint/deliverylint"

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
		add("no fix: ", f.NoFix.Reason)
		add("next: ", f.NoFix.Next)
	}
	return lines
}
