package plan

import "strings"

// offerRoute adds the alternative for a finding whose fix lacks only scaffolds and settings.
func (p *planner) offerRoute() {
	route := p.f.FixRoute
	if route == nil {
		return
	}
	lead := "In place of the steps above, -fix may make an edit. For that, "
	var supposed []string
	for _, need := range route.Needs {
		if need.Scaffold != "" {
			p.step(lead+"generate the "+string(need.Scaffold)+", which is far more code, and do what the command prints.", need.Command+"\ngo mod tidy")
		} else {
			p.step(lead+"declare "+need.Fact.What+" in .deliverylint.yml. "+need.Fact.Hint(), need.Fact.Section+":\n  "+need.Fact.Entry())
			supposed = append(supposed, "`"+need.Settings+"`")
		}
		lead = "Also "
	}
	example := when(len(supposed) > 0, " with "+strings.Join(supposed, " and ")+", which is only an example")
	p.step("Then run `"+p.f.Command("-fix -unsafe-fixes")+"`, and check what it assumes."+when(route.Diff != "", " It makes this change"+example+":"), route.Diff)
}

func (p *planner) applyFix() {
	p.step("Apply the fix. The command also fixes other findings, and prints what each fix assumes; check that before you commit. "+
		"If it leaves this fix out, run it again with -plan for a repair by hand.", p.f.Command("-fix -unsafe-fixes"))
}
