package report

import (
	"fmt"
	"go/token"
	"io"
	"slices"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/internal/base/phrase"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
)

// This file says what a passing comparison leaves to the user:
//
//	review: the change edits delivery code in Place (orders.go:22); its keys, conditions and order are only partly compared
//	review: a version guard on orders is no longer found (store.go:31 in 1a2b3c4)
//	not checked: applyEvent (store.go:40) and 2 more changed functions; list them with -unknown

// maxMissing bounds the missing protections that get a line.
const maxMissing = 3

// coverageOfPass returns the coverage of r if that is a comparison which passes, or else nil.
// A failure needs no limits stated.
func coverageOfPass(r *deliverylint.Report) *deliverylint.Coverage {
	if r.Comparison == nil || len(r.Findings)+len(r.Errors)+len(r.Unrepaired) > 0 {
		return nil
	}
	return r.Comparison.Coverage
}

// CountReviews returns the clause that ends the summary of a pass which has edited delivery code, or "".
// Whoever reads only that line must not take it for the result of a harmless change.
func CountReviews(r *deliverylint.Report) string {
	if c := coverageOfPass(r); c != nil && len(c.Edited) > 0 {
		return "; " + phrase.Count(len(c.Edited), "function") + " to review"
	}
	return ""
}

// reviewsOfPass returns a sentence for each thing that a passing comparison asks the user to review.
func reviewsOfPass(r *deliverylint.Report, opts Options) (lines []string) {
	c := coverageOfPass(r)
	if c == nil {
		return nil
	}
	inBase := func(pos token.Position) string { return textWriter{opts}.line(pos) + " in " + baseOf(r) }
	if n := len(c.Edited); n > 0 {
		first := c.Edited[0]
		verb, place := "edits delivery code in", textWriter{opts}.line(first.Pos)
		if first.InBase {
			verb, place = "edits or deletes delivery code in", inBase(first.Pos)
		}
		text := fmt.Sprintf("the change %s %s (%s)", verb, first.Function, place)
		if n > 1 {
			text += " and " + phrase.Count(n-1, "more function")
		}
		lines = append(lines, text+"; its keys, conditions and order are only partly compared")
	}
	for _, p := range c.Missing[:min(len(c.Missing), maxMissing)] {
		lines = append(lines, fmt.Sprintf("%s (%s)", p.Message, inBase(p.Pos)))
	}
	if more := len(c.Missing) - maxMissing; more > 0 {
		lines = append(lines, "the JSON report lists "+phrase.Count(more, "more missing protection"))
	}
	return slicex.Map(lines, Printable)
}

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
		}
		lines = append(lines, Printable(text)+hint)
	}
	return lines
}

// WriteLimitsOfPass prints what a passing comparison asks to review, and has not checked, of the edited code.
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
	for _, line := range reviewsOfPass(r, opts) {
		fmt.Fprintln(w, opts.Fit("review: "+line, "  "))
	}
	for _, line := range limitsOfPass(r, opts, hint) {
		fmt.Fprintln(w, opts.Fit("not checked: "+line, "  "))
	}
	return hint != ""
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

// A jsonCoverage lists what a comparison leaves to a reviewer.
type jsonCoverage struct {
	// The edited functions that write, publish or handle messages. The most important function comes first.
	Edited []jsonEdited `json:"edited"`
	// The protections in the edited functions, such as an inbox or a version check.
	Protections []jsonProtection `json:"protections"`
	// The protections that are no longer found.
	Missing []jsonMissing `json:"missing"`
	// The edited functions that were not fully checked.
	NotChecked []jsonUnchecked `json:"notChecked"`
	// The unchecked handlers, publishers and stores that the base commit has too.
	Gaps []jsonGap `json:"gaps"`
}

// A jsonEdited is an edited function.
type jsonEdited struct {
	// The name of the function.
	Function string `json:"function"`
	jsonLine
	// True if the position is in the base commit.
	InBase bool `json:"inBase,omitempty"`
}

// A jsonMissing is a protection that is no longer found. Its position is in the base commit.
type jsonMissing struct {
	// The name of the protection.
	Name string `json:"name"`
	// A sentence that says where the protection is no longer found.
	Message string `json:"message"`
	jsonLine
}

// A jsonProtection is code that keeps a message from being lost, applied twice or applied out of order.
type jsonProtection struct {
	// A description such as `an inbox on payments`. The wording may change.
	Name string `json:"name"`
	// `remains` if the protection is still found, which does not prove that it still works.
	// `added` if only the new code has the protection. `not-proven` if the protection is gone or has a new flaw.
	State deliverylint.ProtectionState `json:"state"`
}

// A jsonUnchecked is an edited function that was not fully checked.
type jsonUnchecked struct {
	// The name of the function.
	Function string `json:"function"`
	jsonLine
	// The function's sites with the verdict `unknown`.
	Sites []jsonSite `json:"sites"`
}

func (j jsonWriter) coverage(c *deliverylint.Coverage) *jsonCoverage {
	if c == nil {
		return nil
	}
	return &jsonCoverage{
		Edited: slicex.Map(c.Edited, func(f deliverylint.EditedFunction) jsonEdited {
			return jsonEdited{f.Function, j.line(f.Pos), f.InBase}
		}),
		Missing: slicex.Map(c.Missing, func(p deliverylint.MissingProtection) jsonMissing {
			return jsonMissing{p.Name, p.Message, j.line(p.Pos)}
		}),
		Protections: slicex.Map(c.Protections, func(p deliverylint.Protection) jsonProtection { return jsonProtection(p) }),
		NotChecked: slicex.Map(c.NotChecked, func(f deliverylint.UncheckedFunction) jsonUnchecked {
			return jsonUnchecked{f.Function, j.line(f.Pos), slicex.Map(f.Sites, j.site)}
		}),
		Gaps: slicex.Map(c.Gaps, j.gap),
	}
}
