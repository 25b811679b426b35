package report

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/internal/base/phrase"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// withSuggestion returns the message of f for a format that has no other place for its repair.
func withSuggestion(f *deliverylint.Finding) string {
	return finding.WithSuggestion(f.Message, f.Suggestion)
}

// These are the numbers of lines up to which the text report shows the patch of a fix, by default and with -full.
const (
	maxPreview     = 6
	maxFullPreview = 30
)

// preview returns the lines that show what the fix of f changes in existing files, or else how much,
// and name what it generates.
func (t textWriter) preview(f *deliverylint.Finding) (lines []string) {
	fix := preferredFix(f)
	if fix == nil || fix.Preview.Files == 0 {
		return nil
	}
	changed := changedLines(t.withPaths(fix))
	added := slicex.Count(changed, func(line string) bool { return strings.HasPrefix(line, "+") })
	removed := slicex.Count(changed, isChange) - added
	subject := "the fix also "
	var clauses []string
	if len(changed) <= maxPreview || t.opts.Full && len(changed) <= maxFullPreview {
		lines = t.diffLines(changed)
	} else {
		subject = "the fix "
		clauses = append(clauses, fmt.Sprintf("adds %s to your code and removes %d", phrase.Count(added, "line"), removed))
	}
	if len(fix.Creates) > 0 {
		names := strings.Join(slicex.Map(fix.Creates, t.createdName), " and ")
		clauses = append(clauses, fmt.Sprintf("generates %s (%s)", names, phrase.Count(fix.Preview.Added-added, "line")))
	}
	if fix.Preview.NeedsMigration {
		clauses = append(clauses, "adds a migration")
	}
	if clauses == nil {
		return lines
	}
	if last := len(clauses) - 1; last > 0 {
		clauses[last] = "and " + clauses[last]
	}
	sentence := subject + strings.Join(clauses, ", ")
	if lines == nil {
		sentence += "; add -diff to that command to see the patch"
	}
	return append(lines, Wrap(Printable(sentence), indent, indent, t.opts.width())...)
}

// withPaths returns the diff of a fix, with the paths of its files in place of their base names.
func (t textWriter) withPaths(fix *deliverylint.Fix) string {
	diff := "\n" + fix.Preview.Diff
	files := slicex.Map(fix.Edits, func(e deliverylint.Edit) string { return e.File })
	slices.Sort(files) // as in the diff
	files = slices.Compact(files)
	parts := strings.Split(diff, "\n--- ")[1:]
	for i, part := range parts {
		base, rest, _ := strings.Cut(part, "\n")
		if j := slices.IndexFunc(files, func(file string) bool { return filepath.Base(file) == base }); j >= 0 {
			parts[i], files = t.opts.Paths.Show(files[j])+"\n"+rest, files[j+1:]
		}
	}
	return "--- " + strings.Join(parts, "\n--- ")
}

// createdName returns the printed name of a new Go file, or of the directory of a new package.
func (t textWriter) createdName(name string) string {
	if strings.HasSuffix(name, ".go") {
		return t.opts.Paths.Show(name)
	}
	return t.opts.Paths.Show(name) + "/"
}

// diffLines indents and colors the result of changedLines. It wraps none, since wrapped code looks broken.
func (t textWriter) diffLines(changed []string) []string {
	return slicex.Map(changed, func(line string) string {
		return strings.TrimRight(indent+t.paint().change(strings.TrimRight(Printable(line), " ")), " ")
	})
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
