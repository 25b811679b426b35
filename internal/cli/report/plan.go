package report

import (
	"fmt"
	"go/token"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/fix"
)

// This file lays out a plan. It begins with the repair, and with its fix or why there is none. The test, places,
// requirements, example and check of a repair by hand follow.

// addPlan adds the plan of the entry's finding.
func (e *entry) addPlan() {
	f := e.f
	e.add("fix", repairByHand(f))
	if fix := preferredFix(f); fix != nil {
		label := "fix"
		if fix.Applicability != deliverylint.ApplicabilitySafe {
			label = "unsafe fix"
		}
		e.add(label, fix.Message)
		e.appendCommand("(run: " + e.fixCommand(fix, *f) + ")")
		for _, a := range fix.Assumptions {
			e.lines = append(e.lines, Wrap(Printable(a), "    assumes that ", indent, e.opts.width())...)
		}
	} else if f.NoFix != nil {
		e.add("no automatic fix", f.NoFix.Reason)
		if next := nextStep(f); next != "" {
			e.add("next", next)
		}
	}
	e.lines = append(e.lines, e.planLines(f, e.printed)...)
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
func (t textWriter) planLines(f *deliverylint.Finding, printed *printedAdvice) []string {
	if !t.opts.Plans || f.Plan == nil {
		return nil
	}
	var lines []string
	if len(f.Plan.Automatic) > 0 && len(f.Fixes) == 0 {
		lines = append([]string{"  to enable a fix:"}, t.stepLines(t.opts.withSettingsFile(f.Plan.Automatic, f))...)
	}
	lines = append(lines, "  to fix it by hand:")
	steps := f.Plan.Steps
	if len(steps) > 1 && !steps[0].Pos.IsValid() && steps[1].Pos.IsValid() { // the test precedes the places
		lines, steps = append(lines, t.partLines(steps[0])...), steps[1:]
	}
	lines = append(lines, "    In this code:")
	for _, step := range t.withoutRepeats(f, steps, printed) {
		lines = append(lines, t.partLines(step)...)
	}
	for _, caution := range f.Plan.Cautions {
		lines = append(lines, Wrap(Printable(caution), "  caution: ", indent, t.opts.width())...)
	}
	return lines
}

// printedAdvice records the requirements and the examples that have been printed.
type printedAdvice struct {
	// byAdvice maps each of them to its finding, and latest is the last finding that printed one.
	byAdvice map[advice]*deliverylint.Finding
	latest   *deliverylint.Finding
}

func newPrintedAdvice() *printedAdvice {
	return &printedAdvice{byAdvice: map[advice]*deliverylint.Finding{}}
}

// An advice is a part of a plan, as printed for a group or else for a place.
type advice struct {
	group string
	place token.Position
	text  string
}

// earlier returns the finding for which steps have been printed, if that has the group of f or one of
// its places, as when two handlers share a write. Otherwise it returns nil, and notes that f prints them.
func (p *printedAdvice) earlier(f *deliverylint.Finding, places, steps []deliverylint.PlanStep) *deliverylint.Finding {
	if len(steps) == 0 {
		return nil
	}
	text := fmt.Sprint(steps)
	keys := slicex.Map(places, func(s deliverylint.PlanStep) advice { return advice{place: s.Pos, text: text} })
	if f.Group.ID != "" {
		keys = slices.Insert(keys, 0, advice{group: f.Group.ID, text: text})
	}
	for _, key := range keys {
		if first := p.byAdvice[key]; first != nil {
			return first
		}
	}
	for _, key := range keys {
		p.byAdvice[key] = f
	}
	p.latest = f
	return nil
}

// withoutRepeats returns the steps of the plan of f, from its places on. Requirements and an example that a related
// finding has shown are replaced by a reference, so that its places and its check remain.
func (t textWriter) withoutRepeats(f *deliverylint.Finding, steps []deliverylint.PlanStep, printed *printedAdvice) []deliverylint.PlanStep {
	first, last := slices.IndexFunc(steps, func(s deliverylint.PlanStep) bool { return !s.Pos.IsValid() }), len(steps)-1
	if printed == nil || first < 0 || first == last {
		return steps
	}
	places, requirements, example, check := steps[:first], steps[first:first+1], steps[first+1:last], steps[last:]
	latest := printed.latest
	refer := func(subject string, to *deliverylint.Finding) []deliverylint.PlanStep {
		if to == latest && f.Group.ID != "" && to.Group.ID == f.Group.ID {
			return []deliverylint.PlanStep{{Text: subject + " as above."}}
		}
		return []deliverylint.PlanStep{{Text: subject + " as for " + t.line(to.Pos) + " above."}} // other plans may lie between
	}
	var withExample *deliverylint.Finding
	if slices.ContainsFunc(example, func(s deliverylint.PlanStep) bool { return s.Code != "" }) {
		withExample = printed.earlier(f, places, example)
	}
	withRequirements := printed.earlier(f, places, requirements)
	if withRequirements != nil && withRequirements == withExample {
		return slices.Concat(places, refer("The requirements and the example are", withExample), check)
	}
	if withRequirements != nil {
		requirements = refer("The requirements are", withRequirements)
	}
	if withExample != nil {
		example = refer("The example is", withExample)
	}
	return slices.Concat(places, requirements, example, check)
}

// withSettingsFile returns the steps with the path of the settings that apply to f, if that is known.
func (o Options) withSettingsFile(steps []deliverylint.PlanStep, f *deliverylint.Finding) []deliverylint.PlanStep {
	if f.FixHint == nil {
		return steps
	}
	return slicex.Map(steps, func(step deliverylint.PlanStep) deliverylint.PlanStep {
		step.Text = strings.Replace(step.Text, ".deliverylint.yml", o.Paths.Show(f.FixHint.SettingsFile), 1)
		return step
	})
}

// partLines returns a step of the repair by hand. That is a place, or a heading with a list or code.
func (t textWriter) partLines(step deliverylint.PlanStep) []string {
	const outer, inner, continued = "    ", "      ", "        "
	if step.Pos.IsValid() {
		return Wrap(Printable(t.line(step.Pos)+": "+step.Text), inner, continued, t.opts.width())
	}
	heading, list, _ := strings.Cut(step.Text, "\n")
	lines := Wrap(Printable(heading), outer, outer, t.opts.width())
	for item := range strings.Lines(list) {
		lines = append(lines, Wrap(Printable(strings.TrimSpace(item)), inner, continued, t.opts.width())...)
	}
	return append(lines, t.codeLines(step.Code, inner)...)
}

// stepLines returns a numbered list.
func (t textWriter) stepLines(steps []deliverylint.PlanStep) (lines []string) {
	const textIndent, codeIndent = "       ", "         "
	for i, step := range steps {
		lines = append(lines, Wrap(Printable(step.Text), fmt.Sprintf("%5d. ", i+1), textIndent, t.opts.width())...)
		lines = append(lines, t.codeLines(step.Code, codeIndent)...)
	}
	return lines
}

// codeLines indents code. It is not wrapped, so that it can be copied.
func (t textWriter) codeLines(code, indent string) (lines []string) {
	for line := range strings.Lines(code) {
		line = indent + strings.ReplaceAll(line, "\t", "    ")
		lines = append(lines, Printable(strings.TrimRight(line, " \n")))
	}
	return lines
}

// A jsonPlan describes how to fix a finding by hand.
type jsonPlan struct {
	// The test to write, the places to change, the requirements, an example and the final check.
	Steps []jsonPlanStep `json:"steps"`
	// What to be careful about.
	Cautions []string `json:"cautions,omitempty"`
	// The steps that would lead to an automatic fix.
	Automatic []jsonPlanStep `json:"automatic,omitempty"`
	// The command that checks the fix. Run it in the directory of the finding's module.
	Command string `json:"command"`
	// What the command prints if the fix is right.
	Expect string `json:"expect"`
}

// A jsonPlanStep is one step of a plan.
type jsonPlanStep struct {
	jsonLine
	// What to do.
	Text string `json:"text"`
	// An example or a command.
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
