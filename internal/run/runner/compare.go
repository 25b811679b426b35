package runner

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/textfile"
	"github.com/deliverylint/deliverylint/internal/front/load"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/finding"
	"github.com/deliverylint/deliverylint/internal/run/changes"
)

// This file implements Config.Compare: it analyzes a revision and subtracts its results.

// revert returns the overlay that takes the work tree back to cfg.Compare, or nil if that is not set.
func (cfg Config) revert(ctx context.Context) (textfile.Overlay, error) {
	if cfg.Compare == "" {
		return nil, nil
	}
	overlay, err := changes.Revert(ctx, cfg.Dir, cfg.Env, cfg.Compare)
	if err != nil {
		return nil, fmt.Errorf("-compare %s: %w", cfg.Compare, err)
	}
	return overlay, nil
}

// A revision holds the results of a commit that the work tree is compared with.
type revision struct {
	name string
	*Result
}

// analyzeRevisions analyzes cfg.Compare, whose files are in reverted. A merge commit has a
// second parent, whose findings are not new either.
func analyzeRevisions(ctx context.Context, cfg Config, reverted textfile.Overlay, list []job, cat *catalog.Catalog) ([]revision, error) {
	revisions := []revision{{cfg.Compare, analyzeRevision(ctx, cfg, reverted, list, cat)}}
	if cfg.Compare != "HEAD" || !changes.IsMerging(ctx, cfg.Dir, cfg.Env) {
		return revisions, nil
	}
	cfg.Compare = changes.MergeHead
	merged, err := cfg.revert(ctx)
	if err != nil {
		return nil, err
	}
	// A finding that both parents have excuses only one in the merge.
	other := analyzeRevision(ctx, cfg, merged, list, cat)
	other.Findings = slices.DeleteFunc(other.Findings, matcher(revisions[0].Findings))
	return append(revisions, revision{cfg.Compare, other}), nil
}

// analyzeRevision runs the jobs on the files of a revision. It reads them through an overlay
// rather than a checkout, which would lack generated files and miss the cache: after a commit
// that the hook checked, the revision's results are already there.
func analyzeRevision(ctx context.Context, cfg Config, reverted textfile.Overlay, list []job, cat *catalog.Catalog) *Result {
	cfg.reverted, cfg.Overlay, cfg.KeepSources = reverted, map[string][]byte{}, false
	cfg.Repairs = NoRepairs // its findings are only matched
	for name, data := range reverted {
		switch {
		case data != nil:
			cfg.Overlay[name] = data
		case filepath.Ext(name) == ".go": // go/packages cannot hide a file
			cfg.Overlay[name] = []byte("//go:build ignore\n\npackage absent\n")
		}
	}
	old := new(Result)
	for _, j := range list {
		if reverted.Hides(filepath.Join(ModuleRoot(j.dir), "go.mod")) {
			continue // a new module
		}
		set, err := configure(cat, cfg, j.configDir())
		if err == nil {
			err = old.runJob(ctx, cfg, j, set)
		}
		if err != nil && !errors.Is(err, load.ErrNoPackages) {
			old.Problems = append(old.Problems, Problem{File: filepath.Join(j.dir, "go.mod"), Line: 1, Message: OneLine(err)})
		}
	}
	old.Findings = finding.Dedup(old.Findings)
	return old
}

// subtract removes the findings and problems that the revision has too.
func (out *Result) subtract(ctx context.Context, cfg Config, old revision) error {
	changed, err := changes.Since(ctx, cfg.Dir, cfg.Env, old.name)
	if err != nil { // before the first commit, when nothing is old
		return ctx.Err()
	}
	before := len(out.Findings)
	out.Findings = addedFindings(out.Findings, old.Findings, changed)
	out.Gaps = addedGaps(out.Gaps, old.Gaps)
	out.Warnings = slices.Clone(out.Warnings)
	if len(problemsNotIn(old.Problems, out.Problems)) > 0 && len(out.Findings) > 0 {
		// The revision's findings are incomplete, so an old one may look new.
		out.Findings = slices.DeleteFunc(out.Findings, func(f finding.Finding) bool { return !isNew(changed, &f) })
		out.warn(old.name + " could not be analyzed in full, so only findings that touch changed lines count as new")
	}
	out.Unchanged += before - len(out.Findings)
	if added := problemsNotIn(out.Problems, old.Problems); len(added) < len(out.Problems) && !TimedOut(ctx) {
		out.Problems = added
		out.warn("some code could not be analyzed, as in " + old.name + "; a run without -compare lists it")
	}
	return nil
}

// addedFindings returns the findings that old lacks. Of those that differ only in their
// position, the ones on unchanged lines are matched first.
func addedFindings(list, old []finding.Finding, changed *changes.Changes) []finding.Finding {
	match := matcher(old)
	list = slices.DeleteFunc(list, func(f finding.Finding) bool {
		return !changed.Added(f.Pos.Filename, changes.Place{From: f.Pos.Line, To: f.Pos.Line}) && match(f)
	})
	return slices.DeleteFunc(list, match)
}

// matcher returns a function that reports whether old has a finding like f, and uses that up.
func matcher(old []finding.Finding) func(f finding.Finding) bool {
	unmatched := map[finding.Identity]int{}
	for _, f := range old {
		unmatched[f.Identity()]++
	}
	return func(f finding.Finding) bool {
		unmatched[f.Identity()]--
		return unmatched[f.Identity()] >= 0
	}
}

// problemsNotIn returns the problems of list that others does not have on any line.
func problemsNotIn(list, others []Problem) []Problem {
	return slices.DeleteFunc(slices.Clone(list), func(p Problem) bool {
		return slices.ContainsFunc(others, func(q Problem) bool { return p.File == q.File && p.Message == q.Message })
	})
}
