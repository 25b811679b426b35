package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"go/token"
	"io/fs"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/hint"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/base/textfile"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/base/yamlfile"
	"github.com/deliverylint/deliverylint/internal/compare"
	"github.com/deliverylint/deliverylint/internal/compare/changes"
	"github.com/deliverylint/deliverylint/internal/compare/match"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/run/baseline"
)

// prepare reads the baseline and resolves the revision, so that mistakes in them are
// reported before the analysis starts.
func (res *Result) prepare(ctx context.Context, cfg Config) error {
	if err := cmp.Or(CheckDir(cfg.Dir), cfg.checkRequired()); err != nil {
		return err
	}
	if cfg.Baseline != "" {
		known, err := cfg.ReadBaseline(cfg.Baseline)
		if errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("-baseline: no file %s (%s writes it)", cfg.Baseline, cfg.Command(hint.Baseline.With("-o", cfg.Baseline)))
		}
		if err != nil {
			return err
		}
		res.baseline = known
	}
	if cfg.NewFrom != "" {
		var err error
		res.changed, err = cfg.changes(ctx)
		return err
	}
	return nil
}

// ReadBaseline reads the named baseline file.
func (cfg Config) ReadBaseline(name string) (*baseline.File, error) {
	data, err := textfile.Read(cfg.Abs(name), yamlfile.MaxSize)
	if err != nil {
		return nil, err
	}
	return baseline.Read(cfg.Paths().Show(cfg.Abs(name)), data)
}

func (cfg Config) changes(ctx context.Context) (*changes.Changes, error) {
	c, err := changes.Since(ctx, cfg.Dir, cfg.Env, cfg.NewFrom)
	if err != nil {
		return nil, fmt.Errorf("-new-from %s: %w", cfg.NewFrom, err)
	}
	return c, nil
}

// Filter returns a copy of out without the findings that cfg excludes, and with
// findings for stale baseline entries.
func (res *Result) Filter(ctx context.Context, cfg Config) (*Result, error) {
	cfg.model = res.repository
	filtered := *res
	filtered.Findings = slices.Clone(res.Findings)
	if res.comparison != nil {
		filtered.compare(cfg, res.comparison)
	}
	if cfg.named != nil {
		filtered.keepSelected()
	}
	var stale []finding.Finding
	if res.baseline != nil {
		// Nothing is written here, so an entry follows its code whichever -config has recorded it.
		subjects, isSeen := res.subjects(), func(e baseline.Entry) bool { return res.reportsOn(e, e.Config) }
		known := res.followMoves(res.baseline, subjects, isSeen)
		filtered.Warnings = slices.Concat(filtered.Warnings, res.ambiguousEntries(known, subjects))
		if res.reportsStale() && cfg.named == nil {
			_, met := known.Split(res.ForBaseline())
			config := res.baselineConfig(cfg, cfg.Baseline)
			isCovered := func(e baseline.Entry) bool { return res.covers(e, config) }
			matcher := baseline.NewMatcher(known)
			isExcused := func(e baseline.Entry) bool {
				isSuspended := filtered.judgment != nil && filtered.judgment.Suspended[match.Function(e.Package, e.Function)]
				return res.isSideStep(e, matcher) || res.isTwin(e, matcher) || isSuspended
			}
			stale = res.stale(cfg, slices.DeleteFunc(known.Stale(met, isCovered), isExcused))
		}
		if res.comparison != nil {
			known = res.followOrder(res.baseline, subjects, isSeen) // the comparison has better evidence of what has moved
		}
		left, _ := known.Split(filtered.Findings)
		filtered.Baselined = len(filtered.Findings) - len(left)
		filtered.Findings = left
	}
	if cfg.NewFrom != "" {
		changed, err := cfg.changes(ctx)
		if err != nil {
			return nil, err
		}
		before := len(filtered.Findings)
		filtered.Findings = slices.DeleteFunc(filtered.Findings, func(f finding.Finding) bool { return !compare.Touches(changed, &f) })
		filtered.Sites = suppressUnchanged(changed, res.Sites)
		filtered.Gaps = changedGaps(changed, filtered.Gaps)
		filtered.Unchanged += before - len(filtered.Findings)
	}
	filtered.WithheldEntries = filtered.countWithheldEntries(cfg, res.Findings)
	filtered.withhold(cfg)
	filtered.Findings = append(filtered.Findings, stale...)
	finding.Sort(filtered.Findings)
	filtered.Unreached = filtered.unreached()
	filtered.Unvalidated = slicex.Count(filtered.Sites, func(s verdict.Result) bool {
		return s.Offered == category.Unvalidated && s.Verdict == verdict.Unknown && !s.Suppressed
	})
	filtered.UnseenRelays = unrelayedTables(filtered.Sites)
	if cfg.ErrorsOnly {
		all := len(FoldHelpers(filtered.Findings))
		filtered.Findings = slices.DeleteFunc(filtered.Findings, func(f finding.Finding) bool { return f.Tier != finding.Error })
		filtered.BelowTier = all - len(FoldHelpers(filtered.Findings))
	}
	if !cfg.KeepSources { // -fix needs each finding
		if filtered.judgment != nil { // last, so that no filter drops the one that stands for the others
			left, notes := filtered.judgment.FoldConsequences(filtered.Findings)
			filtered.Findings, filtered.Notes = left, slices.Concat(filtered.Notes, notes)
		}
		filtered.Findings = FoldHelpers(filtered.Findings)
	}
	filtered.decide(cfg, res.Findings)
	return &filtered, nil
}

// stale returns a finding for each baseline entry that no longer matches.
func (res *Result) stale(cfg Config, entries []baseline.Entry) []finding.Finding {
	args := []string{"-prune"}
	if cfg.Baseline != baseline.FileName {
		args = append(args, "-o", cfg.Baseline)
	}
	prune := "run `" + cfg.Command(hint.Baseline.With(args...)) + "`" // these findings are not cached
	var list []finding.Finding
	for _, e := range entries {
		where := e.Function
		if where == "" {
			where = e.Package
		}
		f := finding.Finding{
			Rule: finding.DirectiveRule, Category: finding.BaselineCategory, Tier: finding.Warning, Evidence: finding.Proven,
			Pos:     token.Position{Filename: cfg.Abs(cfg.Baseline), Line: e.Line, Column: 1},
			NoFix:   &finding.NoFix{Reason: "-fix does not edit the baseline", Next: hint.Say(prune)},
			Remedy:  prune,
			Group:   finding.Group{Kind: finding.ByRepair, Subject: "prune the baseline", Problem: finding.BaselineName},
			Package: e.Package, Function: e.Function, Callee: e.Fingerprint,
			Message: fmt.Sprintf("%s has no %s any more, so this entry is stale", where, e.Rule),
		}
		res.covered[0].settings.Retier(&f)
		list = append(list, f)
	}
	finding.Fingerprint(list)
	return list
}

// unrelayedTables returns the outbox tables of the sites whose relay was neither found nor declared, sorted.
func unrelayedTables(sites []verdict.Result) (tables []string) {
	for _, s := range sites {
		if s.UnrelayedTable != "" && s.Verdict == verdict.Unknown && !s.Suppressed {
			tables = append(tables, s.UnrelayedTable)
		}
	}
	slices.Sort(tables)
	return slices.Compact(tables)
}
