// Package repair writes the plan for a finding that has no fix.
//
// A plan is a list of steps for a developer. It is built from the call chains of the
// finding and from the syntax and types at each call, so it can name the transaction, the
// functions to pass it through, the key and the SQL. Unlike a fix it is not type-checked,
// and it leaves decisions to its reader. The source of a call may be unavailable, as in a
// package with errors; the steps then have less detail.
package repair

import (
	"fmt"
	"go/token"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/know/finding"
)

// AddPlan sets f.Plan. optional reports whether the category of f is off by default. A
// panic leaves f without a plan and is returned as an error.
func AddPlan(m *fix.Module, f *finding.Finding, optional bool) (err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("internal error in the plan for %s: %v", f.Name(), r)
		}
	}()
	p := &planner{module: m, f: f}
	switch f.Rule {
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
}

// step adds a step unless the plan has it already, as when two chains share a function.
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
