// Package repair writes the plan for a finding that has no fix.
//
// It generates no code. If a dry run has shown that a fix follows a scaffold or a setting,
// the plan lists those and quotes the fix. Otherwise it describes the repair in words, from
// the call chains of the finding and the syntax at each call. The source of a call may be
// unavailable, as in a package with errors; the steps then have less detail.
package repair

import (
	"cmp"
	"fmt"
	"go/token"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/know/finding"
)

const examples = "https://github.com/deliverylint/deliverylint/tree/main/analysistest/testdata/"

// AddPlan sets f.Plan. If the fixer has named no next step, the gist of the plan becomes
// that step. optional reports whether the category of f is off by default. A panic leaves f
// without a plan and is returned as an error.
func AddPlan(m *fix.Module, f *finding.Finding, optional bool) (err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("internal error in the plan for %s: %v", f.Name(), r)
		}
	}()
	p := &planner{module: m, f: f}
	if f.FixRoute != nil {
		p.followRoute()
	} else {
		p.repairByHand()
	}
	if f.NoFix != nil && f.NoFix.Next == fix.FollowPlan {
		f.NoFix = &finding.NoFix{Reason: f.NoFix.Reason, Next: cmp.Or(p.gist, fix.FollowPlan)}
	}
	enable := f.Rule
	if optional {
		enable = f.Name()
	}
	f.Plan = &finding.Plan{
		Steps:   p.steps,
		Command: "go build ./... && deliverylint -sites -enable " + enable + " ./...",
		Expect:  "The sites in the changed code must be listed as safe.",
	}
	return nil
}

type planner struct {
	module *fix.Module
	f      *finding.Finding
	steps  []finding.PlanStep
	// gist is the repair in one imperative clause, or "".
	gist string
}

// repairByHand plans the repair of a finding to which no fix applies.
func (p *planner) repairByHand() {
	switch p.f.Rule {
	case "publishoutsidetx":
		p.storeInOutbox()
	case "missinginbox":
		p.deduplicate()
	case "checkthenact":
		p.makeCheckAtomic()
	case "assignstate":
		p.guardWrite()
	case "earlyack":
		p.ackLast()
	default:
		p.followAdvice()
	}
	p.stepf(nowhere, "Compare your change with the correct code that `deliverylint explain %s` shows. The rule's tested examples are at %s%[1]s", p.f.Rule, examples)
}

// step adds a step unless the plan has it already, as when two chains share a function. The
// code is a command, an entry of the settings, a fix or "".
func (p *planner) step(pos token.Position, text, code string) {
	pos.Offset = 0
	if s := (finding.PlanStep{Pos: pos, Text: text, Code: code}); !slices.Contains(p.steps, s) {
		p.steps = append(p.steps, s)
	}
}

// stepf adds a step without code.
func (p *planner) stepf(pos token.Position, format string, args ...any) {
	p.step(pos, fmt.Sprintf(format, args...), "")
}

// sentence turns a lower-case clause into a sentence.
func sentence(clause string) string { return strings.ToUpper(clause[:1]) + clause[1:] + "." }

// nowhere is the position of a step that changes no existing code.
var nowhere token.Position

// flow returns the position of a step of the finding. A negative index counts from the end.
func (p *planner) flow(i int) token.Position {
	if i < 0 {
		i += len(p.f.Flow)
	}
	if i < 0 || i >= len(p.f.Flow) {
		return p.f.Pos
	}
	return p.f.Flow[i].Pos
}

// anyPackage returns a package of the module, for facts about the whole program, or nil.
func (p *planner) anyPackage() *fix.Package {
	if len(p.module.Packages) == 0 {
		return nil
	}
	return p.module.Packages[0]
}
