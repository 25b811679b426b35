package plan

import (
	"strings"

	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// routeSteps returns the steps after which -fix makes the edit, if the fix of f lacks only scaffolds and settings.
func routeSteps(f *finding.Finding) (steps []finding.PlanStep) {
	route := f.FixRoute
	if route == nil {
		return nil
	}
	apply := "Run `" + f.Command("-fix -unsafe-fixes") + "`"
	for _, need := range route.Needs {
		isWiring := need.Scaffold == finding.Outbox
		if isWiring { // no command that is printed now could name this finding alone
			apply = "Lint again, since wiring may change this finding's line and ID. Run the -fix command of its new entry"
		}
		if need.Scaffold != "" {
			steps = append(steps, finding.PlanStep{
				Text: "Generate the " + string(need.Scaffold) + ", which is far more code than a repair by hand, and do what the command prints." +
					when(isWiring, " It may also wrap the module's other publishes."),
				Code: need.Command + "\ngo mod tidy",
			})
			continue
		}
		code := need.Fact.Section + ":\n  " + need.Fact.Entry()
		for note := range strings.SplitAfterSeq(need.Fact.Hint(), ". ") {
			code += when(note != "", "\n# "+strings.TrimSpace(note))
		}
		steps = append(steps, finding.PlanStep{Text: "Declare " + need.Fact.What + " in .deliverylint.yml, but only if the entry is true of your service.", Code: code})
	}
	return append(steps, finding.PlanStep{
		Text: apply + ", and check what it assumes." + when(route.Diff != "", " It makes this change:"),
		Code: route.Diff,
	})
}

func (p *planner) applyFix() {
	p.step("Apply the fix. The command prints what it assumes; check that before you commit. "+
		"If it leaves this fix out, run it again with -plan for a repair by hand.", p.f.Command("-fix -unsafe-fixes"))
}
