package plan

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/result/docgen"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// withGeneralExample returns the steps of an example. If none of them shows code, it adds the corrected code
// of the rule's page, whose source is doc.
func withGeneralExample(steps []finding.PlanStep, f *finding.Finding, doc string) []finding.PlanStep {
	if slices.ContainsFunc(steps, func(s finding.PlanStep) bool { return s.Code != "" }) {
		return steps
	}
	page, err := docgen.Parse(doc)
	if err != nil { // a finding about a comment has no page
		return steps
	}
	advice, code := page.Correction(f.Category)
	if code == "" {
		return steps
	}
	return append(slices.Clip(steps), finding.PlanStep{Text: advice}, finding.PlanStep{Text: "Adapt this general example to your libraries:", Code: code})
}
