package runner

import (
	"context"
	"fmt"
	"go/token"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file tries the fixes of findings one by one, for a reviewer who accepts each by itself.
// The patch of a whole run would not do, since one of its fixes may need what another one adds.

// A Trial is the dry run of -fix -unsafe-fixes on one finding.
type Trial struct {
	// Patch is what that command would write. It is nil if the fix has failed.
	Patch *edit.Plan
	// Failure says why the fix has failed, and Suggestion then replaces the finding's own, which offers that fix.
	Failure, Suggestion string
}

// TryFixes returns the trials of some findings, which places gives by fingerprint. It analyzes their modules
// once, and then once for each fix. After an error, it returns the trials that have finished.
func TryFixes(ctx context.Context, cfg Config, places map[string]token.Position) (map[string]Trial, error) {
	// The caller has filtered the findings already, and a fix must cause no finding anywhere.
	cfg.Compare, cfg.NewFrom, cfg.RequireRepaired, cfg.Baseline, cfg.Changed = "", "", nil, "", false
	cfg.KeepSources, cfg.Repairs, cfg.Patterns = true, OnlyFixes, nil
	for _, pos := range places {
		cfg.Patterns = append(cfg.Patterns, fmt.Sprintf("%s:%d", pos.Filename, pos.Line))
	}
	slices.Sort(cfg.Patterns)
	cfg, err := cfg.ResolveNames(ctx)
	if err != nil {
		return nil, err
	}
	res, err := Bounded(ctx, cfg, func(cfg Config) (*Result, error) { return Analyze(ctx, cfg) })
	if err != nil {
		return nil, err
	}
	trials := map[string]Trial{}
	for _, f := range res.Findings {
		if _, isWanted := places[f.Fingerprint]; !isWanted {
			continue
		}
		trial, err := Bounded(ctx, cfg, func(cfg Config) (Trial, error) { return res.tryFix(ctx, cfg, f) })
		if ctx.Err() != nil { // an analysis that was cut short has too few findings
			return trials, context.Cause(ctx)
		}
		if err != nil {
			return trials, err
		}
		trials[f.Fingerprint] = trial
	}
	return trials, nil
}

// tryFix tries the fix of f, together with the fixes that [finding.Finding.Command] would apply too.
func (res *Result) tryFix(ctx context.Context, cfg Config, f finding.Finding) (Trial, error) {
	var named []string
	for _, fingerprint := range append([]string{f.Fingerprint}, f.FixedWith...) {
		named = append(named, cfg.findNamed(res.Findings, fingerprint)...)
	}
	list := slices.DeleteFunc(slices.Clone(res.Findings), func(g finding.Finding) bool { return !slices.Contains(named, g.Fingerprint) })
	patch, _, err := res.PlanFixes(ctx, cfg, list, true)
	if err != nil {
		return Trial{}, err
	}
	isOwn := func(g finding.Finding) bool { return g.Fingerprint == f.Fingerprint }
	if slices.ContainsFunc(patch.Fixed, isOwn) {
		return Trial{Patch: patch}, nil
	}
	failure := "it does not apply to the whole module"
	if i := slices.IndexFunc(patch.Dropped, func(d edit.Dropped) bool { return isOwn(d.Finding) }); i >= 0 {
		failure = patch.Dropped[i].Why
	}
	flags := cfg.Flags()
	flags.Patterns, f.Fixes = cfg.PatternsFor(f.Package, f.Pos.Filename), nil
	return Trial{Failure: failure, Suggestion: flags.Render(f.Suggest())}, nil
}
