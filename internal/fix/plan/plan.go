// Package plan writes the steps that repair a finding by hand, and finds by dry runs what a fix still needs.
//
// A plan is the smallest repair that the check accepts, made of what the service has: its own claim,
// outbox, version column or job table. It has at most five steps of about 40 words, and the last one
// checks the repair. What only the user knows, such as the order of two states, is a blank in angle brackets.
//
// Cautions follow the steps. Each needs a sign in the finding's flow that it applies; those that hold
// for every repair of a rule are in [Checklist].
//
// No plan retries work without a limit, takes a field of a stored row for the ID of a message, changes a
// statement that other code runs too, inserts into a table from which a worker takes rows, or sends a
// message after the commit of the change that it describes. None puts a call to another service, or items
// that commit independently, into a new transaction, and none lets a late message skip an increment.
package plan

import (
	"fmt"
	"go/token"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/crash"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// Add sets f.Plan and f.Repair. pkg is the package of f, or nil if it cannot be read.
// A panic leaves f without a plan and is returned as an error.
func Add(pkg *edit.Package, f *finding.Finding) (err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("the plan for %s failed: %w", f.Name(), crash.New(r))
		}
	}()
	p := &planner{pkg: pkg, f: f}
	if f.NoFix != nil && f.NoFix.LacksStartup {
		p.startWiredOutbox()
	} else {
		p.repairByHand()
	}
	f.Plan = &finding.Plan{Steps: p.steps, Cautions: distinct(p.cautions), Automatic: routeSteps(f)}
	f.Repair = p.summary
	return nil
}

// Completed returns the plan of f, which may be nil, with its last step. That needs the
// fingerprint, which is known only when all findings are.
func Completed(f *finding.Finding) *finding.Plan {
	if f.Plan == nil {
		return nil
	}
	plan := *f.Plan
	if len(f.ServiceCalls) > 0 {
		plan.Cautions = append(slices.Clip(plan.Cautions), "This code is in a shared module, so the change affects each service that uses it.")
	}
	// The ID stands for the findings that were folded into f too.
	others := slicex.Map(f.Folded, func(other finding.Finding) string { return (&planner{f: f}).place(other.Pos) })
	plan.Steps = append(slices.Clip(plan.Steps), finding.PlanStep{
		Text: when(len(others) > 0, "Make the same repair at "+strings.Join(others, ", ")+". ") + testOf(f) + " Before you commit, run:",
		Code: f.ModuleCommand("-compare HEAD -require-repaired " + finding.ID(f.Fingerprint)),
	})
	enable := f.Rule
	if f.Optional || f.OnRequest {
		enable = f.Name()
	}
	// Unlike the check, this command needs no git revision. Scripts rely on that.
	plan.Command = "go build ./... && deliverylint -sites -enable " + enable + " ./..."
	plan.Expect = "If the repair is not proven, this command gives the reason for each site."
	return &plan
}

type planner struct {
	pkg  *edit.Package
	f    *finding.Finding
	flow *facts.Flow
	ops  facts.Operations // of flow

	// summary names the repair in a lower-case clause. It is "" if the usual advice for f does.
	summary  string
	steps    []finding.PlanStep
	cautions []string
}

func (p *planner) step(text, code string) { p.stepAt(token.Position{}, text, code) }

func (p *planner) stepAt(pos token.Position, text, code string) {
	p.steps = append(p.steps, finding.PlanStep{Pos: pos, Text: text, Code: fitCode(code)})
}

// caution adds sentences that follow the steps. Empty ones are left out.
func (p *planner) caution(texts ...string) { p.cautions = append(p.cautions, texts...) }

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
	case p.f.Category == category.BeforeEffect:
		p.workBeforeHandoff()
	case o != nil:
		p.stepAt(p.f.Pos, "Set this option here, where pkg stands for "+o.Package+":", o.Name+" = "+o.Value)
	default:
		p.stepAt(p.f.Pos, "Make that change here. The rule's page has examples:", "deliverylint explain -full "+p.f.Rule)
		p.caution(when(p.f.Check != nil, "Keep publishes and calls to other services out of a new transaction, since a rollback does not undo them."))
		p.caution(when(p.f.Rule == rulename.EarlyAck, mayComeTwice+" "+limitAttempts))
	}
}
