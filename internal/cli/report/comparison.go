package report

import (
	"fmt"
	"go/token"
	"io"
	"strings"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/internal/base/phrase"
	"github.com/deliverylint/deliverylint/internal/base/relpath"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
)

// This file writes what a comparison has covered, and its summary.

const notCompared = "not compared"

// ComparisonSummary returns the result of a comparison as one sentence. r.Comparison must not be nil.
func ComparisonSummary(r *deliverylint.Report, paths relpath.Paths) string {
	return describeNewFindings(r) + countLeftOut(r, paths)
}

// baseOf names the revision that r is compared with.
func baseOf(r *deliverylint.Report) string {
	const shortHash = 7
	if hash := r.Comparison.Base; hash != "" {
		return hash[:min(len(hash), shortHash)]
	}
	return "the empty repository"
}

func describeNewFindings(r *deliverylint.Report) string {
	base, omitted := baseOf(r), r.Comparison.NotCompared
	var text string
	switch n := len(r.Findings); {
	case n == 1:
		text = "1 new finding since " + base
	case n > 1:
		text = fmt.Sprintf("%d new findings since %s", n, base)
	case r.Packages > 0, len(r.Errors) > 0:
		text = "no new findings since " + base
	case len(omitted) > 0:
		text = "nothing analyzed of the changes since " + base
	default:
		text = "nothing analyzed: no module changed since " + base
	}
	if n := len(r.Unrepaired); n > 0 {
		text = phrase.Count(n, "named finding") + " not repaired; " + text
	}
	if len(r.Errors) > 0 { // it must not begin like a pass
		text = "incomplete: " + text
	}
	if details := oldFindings(r); len(details) > 0 {
		text += " (" + strings.Join(details, ", ") + ")"
	}
	return text
}

// countLeftOut returns the clauses about what does not fail a comparison. Each starts with a semicolon.
func countLeftOut(r *deliverylint.Report, paths relpath.Paths) (text string) {
	add := func(n int, one, many string) {
		if n == 1 {
			text += "; 1 " + one
		} else if n > 1 {
			text += fmt.Sprintf("; %d %s", n, many)
		}
	}
	files := slicex.Group(r.Comparison.NotCompared, func(o deliverylint.Omission) string { return o.File })
	add(len(files), "file not compared", "files not compared")
	add(len(r.Notes), "note", "notes")
	places := CountOpenPlaces(r) // the unknown sites of the earlier revision are suppressed
	add(places.NotChecked(), "new place not checked", "new places not checked")
	text += Withheld(r, paths)
	add(len(MergeErrors(r.Errors)), "problem that kept code from being checked", "problems that kept code from being checked")
	return text
}

// oldFindings counts the findings that are not new, by what became of them.
func oldFindings(r *deliverylint.Report) (counts []string) {
	if r.Unchanged > 0 {
		counts = append(counts, fmt.Sprintf("%d existing", r.Unchanged))
	}
	if r.Baselined > 0 {
		counts = append(counts, fmt.Sprintf("%d in the baseline", r.Baselined))
	}
	status := func(g deliverylint.GoneFinding) string { return StatusText(g.Status) }
	for _, gone := range slicex.Group(r.Gone, status) {
		counts = append(counts, fmt.Sprintf("%d %s", len(gone), status(gone[0])))
	}
	return counts
}

// omissions returns a remark for each piece of code that was not compared.
func omissions(r *deliverylint.Report) []remark {
	if r.Comparison == nil {
		return nil
	}
	return slicex.Map(r.Comparison.NotCompared, func(o deliverylint.Omission) remark {
		return remark{pos: token.Position{Filename: o.File, Line: o.Line}, label: notCompared, message: o.Reason}
	})
}

// NotComparedName names an omission in the formats that know of nothing but findings.
const NotComparedName = "deliverylint/not-compared"

// sentence returns m as the message of such a format.
func (m remark) sentence() string { return m.label + ": " + m.message }

// WriteOmissions names the code that was not compared, with one line for each reason.
func WriteOmissions(w io.Writer, r *deliverylint.Report, opts Options) {
	for _, group := range slicex.Group(omissions(r), func(m remark) string { return m.message }) {
		places := slicex.Map(group, func(m remark) string { return textWriter{opts}.line(m.pos) })
		fmt.Fprintf(w, "%s: %s (%s)\n", notCompared, strings.Join(places, ", "), Printable(group[0].message))
	}
}

// A jsonComparison says what `-compare` has compared.
type jsonComparison struct {
	// The full hash of the base commit. It is empty if the repository has no earlier commit.
	Base string `json:"base"`
	// The changed files that were compared.
	Compared []string `json:"compared"`
	// The changed files that are never linted, such as tests.
	Skipped []jsonOmission `json:"skipped"`
	// The code that could not be compared.
	NotCompared []jsonOmission `json:"notCompared"`
	// What is left to review, if the change edits code that writes, publishes or handles messages.
	Coverage *jsonCoverage `json:"coverage,omitempty"`
}

// A jsonOmission is code that a comparison has left out.
type jsonOmission struct {
	File string `json:"file"`
	Line int    `json:"line,omitempty"`
	// Why the code was left out.
	Reason string `json:"reason"`
}

func (j jsonWriter) comparison(c *deliverylint.Comparison) *jsonComparison {
	if c == nil {
		return nil
	}
	omission := func(o deliverylint.Omission) jsonOmission {
		return jsonOmission{j.opts.Paths.Show(o.File), o.Line, o.Reason}
	}
	return &jsonComparison{
		Base: c.Base, Compared: slicex.Map(c.Compared, j.opts.Paths.Show),
		Skipped: slicex.Map(c.Skipped, omission), NotCompared: slicex.Map(c.NotCompared, omission),
		Coverage: j.coverage(c.Coverage),
	}
}
