package plan

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/hint"
	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file runs a fixer as if the module had what the fixer lacks.
//
// A fixer that lacks an inbox, a setting or a durable publish declines with a [finding.Prerequisite]. The
// fixer then runs again as if that were met, until it offers a fix or meets an
// obstacle in the code.
//
// [DryRunner.Explain] turns the prerequisites into advice. The user is thus asked for a scaffold
// or a setting only if a fix follows, and otherwise learns of the obstacle that would remain.

// A DryRunner makes the dry runs for one program.
type DryRunner struct {
	program *engine.Result
	// inboxes holds the modules that have a generated inbox, by its directory.
	inboxes memo.Map[string, *edit.Module]
}

// NewDryRunner returns a runner for the findings of a program.
func NewDryRunner(program *engine.Result) *DryRunner { return &DryRunner{program: program} }

// IsCheap reports whether the program is so small that every report can afford [DryRunner.Explain].
func (r *DryRunner) IsCheap() bool { return len(r.program.IR.Funcs) <= limit.HintedFunctions.Max() }

// Explain returns a fixer like by that names a prerequisite only if a fix follows. It records in the
// finding the route to that fix.
func (r *DryRunner) Explain(by fix.Fixer) fix.Fixer {
	return func(p *edit.Package, f *finding.Finding) []finding.Fix {
		results := by(p, f)
		hasPrerequisite := func(r finding.Fix) bool { return r.Requires != nil }
		if len(fix.Offered(results)) > 0 || !slices.ContainsFunc(results, hasPrerequisite) {
			return results
		}
		s := &search{r, by, p, f}
		no, route := s.follow(results, nil)
		f.FixRoute = route
		return []finding.Fix{{Declined: &no}}
	}
}

type search struct {
	*DryRunner
	fixer   fix.Fixer
	pkg     *edit.Package
	finding *finding.Finding
}

// follow explains the results that the fixer gives once the prerequisites in met hold. If further ones
// lead to a fix, it returns the route. Several results are alternatives, in order of preference. If
// all are dead ends, it gives the obstacle at the end of the first.
func (s *search) follow(results []finding.Fix, met []finding.Prerequisite) (finding.NoFix, *finding.FixRoute) {
	switch {
	case len(fix.Offered(results)) > 0:
		return finding.NoFix{}, &finding.FixRoute{Needs: met}
	case len(results) == 0:
		return finding.NoFix{Reason: fix.NoForm}, nil
	}
	var deadEnd finding.NoFix
	for _, r := range results {
		isSame := func(m finding.Prerequisite) bool {
			return m.Scaffold == r.Requires.Scaffold && m.Settings == r.Requires.Settings && m.Change == r.Requires.Change
		}
		if r.Requires == nil {
			deadEnd = firstObstacle(deadEnd, *r.Declined)
			continue
		}
		if slices.ContainsFunc(met, isSame) {
			continue
		}
		need := *r.Requires
		if need.Scaffold != "" {
			need.Command = new(scaffoldWith(s.pkg, need.Scaffold))
			_, need.Dir = s.pkg.GeneratedDir(need.Scaffold)
		}
		rest, route := s.try(append(slices.Clip(met), need))
		if route != nil {
			next := askFor(need)
			if rest.Next != nil {
				next = append(next.Say("; then "), rest.Next...)
			}
			return finding.NoFix{Reason: results[0].Declined.Reason, Next: next}, route
		}
		if need.Scaffold != "" { // the advice presumes the scaffold, which the plan may not need
			rest = finding.NoFix{Reason: rest.Reason}
		}
		deadEnd = firstObstacle(deadEnd, rest)
	}
	return firstObstacle(deadEnd, finding.NoFix{Reason: results[0].Declined.Reason}), nil
}

// firstObstacle returns a if it names an obstacle, and otherwise b.
func firstObstacle(a, b finding.NoFix) finding.NoFix {
	if a.Reason != "" {
		return a
	}
	return b
}

// askFor returns the clause that asks the user to meet a prerequisite.
func askFor(need finding.Prerequisite) hint.Text {
	switch {
	case need.Fact != nil:
		return hint.Say(need.Fact.Next())
	case need.Change != "":
		return hint.Say(string(need.Change))
	}
	return hint.Say("run ").Quote(*need.Command)
}

// try runs the fixer as if the prerequisites were met, and follows its results.
func (s *search) try(met []finding.Prerequisite) (finding.NoFix, *finding.FixRoute) {
	pkg, premises := s.pkg, facts.Of(s.pkg).Premises()
	for _, need := range met {
		switch {
		case need.Fact != nil:
			cat, _, err := premises.Catalog.With("settings", []byte(need.Settings))
			if err != nil {
				return finding.NoFix{Reason: "the settings cannot describe this code"}, nil
			}
			premises.Catalog = cat
		case need.Change != "":
			premises.Change = need.Change
		default:
			module := s.withInbox()
			if module == nil { // the reason for needing it stands
				return finding.NoFix{}, nil
			}
			pkg = module.PackageOf(s.finding.Pos.Filename)
		}
	}
	results := func() []finding.Fix {
		defer facts.Suppose(pkg.Module, premises)()
		return s.fixer(pkg, s.finding)
	}()
	return s.follow(results, met)
}
