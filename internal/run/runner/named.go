package runner

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/relpath"
	"github.com/deliverylint/deliverylint/internal/base/repo"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/base/textfile"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/compare/match"
	"github.com/deliverylint/deliverylint/internal/front/load"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file limits a run to the findings that its arguments name. A name is either FILE:LINE or
// an ID, which is a prefix of a fingerprint:
//
//	deliverylint -fix orders/pay.go:42 3f9a61c0
//
// Before the analysis, [Config.ResolveNames] finds the modules of the names. These are analyzed whole,
// because a fix may edit another package, and must cause no finding anywhere. Afterwards,
// [Result.SelectNamed] selects the named findings, and [Result.Filter] drops the others.

// ResolveNames returns cfg with the names of findings taken out of its patterns. If no patterns
// remain, the run covers the modules of those findings.
func (cfg Config) ResolveNames(ctx context.Context) (Config, error) {
	if cfg.Changed { // all arguments are files
		return cfg, nil
	}
	var patterns []string
	for _, arg := range cfg.Patterns {
		if cfg.namesFinding(arg) {
			cfg.named = append(cfg.named, arg)
		} else {
			patterns = append(patterns, arg)
		}
	}
	cfg.Patterns = patterns
	usesRevision := cfg.Compare != "" || cfg.NewFrom != ""
	if len(cfg.named) > 0 && usesRevision {
		return cfg, fmt.Errorf("%s names a finding, so leave out -compare and -new-from; "+
			"-require-repaired checks a fix", cfg.named[0])
	}
	if len(patterns) > 0 {
		return cfg, nil
	}
	for _, name := range cfg.named {
		roots, err := cfg.rootsWithFinding(ctx, name)
		if err != nil {
			return cfg, err
		}
		for _, root := range roots {
			if !slices.Contains(cfg.namedRoots, root) {
				cfg.namedRoots = append(cfg.namedRoots, root)
			}
		}
	}
	return cfg, nil
}

// namesFinding reports whether an argument is FILE:LINE or an ID, and not a package or file.
func (cfg Config) namesFinding(arg string) bool {
	if fileAndLine.MatchString(arg) {
		return true
	}
	// The path of a module, such as "cafebabe", may look like an ID.
	return fingerprintPrefix.MatchString(arg) && arg != ModulePath(cfg.Dir)
}

// splitFileAndLine splits a name of the form FILE:LINE, and makes the file absolute.
func (cfg Config) splitFileAndLine(name string) (file, line string, ok bool) {
	parts := fileAndLine.FindStringSubmatch(name)
	if parts == nil {
		return "", "", false
	}
	return filepath.Clean(cfg.Abs(parts[1])), parts[2], true
}

// rootsWithFinding returns the roots of the modules that have the named finding.
func (cfg Config) rootsWithFinding(ctx context.Context, name string) ([]string, error) {
	file, _, ok := cfg.splitFileAndLine(name)
	if !ok {
		return cfg.withUsers(cfg.rootWithID(ctx, name)), nil
	}
	if !exists(file) {
		return nil, fmt.Errorf("%s: no such file; give its path from the working directory", name)
	}
	return cfg.withUsers(ModuleRoot(filepath.Dir(file))), nil
}

// withUsers returns the modules to analyze for a finding in the one at home. A finding in a shared
// module may need its services, of which it takes those that a plain run covers.
func (cfg Config) withUsers(home string) []string {
	isUncovered := func(module string) bool { return !relpath.Within(cfg.Dir, module) && module != ModuleRoot(cfg.Dir) }
	modules := slices.DeleteFunc(cfg.repository().Users(home), isUncovered)
	if len(modules) == 0 || !isUncovered(home) {
		modules = append(modules, home)
	}
	return modules
}

