// Package plan writes the plan for a finding that has no fix.
//
// If a dry run has shown that a fix follows a scaffold or a setting, the plan lists those and
// quotes the fix. Otherwise no fixer understands the code, so the plan prescribes no edit. It
// names what the module already has for a repair, and shows an example.
package plan

import (
	"fmt"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// Add sets f.Plan.
// A panic, as in the search for relays, leaves f without a plan and is returned as an error.
func Add(m *edit.Module, f *finding.Finding) (err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("internal error in the plan for %s: %v", f.Name(), r)
		}
	}()
	p, g := &planner{module: m, f: f}, guideFor(f.Rule)
	p.stepAtFinding("If "+g.harmless+", put this comment above the line and skip the other steps.", "//deliverylint:ignore "+f.Rule+" <your reason>")
	switch {
	case len(f.Fixes) > 0:
		p.applyFix()
	case f.FixRoute != nil:
		p.followRoute()
	case f.NoFix != nil && f.NoFix.LacksStartup:
		p.step("Add the lines that scaffold printed to the program's startup. It must call outbox.Start with its pool, defer outbox.Stop, "+
			"and pass its client to the outbox's Use function, such as UseAMQP, with the route that the wrapped call names.", "")
		p.applyFix()
	default:
		p.advise()
	}
	enable, compare := f.Rule, "deliverylint -compare HEAD"
	if f.Optional || f.OnRequest {
		enable = f.Name()
		compare += " -enable " + enable
	}
	p.step("Before you commit, this command should list the finding as repaired, and report no new one.", compare+" ./...")
	f.Plan = &finding.Plan{
		Steps:   p.steps,
		Command: "go build ./... && deliverylint -sites -enable " + enable + " ./...",
		Expect:  g.test + " If the repair is not proven, this command gives the reason for each site.",
	}
	return nil
}

type planner struct {
	module *edit.Module
	f      *finding.Finding
	steps  []finding.PlanStep
}

// advise adds the steps for a repair by hand.
func (p *planner) advise() {
	p.pointToExisting()
	text := "The usual repair is to " + p.f.Advice() + "."
	switch {
	case p.needsClaim(), p.needsOutbox():
		text += " If a repository hides the transaction, give it one method that makes all of these writes."
	case p.f.Rule == rulename.CheckThenAct:
		text = "No transaction can cover an effect outside the database. Send it with an idempotency key from the message, and mark the message as handled only after that has succeeded. " +
			"If the receiver takes no such key, store the effect as a job in the transaction of the mark."
	case p.f.Rule == rulename.AssignState:
		text += " A late message then changes no row: treat that as success, and skip what follows from the change." +
			" If code that handles no message shares the write, guard a copy that only the handlers use."
	}
	p.stepAtFinding(text+" `deliverylint explain -full "+p.f.Rule+"` lists what a repair must achieve and preserve.", "")
	p.showExample()
}

func (p *planner) step(text, code string) {
	p.steps = append(p.steps, finding.PlanStep{Text: text, Code: code})
}

func (p *planner) stepAtFinding(text, code string) {
	p.steps = append(p.steps, finding.PlanStep{Pos: p.f.Pos, Text: text, Code: code})
}
