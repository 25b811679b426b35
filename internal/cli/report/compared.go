package report

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/internal/base/phrase"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
)

// This file says what a passing comparison rests on, and what it leaves to the user:
//
//	no new findings since 1a2b3c4: the change touches 1 protection, and it remains (an inbox on payments)
//	not checked: applyEvent (store.go:40) and 2 more changed functions; list them with -unknown

// coverageOfPass returns the coverage of r if that is a comparison which passes, or else nil.
// A failure needs no limits stated.
func coverageOfPass(r *deliverylint.Report) *deliverylint.Coverage {
	if r.Comparison == nil || len(r.Findings)+len(r.Errors)+len(r.Unrepaired) > 0 {
		return nil
	}
	return r.Comparison.Coverage
}

// whatWasCompared returns the words that follow "no new findings", with their punctuation, or "".
func whatWasCompared(r *deliverylint.Report) string {
	c := coverageOfPass(r)
	if c == nil {
		return ""
	}
	names := map[deliverylint.ProtectionState][]string{}
	for _, p := range c.Protections {
		names[p.State] = append(names[p.State], Printable(p.Name))
	}
	var clauses []string
	if remaining, doubted := names[deliverylint.ProtectionRemains], names[deliverylint.ProtectionNotProven]; len(remaining)+len(doubted) > 0 {
		clauses = append(clauses, describeTouched(remaining, doubted))
	}
	if added := names[deliverylint.ProtectionAdded]; len(added) > 0 {
		clauses = append(clauses, "adds "+phrase.Count(len(added), "protection")+inParentheses(added))
	}
	switch {
	case len(clauses) > 0:
		return ": the change " + strings.Join(clauses, "; it ")
	case len(remarks(r)) > 0: // the report has said more of that code
		return ""
	}
	return ", but nothing was compared in the code that changed: it has no protection that deliverylint knows"
}

// describeTouched returns a predicate such as "touches 2 protections, and both remain (a, b)".
func describeTouched(remaining, doubted []string) string {
	verb := func(names []string, singular, plural string) string {
		if len(names) == 1 {
			return singular + inParentheses(names)
		}
		return plural + inParentheses(names)
	}
	remain, areDoubted := verb(remaining, "remains", "remain"), verb(doubted, "is gone or in doubt", "are gone or in doubt")
	n := len(remaining) + len(doubted)
	touches, all := "touches "+phrase.Count(n, "protection"), [...]string{1: "it", 2: "both", 3: "all"}[min(n, 3)]
	switch {
	case len(doubted) == 0:
		return fmt.Sprintf("%s, and %s %s", touches, all, remain)
	case len(remaining) == 0:
		return fmt.Sprintf("%s, and %s %s", touches, all, areDoubted)
	}
	return fmt.Sprintf("%s, of which %d %s and %d %s", touches, len(doubted), areDoubted, len(remaining), remain)
}

func inParentheses(names []string) string { return " (" + phrase.Abbreviate(names) + ")" }

// limitsOfPass returns a sentence for each thing that a passing comparison has not checked.
// hint follows the one about functions.
func limitsOfPass(r *deliverylint.Report, opts Options, hint string) (lines []string) {
	c := coverageOfPass(r)
	if c == nil {
		return nil
	}
	if n := len(c.NotChecked); n > 0 {
		first := c.NotChecked[0]
		text := fmt.Sprintf("%s (%s)", first.Function, textWriter{opts}.line(first.Pos))
		if n > 1 {
			text += " and " + phrase.Count(n-1, "more changed function")
		} else {
			text += ", a changed function"
		}
		lines = append(lines, Printable(text)+hint)
	}
	if opts.Unknown { // WriteGaps has printed them in full
		return lines
	}
	for _, g := range c.Gaps[:min(len(c.Gaps), maxBriefGaps)] {
		lines = append(lines, Printable(describeGap(g, opts)))
	}
	return lines
}

// WriteLimitsOfPass prints what a passing comparison has not checked of the edited code.
// It reports whether that includes advice to use -unknown.
func WriteLimitsOfPass(w io.Writer, r *deliverylint.Report, opts Options) (advisesUnknown bool) {
	c, hint := coverageOfPass(r), ""
	switch {
	case c == nil, opts.Unknown, len(c.NotChecked) == 0:
	case len(c.NotChecked) == 1:
		hint = "; see why with -unknown"
	default:
		hint = "; list them with -unknown"
	}
	for _, line := range limitsOfPass(r, opts, hint) {
		fmt.Fprintln(w, opts.Fit("not checked: "+line, "  "))
	}
	return hint != ""
}

// DoubtsProtection reports whether r passes although a protection is gone or in doubt.
func DoubtsProtection(r *deliverylint.Report) bool {
	c := coverageOfPass(r)
	return c != nil && slices.ContainsFunc(c.Protections, func(p deliverylint.Protection) bool { return p.State == deliverylint.ProtectionNotProven })
}

// OldGaps returns the gaps that a comparison repeats, although the base has them too.
func OldGaps(r *deliverylint.Report) []deliverylint.Gap {
	if c := coverageOfPass(r); c != nil {
		return c.Gaps
	}
	return nil
}

// withUncheckedSites returns the sites of r. Those of the changed functions are not suppressed, even if the base has them.
func withUncheckedSites(r *deliverylint.Report) []deliverylint.Site {
	if r.Comparison == nil || r.Comparison.Coverage == nil {
		return r.Sites
	}
	sites := slices.Clone(r.Sites)
	for _, f := range r.Comparison.Coverage.NotChecked {
		for i, s := range sites {
			isSame := func(u deliverylint.Site) bool { return u.Pos == s.Pos && u.Rule == s.Rule && u.Kind == s.Kind }
			sites[i].Suppressed = s.Suppressed && !slices.ContainsFunc(f.Sites, isSame)
		}
	}
	return sites
}

type jsonCoverage struct {
	Protections []jsonProtection `json:"protections"`
	NotChecked  []jsonUnchecked  `json:"notChecked"`
	Gaps        []jsonGap        `json:"gaps"`
}

type jsonProtection struct {
	Name  string                       `json:"name"`
	State deliverylint.ProtectionState `json:"state"`
}

type jsonUnchecked struct {
	Function string `json:"function"`
	jsonLine
	Sites []jsonSite `json:"sites"`
}

func (j jsonWriter) coverage(c *deliverylint.Coverage) *jsonCoverage {
	if c == nil {
		return nil
	}
	return &jsonCoverage{
		Protections: slicex.Map(c.Protections, func(p deliverylint.Protection) jsonProtection { return jsonProtection(p) }),
		NotChecked: slicex.Map(c.NotChecked, func(f deliverylint.UncheckedFunction) jsonUnchecked {
			return jsonUnchecked{f.Function, j.line(f.Pos), slicex.Map(f.Sites, j.site)}
		}),
		Gaps: slicex.Map(c.Gaps, j.gap),
	}
}