// rootWithID analyzes the module of cfg.Dir and those below it until one has the finding with the ID.
// It returns the last root without analyzing it, because the run itself will do that.
func (cfg Config) rootWithID(ctx context.Context, id string) string {
	roots := repo.Modules(cfg.Dir)
	if len(roots) == 0 || textfile.ModuleRoot(cfg.Dir) != "" {
		roots = slices.Compact(slices.Insert(roots, 0, ModuleRoot(cfg.Dir)))
	}
	last := len(roots) - 1
	for _, root := range roots[:last] {
		trial := cfg
		trial.named = []string{id}
		trial.namedRoots = []string{root}
		trial.KeepSources = false // only the fingerprints are needed
		trial.Repairs = NoRepairs
		// A module that cannot be analyzed has no findings.
		if res, err := Analyze(ctx, trial); err == nil && len(cfg.findNamed(res.Findings, id)) > 0 {
			return root
		}
	}
	return roots[last]
}

// namedJobs replaces [jobs] in a run for which [Config.ResolveNames] has found the roots.
// It reports no unreadable folders, because such a run is not meant to cover every module.
func namedJobs(cfg Config) ([]job, []load.Error, error) {
	return slicex.Map(cfg.namedRoots, func(root string) job { return cfg.newJob(root) }), nil, nil
}

// findNamed returns the fingerprints of the findings of list that have the name. It includes the
// findings that [FoldHelpers] merges with them, because the user saw those as one.
func (cfg Config) findNamed(list []finding.Finding, name string) (fingerprints []string) {
	file, line, isPlace := cfg.splitFileAndLine(name)
	isAtPlace := func(f *finding.Finding) bool {
		return isPlace && f != nil && filepath.Clean(f.Pos.Filename) == file && strconv.Itoa(f.Pos.Line) == line
	}
	for i, f := range list {
		if isAtPlace(&f) || f.Cause.Line > 0 && isAtPlace(f.InHelper) || strings.HasPrefix(f.Fingerprint, name) {
			for _, j := range sameCause(list, i) {
				fingerprints = append(fingerprints, list[j].Fingerprint)
			}
		}
	}
	return fingerprints
}

// SelectNamed selects the findings that cfg names. A name that matches no finding is an error,
// unless some code could not be analyzed.
func (res *Result) SelectNamed(cfg Config) error {
	for _, name := range cfg.named {
		shown, withheld := finding.Partition(res.Findings)
		found := cfg.findNamed(shown, name)
		if len(found) == 0 && len(cfg.findNamed(withheld, name)) > 0 {
			return fmt.Errorf("%s: that finding is hidden for low confidence; add -doubtful show", name)
		}
		if len(found) == 0 && len(res.Problems) == 0 {
			return fmt.Errorf("%s: no such finding; "+
				"if the code has changed, run deliverylint again for its present place", name)
		}
		res.selected = append(res.selected, found...)
	}
	return nil
}

// followSelected carries the selection of before over to res, the result for the code after a fix.
// The names cannot be looked up again: lines may have moved, and a finding that was not selected
// may have taken the fingerprint of a repaired one.
func (res *Result) followSelected(before *Result, pairs match.Pairing) {
	for i, f := range res.Findings {
		origin := pairs.Origin(i)
		if origin >= 0 && slices.Contains(before.selected, before.Findings[origin].Fingerprint) {
			res.selected = append(res.selected, f.Fingerprint)
		}
	}
}

// keepSelected drops the findings that are not selected, and counts them in res.Unnamed. It also drops
// the sites of no selected finding, and the notes on unread code.
func (res *Result) keepSelected() {
	all := len(FoldHelpers(res.Findings))
	res.Findings = slices.DeleteFunc(res.Findings, func(f finding.Finding) bool {
		return !slices.Contains(res.selected, f.Fingerprint)
	})
	res.Unnamed = all - len(FoldHelpers(res.Findings))
	res.Sites = slices.DeleteFunc(slices.Clone(res.Sites), func(s verdict.Result) bool {
		return !slices.ContainsFunc(res.Findings, func(f finding.Finding) bool { return f.Pos == s.Site })
	})
	res.Gaps, res.Unbuilt = nil, nil
}
