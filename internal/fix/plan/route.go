package plan

import (
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/phrase"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

const (
	applyFix    = "Apply the fix, and check the assumptions that it prints:"
	startOutbox = "Add the lines that scaffold printed to the program's startup. It must call outbox.Start with its pool, defer outbox.Stop, " +
		"and pass its client and the route of the wrapped call to the outbox's Use function for that client."
)

// routeSteps returns the steps after which -fix makes the edit, if f has a fix or lacks only scaffolds and settings for one.
func routeSteps(f *finding.Finding) []finding.PlanStep {
	apply := finding.PlanStep{Text: applyFix, Command: new(f.Command("-fix", "-unsafe-fixes"))}
	switch {
	case len(f.FixesOf(finding.Safe)) > 0:
		return []finding.PlanStep{{Text: "Apply the fix:", Command: new(f.Command("-fix"))}}
	case len(f.Fixes) > 0:
		return []finding.PlanStep{apply}
	}
	hint := Hint(f)
	if hint == nil {
		return nil
	}
	if hint.MovesFinding { // no command that is printed now could name it alone
		apply = finding.PlanStep{Text: "Lint again, and run the -fix command of this finding's new entry."}
	}
	return append(hint.Steps, apply)
}

// Hint returns the steps that give f a fix, or nil if no dry run has found any.
func Hint(f *finding.Finding) *finding.FixHint {
	switch {
	case f.NoFix != nil && f.NoFix.LacksStartup:
		return &finding.FixHint{Steps: []finding.PlanStep{{Text: startOutbox}}}
	case f.FixRoute == nil:
		return nil
	}
	var hint finding.FixHint
	for _, need := range f.FixRoute.Needs {
		step := finding.PlanStep{Command: need.Command}
		switch need.Scaffold {
		case finding.Outbox:
			step.Text = "Generate a larger outbox that wraps the module's publishers, and follow the steps that this prints:"
			hint.MovesFinding = true
		case finding.Inbox:
			step.Text = "Generate an inbox package, and follow the steps that this prints:"
		default:
			step = settingStep(need)
		}
		hint.Steps = append(hint.Steps, step)
	}
	return &hint
}

// settingStep shows the setting that the code suggests, or else a form to fill in.
func settingStep(need finding.Prerequisite) finding.PlanStep {
	fact := need.Fact
	if need.Likely {
		return finding.PlanStep{Text: "If " + fact.Condition + ", add this to .deliverylint.yml. " + phrase.UpperFirst(fact.Cost) + ".", Code: need.Settings}
	}
	candidates := when(len(fact.Candidates) > 0, " Candidates: "+strings.Join(fact.Candidates, ", ")+".")
	return finding.PlanStep{
		Text: "Declare " + fact.What + " in .deliverylint.yml." + candidates + " " + fact.Caveat,
		Code: fact.Section + ": {" + fact.Entry() + "}",
	}
}

// when returns text if a condition holds, and otherwise "".
func when(holds bool, text string) string {
	if holds {
		return text
	}
	return ""
}
