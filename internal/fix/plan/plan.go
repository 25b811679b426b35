// Package plan writes the steps that repair a finding by hand, and finds by dry runs what a fix still needs.
//
// A plan speaks only of the calls on the finding's own trace, of the service's outbox or inbox, and of
// edits that type-check. Other operations of the flow may decide which repair is proposed, but are not
// named: too little is known of them, such as whether a request only reads.
// The finding may itself be wrong, so a plan quotes a call without asserting what it does.
// What only the user knows, such as the order of two states, is a blank in angle brackets.
// A step that could do harm in some code states its precondition, since the analysis has not checked it.
//
// No plan retries without a limit, takes a field of a stored row for the ID of a message, changes a
// statement that other code runs too, or sends a message after the commit of the change that it
// describes. Warnings that hold for every repair of a rule are in [Checklist], and not in its plans.
package plan

import (
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/crash"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// Add sets the steps of f.Plan. pkg is the package of f, or nil if it cannot be read.
// A panic leaves f without a plan and is returned as an error.
func Add(pkg *edit.Package, f *finding.Finding) (err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("the plan for %s failed: %w", f.Name(), crash.New(r))
		}
	}()
	p := &planner{pkg: pkg, f: f}
	var automatic []finding.PlanStep
	switch {
	case len(f.Fixes) > 0:
		p.applyFix()
	case f.NoFix != nil && f.NoFix.LacksStartup:
		p.step("Add the lines that scaffold printed to the program's startup. "+
			"It must call outbox.Start with its pool, defer outbox.Stop, "+
			"and pass its client and the route of the wrapped call to the outbox's Use function for that client.", "")
		p.applyFix()
	case f.NoFix != nil && f.NoFix.AfterGuard != "":
		p.guardThenEdit()
	default:
		p.repairByHand()
		automatic = routeSteps(f)
	}
	f.Plan = &finding.Plan{Steps: p.steps, Automatic: automatic}
	return nil
}

// Completed returns the plan of f, which may be nil, with its last step. That needs the
// fingerprint, which is known only when all findings are.
func Completed(f *finding.Finding) *finding.Plan {
	if f.Plan == nil {
		return nil
	}
	g, check := guideFor(f.Rule), f.ModuleCommand("-compare HEAD -require-repaired "+finding.ID(f.Fingerprint))
	if f.IsDatabaseJob { // there is no broker to stop
		g.test = "Make the job's insert fail: the change must not be stored either."
	}
	steps := append(slices.Clip(f.Plan.Steps), finding.PlanStep{Text: "Test it. " +
		g.test + " Before you commit, check the repair by the finding's ID:", Code: check})
	enable := f.Rule
	if f.Optional || f.OnRequest {
		enable = f.Name()
	}
	// Unlike the check, this command needs no git revision. Scripts rely on that.
	sites := "go build ./... && deliverylint -sites -enable " + enable + " ./..."
	return &finding.Plan{Steps: steps, Automatic: f.Plan.Automatic, Command: sites,
		Expect: "If the repair is not proven, this command gives the reason for each site."}
}

type planner struct {
	pkg   *edit.Package
	f     *finding.Finding
	flow  *facts.Flow
	ops   facts.Operations // of flow
	steps []finding.PlanStep
}

// planners holds the plan of each default rule. One that does not find its operations adds no step.
var planners = map[string]func(*planner){
	rulename.AssignState:      (*planner).guardWrite,
	rulename.CheckThenAct:     (*planner).mendCheck,
	rulename.EarlyAck:         (*planner).ackAfterWork,
	rulename.MissingInbox:     (*planner).addClaim,
	rulename.OutboxRelay:      (*planner).mendRelay,
	rulename.PublishOutsideTx: (*planner).storeMessage,
}

func (p *planner) repairByHand() {
	if plan := planners[p.f.Rule]; plan != nil && p.pkg != nil {
		if p.flow = facts.FlowOf(p.pkg, p.f); p.flow != nil {
			p.ops = p.flow.Operations
			plan(p)
		}
	}
	switch o := p.f.Option; {
	case len(p.steps) > 0:
		p.referToChecklist()
	case p.f.Category == category.BeforeEffect:
		p.unlessRedone(safeToRepeat, "")
		p.stepAt(p.f.Pos, "If the message is only in memory from here on, do its work here instead, "+
			"by calling the code that takes it today, and acknowledge it only if that returns no error.", "")
		p.note("That code may then run concurrently, so lock any state that it shares. " +
			"Callers that handle no message keep today's way.")
		p.step(keepBatches, "")
		p.step(limitAttempts, "")
	case o != nil:
		p.stepAt(p.f.Pos, sentence(p.f.Advice())+" Set this option, in which pkg is "+o.Package+":", o.Name+" = "+o.Value)
	default:
		if p.f.Rule == rulename.EarlyAck {
			p.unlessRedone(safeToRepeat+" "+limitAttempts, "")
		}
		p.stepAt(p.f.Pos, sentence(p.f.Advice())+" The rule's page has examples:", "deliverylint explain -full "+p.f.Rule)
	}
}

// referToChecklist adds the step for the code that is not on the trace.
func (p *planner) referToChecklist() {
	if around := guideFor(p.f.Rule).around; around != "" {
		p.step(around+" Check the surrounding code against:", "deliverylint explain -full "+p.f.Rule)
	}
}
