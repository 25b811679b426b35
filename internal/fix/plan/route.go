package plan

import (
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/phrase"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

const applyFix = "Apply the fix, and check the assumptions that it prints:"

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
	return append(hint.Steps, apply)
}

// Hint returns the steps that give f a fix, or nil if no dry run has found any.
func Hint(f *finding.Finding) *finding.FixHint {
	if f.FixRoute == nil {
		return nil
	}
	var hint finding.FixHint
	for _, need := range f.FixRoute.Needs {
		switch {
		case need.Fact != nil:
			hint.Steps = append(hint.Steps, settingStep(need))
		case need.Change != "":
			hint.Steps = append(hint.Steps, finding.PlanStep{Text: phrase.UpperFirst(string(need.Change)) + "."})
		default:
			hint.Steps = append(hint.Steps, finding.PlanStep{Text: "Generate an inbox package, and follow the steps that this prints:", Command: need.Command})
		}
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
