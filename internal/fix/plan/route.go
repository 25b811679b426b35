package plan

import (
	"strings"

	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// followRoute plans the repair of a finding whose fix lacks only scaffolds and settings.
func (p *planner) followRoute() {
	route := p.f.FixRoute
	if lib := p.outboxLibrary(); lib != nil && p.needsOutbox() {
		p.step(lib.advice+" Follow the next steps only if you prefer a generated outbox.", "")
	}
	var supposed []string
	for _, need := range route.Needs {
		if need.Scaffold != "" {
			p.scaffold(need.Scaffold, need.Command)
			continue
		}
		fact := need.Fact
		p.step("Declare "+fact.What+" in .deliverylint.yml. "+fact.Hint(), fact.Section+":\n  "+fact.Entry())
		supposed = append(supposed, "`"+need.Settings+"`")
	}
	p.applyFix()
	if route.Diff == "" {
		return
	}
	text := "The fix makes this change."
	if len(supposed) > 0 {
		text = "With " + strings.Join(supposed, " and ") + ", which is only an example, the fix makes this change."
	}
	p.stepAtFinding(text, route.Diff)
}

func (p *planner) applyFix() {
	p.step("Apply the fix. The command also fixes other findings, and prints what each fix assumes; check that before you commit. "+
		"If it leaves this fix out, run it again with -plan for a repair by hand.", "deliverylint -fix -unsafe-fixes ./...")
}

// scaffold adds the step that generates a package.
func (p *planner) scaffold(kind finding.Scaffold, command string) {
	p.step("Generate the "+string(kind)+", and do what the command prints, such as applying the migration. If another plan has generated it meanwhile, print this plan again instead.", command+"\ngo mod tidy")
}
