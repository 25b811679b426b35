package fix

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// A Fixer generates the fixes for a finding in a package. It returns the result of
// [Edits.Safe], [Edits.Unsafe] or [Decline], or nil if it does not recognize the code.
type Fixer = func(p *Package, f *finding.Finding) []finding.Fix

// Safe returns the edits as a fix whose preconditions the caller has proved. It
// returns nil if the edited file cannot be formatted or does not type-check.
func (e *Edits) Safe(message string) []finding.Fix {
	if e.invalid {
		return nil
	}
	list := e.file.trimBlankLines(e.list)
	if len(e.imports) > 0 {
		edits, ok := e.file.importEdits(e.imports)
		if !ok {
			return nil
		}
		list = append(list, edits...)
	}
	if fixes := e.file.validated(message, list); fixes != nil {
		return fixes
	}
	if tidy := e.file.formatted(list); tidy != nil {
		return e.file.validated(message, tidy)
	}
	return nil
}

// Unsafe is like [Edits.Safe] for a fix that is correct only under an assumption.
func (e *Edits) Unsafe(message, assumption string, more ...string) []finding.Fix {
	return Assuming(e.Safe(message), append([]string{assumption}, more...)...)
}

// Assuming adds assumptions to fixes, which makes them unsafe. Without assumptions
// the fixes are unchanged.
func Assuming(fixes []finding.Fix, assumptions ...string) []finding.Fix {
	for i := range fixes {
		fix := &fixes[i]
		for _, a := range assumptions {
			if fix.Declined == nil && !slices.Contains(fix.Assumptions, a) {
				fix.Applicability = finding.Unsafe
				fix.Assumptions = append(fix.Assumptions, a)
			}
		}
	}
	return fixes
}

// Decline returns the result of a Fixer that has no fix, with the reason and the
// step that the user should take next. The result is not empty; see [Offered].
func Decline(reason, next string) []finding.Fix {
	return []finding.Fix{{Declined: &finding.NoFix{Reason: reason, Next: next}}}
}

// Require is like [Decline] if the next step is to provide a prerequisite. A fixer may
// concatenate several results as alternatives; package dryrun selects one that works.
func Require(reason, next string, need finding.Prerequisite) []finding.Fix {
	results := Decline(reason, next)
	results[0].Requires = &need
	return results
}

// NoForm is the reason for a finding whose fixer returns nothing.
const NoForm = "the code has no form that can be rewritten automatically"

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
func (p *Package) Suggest(by Fixer, f *finding.Finding) (err error) {
	f.Fixes, f.NoFix = nil, nil
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("internal error in the fix for %s: %v", f.Name(), r)
			f.NoFix = &finding.NoFix{Reason: "the search for one failed", Next: FollowPlan}
		}
	}()
	results := by(p, f)
	if f.Presumed != "" {
		results = Assuming(results, strings.Replace(f.Presumed, " looks like ", " is ", 1))
	}
	if f.Fixes = Offered(results); len(f.Fixes) > 0 {
		return nil
	}
	f.NoFix = &finding.NoFix{Reason: NoForm}
	if _, err := p.open(f.Pos.Filename); err != nil {
		f.NoFix.Reason = err.Error()
	} else if len(results) > 0 {
		*f.NoFix = *results[0].Declined
	}
	f.NoFix.Next = cmp.Or(f.NoFix.Next, FollowPlan)
	return nil
}
