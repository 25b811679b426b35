package report

import (
	"fmt"
	"strings"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/fix"
)

// This file lays out a plan: the steps by hand, their cautions, and then the way to an edit.

// addPlan adds the repair of the entry's finding with its plan, and its fix or why it has none.
func (e *entry) addPlan() {
	f := e.f
	e.add("repair", repairByHand(f))
	e.lines = append(e.lines, e.planLines(f)...)
	if fix := preferredFix(f); fix != nil {
		label, flags := "fix", "-fix"
		if fix.Applicability != deliverylint.ApplicabilitySafe {
			label, flags = "unsafe fix", "-fix -unsafe-fixes"
		}
		e.add(label, fix.Message)
		e.appendCommand("(edit: " + e.command(flags, append(e.arguments([]deliverylint.Finding{*f}), neededIDs([]deliverylint.Finding{*f})...)) + ")")
		for _, a := range fix.Assumptions {
			e.lines = append(e.lines, Wrap(Printable(a), "    assumes that ", indent, e.opts.width())...)
		}
	} else if f.NoFix != nil {
		e.add("no automatic fix", f.NoFix.Reason)
		if next := nextStep(f); next != "" {
			e.add("next", next)
		}
	}
}

// nextStep returns the step that gets past the obstacle to a fix, or "" if the plan has it.
func nextStep(f *deliverylint.Finding) string {
	hasRoute := f.Plan != nil && len(f.Plan.Automatic) > 0
	if hasRoute || f.NoFix.Next == fix.FollowPlan || f.NoFix.Next == f.Advice {
		return ""
	}
	return f.NoFix.Next
}

// planLines returns the plan of f as text, if the options ask for plans.
func (t textWriter) planLines(f *deliverylint.Finding) []string {
	if !t.opts.Plans || f.Plan == nil {
		return nil
	}
	lines := t.stepLines(f, f.Plan.Steps)
	for _, caution := range f.Plan.Cautions {
		lines = append(lines, Wrap(Printable(caution), "  caution: ", indent, t.opts.width())...)
	}
	if len(f.Plan.Automatic) > 0 && len(f.Fixes) == 0 {
		lines = append(append(lines, "  or, to get an edit:"), t.stepLines(f, f.Plan.Automatic)...)
	}
	return lines
}

// stepLines returns a numbered list. Its code is not wrapped, so that it can be copied.
func (t textWriter) stepLines(f *deliverylint.Finding, steps []deliverylint.PlanStep) (lines []string) {
	const textIndent, codeIndent = "       ", "         "
	for i, step := range steps {
		text := step.Text
		if step.Pos.Filename == f.Pos.Filename { // the heading names that file
			text = fmt.Sprintf("Line %d: %s", step.Pos.Line, text)
		} else if step.Pos.IsValid() {
			text = t.line(step.Pos) + ": " + text
		}
		lines = append(lines, Wrap(Printable(text), fmt.Sprintf("%5d. ", i+1), textIndent, t.opts.width())...)
		for line := range strings.Lines(t.opts.withFlags(step.Code)) {
			lines = append(lines, codeIndent+Printable(strings.TrimRight(strings.ReplaceAll(line, "\t", "    "), " \n")))
		}
	}
	return lines
}

type jsonPlan struct {
	Steps     []jsonPlanStep `json:"steps"`
	Cautions  []string       `json:"cautions,omitempty"`
	Automatic []jsonPlanStep `json:"automatic,omitempty"`
	Command   string         `json:"command"`
	Expect    string         `json:"expect"`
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
	return &jsonPlan{slicex.Map(p.Steps, j.planStep), p.Cautions, slicex.Map(p.Automatic, j.planStep), p.Command, p.Expect}
}

func (j jsonWriter) planStep(s deliverylint.PlanStep) jsonPlanStep {
	step := jsonPlanStep{Text: s.Text, Code: s.Code}
	if s.Pos.IsValid() {
		step.jsonLine = j.line(s.Pos)
	}
	return step
}
