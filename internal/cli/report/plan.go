package report

import (
	"fmt"
	"strings"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/internal/fix"
)

// maxReasonsInLine is the number of reasons against a fix above which they are printed as a list.
const maxReasonsInLine = 3

// notesAbovePlan is like FixNotes, for a reader who has already asked for the plan.
func notesAbovePlan(f *deliverylint.Finding) []string {
	var lines []string
	for _, line := range FixNotes(f) {
		switch reasons, isNoFix := strings.CutPrefix(line, "no fix: "); {
		case isNoFix && strings.Count(reasons, "; ") >= maxReasonsInLine:
			lines = append(lines, "no fix:")
			for reason := range strings.SplitSeq(reasons, "; ") {
				lines = append(lines, "  - "+reason)
			}
		case line != "next: "+fix.FollowPlan:
			lines = append(lines, strings.Replace(line, fix.FollowPlan, "follow the plan below", 1))
		}
	}
	return lines
}

// planLines returns the repair plan of f as text, if the options ask for plans.
func (t textWriter) planLines(f *deliverylint.Finding) []string {
	if !t.opts.Plans || f.Plan == nil || len(f.Fixes) > 0 {
		return nil
	}
	lines := []string{"plan:"}
	add := func(n int, text, code string) {
		lines = append(lines, fmt.Sprintf("%3d. %s", n, text))
		for line := range strings.Lines(code) {
			lines = append(lines, strings.TrimRight("         "+strings.ReplaceAll(line, "\t", "    "), " \n"))
		}
	}
	for i, step := range f.Plan.Steps {
		text := step.Text
		if step.Pos.IsValid() {
			text = t.line(step.Pos) + ": " + text
		}
		add(i+1, text, step.Code)
	}
	return lines
}

type jsonPlan struct {
	Steps   []jsonPlanStep `json:"steps"`
	Command string         `json:"command"`
	Expect  string         `json:"expect"`
}

type jsonPlanStep struct {
	jsonLine
	Text string `json:"text"`
	Code string `json:"code,omitempty"`
}

func (j jsonWriter) plan(p *deliverylint.Plan) *jsonPlan {
	if p == nil {
		return nil
	}
	out := &jsonPlan{Steps: []jsonPlanStep{}, Command: p.Command, Expect: p.Expect}
	for _, s := range p.Steps {
		step := jsonPlanStep{Text: s.Text, Code: s.Code}
		if s.Pos.IsValid() {
			step.jsonLine = j.line(s.Pos)
		}
		out.Steps = append(out.Steps, step)
	}
	return out
}
