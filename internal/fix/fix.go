// Package fix defines what a fixer is, and judges whether its edits have helped.
//
// The packages below it form layers. Package edit changes source text, package facts answers
// questions about the code from the analysis and the schema, and package rewrite holds the
// transformations. Each rule has a fixer, which matches a shape of code, calls rewrites, and
// states what it assumes.
package fix

import (
	"errors"
	"fmt"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/crash"
	"github.com/deliverylint/deliverylint/internal/base/hint"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// Package is the package that a [Fixer] edits. The rules' public API names it so.
type Package = edit.Package

// A Fixer generates the fixes for a finding in a package. It returns the result of
// [edit.Edits.Safe], [edit.Edits.Unsafe] or [Decline], or nil if it does not recognize the code.
type Fixer = func(p *Package, f *finding.Finding) []finding.Fix

// Decline returns the result of a Fixer that has no fix. The result is not empty; see [Offered].
//
// The reason states an obstacle, and gives no advice. Another obstacle may lie behind it, and code that is
// rearranged to suit a fix may get worse. Only a step that a dry run can try is suggested; see [Require].
func Decline(reason string) []finding.Fix {
	return []finding.Fix{{Declined: &finding.NoFix{Reason: reason}}}
}

// Declined is like [Decline] for the error of a fact or a rewrite. For an error from [Ask], it is like [Require].
func Declined(err error) []finding.Fix {
	if q, ok := errors.AsType[*question](err); ok {
		return Require(err.Error(), q.need)
	}
	return Decline(err.Error())
}

// A question is an obstacle that a prerequisite would remove.
type question struct {
	obstacle string
	need     finding.Prerequisite
}

func (q *question) Error() string { return q.obstacle }

// Ask returns the error for an obstacle that a prerequisite would remove.
func Ask(obstacle string, need finding.Prerequisite) error { return &question{obstacle, need} }

// Require is like [Decline] if a prerequisite would remove the obstacle. Package plan asks for it
// only if a fix then follows. A fixer may concatenate several results as alternatives.
func Require(reason string, need finding.Prerequisite) []finding.Fix {
	results := Decline(reason)
	results[0].Requires = &need
	return results
}

// A Proposal is a guess about identity or order. No fix rests on it until the user has put it into
// the settings.
type Proposal struct {
	Fact finding.Fact
	// Value is the guess for the entry of Fact, in YAML, such as {id: OrderID}.
	Value string
	// Likely reports whether the code suggests that value.
	Likely bool
}

// Prerequisite returns the need for the proposed setting.
func (p Proposal) Prerequisite() finding.Prerequisite {
	settings := fmt.Sprintf("%s: {%q: %s}", p.Fact.Section, p.Fact.Key, p.Value)
	return finding.Prerequisite{Fact: &p.Fact, Settings: settings, Likely: p.Likely}
}

// Propose is like [Require] for a setting.
func Propose(reason string, p Proposal) []finding.Fix { return Require(reason, p.Prerequisite()) }

// NoForm is the reason for a finding whose fixer returns nothing.
const NoForm = "the fix knows no edit for code of this form"

// Offered returns the results of a Fixer without those made by [Decline].
func Offered(results []finding.Fix) []finding.Fix {
	var out []finding.Fix
	for _, fix := range results {
		if fix.Declined == nil {
			out = append(out, fix)
		}
	}
	return out
}

// FollowPlan is the next step for a finding that must be repaired manually.
const FollowPlan = "follow the steps that -plan prints"

// Suggest runs a fixer and sets either f.Fixes or f.NoFix. If the fixer declines
// more than once, the first reason is kept. If it panics, the finding stays valid,
// and the panic is returned.
func Suggest(p *Package, by Fixer, f *finding.Finding) (err error) {
	f.Fixes, f.NoFix = nil, nil
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("the fix for %s failed: %w", f.Name(), crash.New(r))
			f.NoFix = &finding.NoFix{Reason: "the search for one failed", Next: hint.Say(FollowPlan)}
		}
	}()
	results := by(p, f)
	if f.Presumed != "" {
		results = edit.Assuming(results, strings.Replace(f.Presumed, " looks like ", " is ", 1))
	}
	offered := Offered(results)
	for i := range offered {
		offered[i].Preview = p.Preview(offered[i])
	}
	f.Fixes = offered // only now, so that a panic above leaves no fix
	if len(f.Fixes) > 0 {
		return nil
	}
	f.NoFix = &finding.NoFix{Reason: NoForm}
	switch file, err := p.Open(f.Pos.Filename); {
	case err != nil:
		f.NoFix.Reason = err.Error()
	case len(results) > 0:
		*f.NoFix = *results[0].Declined
	case !file.IsFormatted(): // an edit is dropped if it adds lines that gofmt would change
		f.NoFix.Reason += ", perhaps because gofmt has not formatted its file"
	}
	if f.NoFix.Next == nil {
		f.NoFix.Next = hint.Say(FollowPlan)
	}
	return nil
}
