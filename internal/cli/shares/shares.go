// Package shares gives whole-module results to drivers that ask about one package at
// a time, such as go vet and golangci-lint.
//
// [Analyze] runs the command's analysis once. [Module.Report] then hands each package
// its share: the findings in its files. A share depends on importers, migrations and
// settings, which the drivers' own cache keys omit, so each driver must keep its cache
// from serving an old one.
package shares

import (
	"context"
	"errors"
	"fmt"
	"go/token"
	"maps"
	"path/filepath"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/relpath"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/cli/report"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/run/runner"
)

// A Module holds the findings of a module or workspace. It can be encoded with gob.
type Module struct {
	// Findings are grouped by file. Each has at most one fix, which is safe and edits only that file.
	Findings map[string][]finding.Finding
	// Packages are those that were reported on, by directory.
	Packages map[string]runner.Source
	// Sources describes the files as they were before the analysis.
	Sources Snapshot
	// Problems kept code from being analyzed. Notice sums them up, or is "".
	Problems []runner.Problem
	Notice   string
	// Warnings say why else findings may be missing, and which input has no effect.
	Warnings []string
	// Omissions say which findings the driver does not show, and how to see them.
	Omissions []string
}

// ErrSettings reports that a requirement matches nothing. A driver must fail, since it would check nothing.
var ErrSettings = errors.New("invalid settings")

// ErrUnchecked reports that a change needs code that does not load. A driver must fail, or the change would pass unread.
var ErrUnchecked = errors.New("the change could not be checked")

// Analyze analyzes the packages that cfg names, which must be below cfg.Dir. If the driver shows
// only the findings of a change, changed holds its files.
func Analyze(ctx context.Context, cfg runner.Config, changed ...string) (*Module, error) {
	m := &Module{Findings: map[string][]finding.Finding{}, Packages: map[string]runner.Source{}, Sources: TakeSnapshot(cfg.Dir)}
	cfg.Repairs = runner.OnlyFixes // a diagnostic has no place for a plan
	res, err := runner.Analyze(ctx, cfg)
	if err != nil {
		return nil, err
	}
	if len(res.Unmatched) > 0 {
		return nil, fmt.Errorf("%w: %s", ErrSettings, summarize(cfg, res.Unmatched))
	}
	if err := checkChange(cfg, res, changed); err != nil {
		return nil, err
	}
	if cfg.Baseline != "" {
		if res, err = applyBaseline(ctx, cfg, res); err != nil {
			return nil, err
		}
	}
	withheld, err := describeWithheld(ctx, cfg, res)
	if err != nil {
		return nil, err
	}
	for _, p := range res.Analyzed {
		m.Packages[p.Dir] = p
	}
	suggest := suggester(cfg)
	for _, f := range slices.DeleteFunc(res.Findings, finding.IsWithheld) {
		file := f.Pos.Filename
		m.Findings[file] = append(m.Findings[file], finding.Finding{
			Rule: f.Rule, Category: f.Category, Message: f.Message, Pos: f.Pos, End: f.End, Flow: f.Flow,
			Fixes: localFix(&f), Suggestion: suggest(&f), Tier: f.Tier, Cause: f.Cause, ServiceCalls: f.ServiceCalls,
		})
	}
	for list := range maps.Values(m.Findings) {
		edit.Apart(list)
	}
	m.Omissions = append(withheld, m.describeLinked(cfg, res.Analyzed)...)
	m.Problems, m.Notice, m.Warnings = res.Problems, notice(cfg, res.Problems), res.Warnings
	return m, nil
}

// suggester returns a function that says how to repair a finding of a run with cfg.
func suggester(cfg runner.Config) func(*finding.Finding) string {
	if cfg.MoreSettings.DescribesCode() { // the command lacks them, so it may have neither the finding nor its fix
		return (*finding.Finding).SuggestWithoutCommand
	}
	cfg.ShellDir = "" // the driver caches its messages for all directories, and an ID needs no -C
	flags := cfg.Flags()
	return func(f *finding.Finding) string {
		flags.Patterns = cfg.PatternsFor(f.Package, f.Pos.Filename)
		return flags.Render(f.Suggest())
	}
}

// checkChange returns an error if the changed files could not be checked, for a cause outside them.
// The driver reports the errors in those files itself.
func checkChange(cfg runner.Config, res *runner.Result, changed []string) error {
	problems := res.ProblemsOf(changed)
	isInChange := func(p runner.Problem) bool { return p.Missing == "" && slices.Contains(changed, p.File) }
	if len(changed) == 0 || slicex.Count(problems, isInChange) == len(problems) {
		return nil
	}
	cause := summarize(cfg, problems)
	if advice := res.LoadAdvice(cfg, changed); advice != "" {
		cause += "; " + report.Printable(advice)
	}
	return fmt.Errorf("%w: %s", ErrUnchecked, cause)
}

// MoveToServices moves each finding in shared code that the driver does not show to the first call of
// a service that it does. shows is asked about the directories of the analyzed packages.
func (m *Module) MoveToServices(paths relpath.Paths, shows func(dir string) bool) {
	isShown := func(pos token.Position) bool {
		p, isAnalyzed := m.Packages[filepath.Dir(pos.Filename)]
		return isAnalyzed && shows(p.Dir)
	}
	placed := map[string][]finding.Finding{}
	for _, file := range slices.Sorted(maps.Keys(m.Findings)) {
		for _, f := range m.Findings[file] {
			i := slices.IndexFunc(f.ServiceCalls, func(call finding.ServiceCall) bool { return isShown(call.Pos) })
			if i >= 0 && !isShown(f.Pos) {
				f.Message = fmt.Sprintf("at %s:%d, %s", paths.Show(f.Pos.Filename), f.Pos.Line, f.Message)
				f.Pos, f.End, f.Fixes = f.ServiceCalls[i].Pos, token.Position{}, nil
			}
			placed[f.Pos.Filename] = append(placed[f.Pos.Filename], f)
		}
	}
	m.Findings = placed
}

// FoldHelpers reports each faulty helper once, as the command does. Unless the driver is known to show
// all packages, each package keeps a finding of its own, since it may be the only one that is shown.
func (m *Module) FoldHelpers(showsAll bool) {
	groups := map[string][]finding.Finding{}
	for file, list := range m.Findings {
		scope := filepath.Dir(file)
		if showsAll {
			scope = ""
		}
		groups[scope] = append(groups[scope], list...)
	}
	clear(m.Findings)
	for _, list := range groups {
		finding.Sort(list)
		for _, f := range runner.FoldHelpers(list) {
			file := f.Pos.Filename
			m.Findings[file] = append(m.Findings[file], f)
		}
	}
}

// localFix returns the first safe fix of f that a driver can apply in full, if any.
func localFix(f *finding.Finding) []finding.Fix {
	for _, fix := range f.FixesOf(finding.Safe) {
		needsMigration := fix.Column != nil || fix.Key != nil
		editsOtherFile := slices.ContainsFunc(fix.Edits, func(e finding.Edit) bool {
			return e.File != f.Pos.Filename
		})
		if !needsMigration && !editsOtherFile {
			return []finding.Fix{{Message: fix.Message, Edits: fix.Edits, Applicability: finding.Safe}}
		}
	}
	return nil
}

func notice(cfg runner.Config, problems []runner.Problem) string {
	if len(problems) == 0 {
		return ""
	}
	return "some code was not checked, so findings may be missing: " + summarize(cfg, problems)
}

func summarize(cfg runner.Config, problems []runner.Problem) string {
	first := problems[0].Message
	if p := problems[0]; p.File != "" {
		first = fmt.Sprintf("%s:%d: %s", cfg.Paths().Show(p.File), max(p.Line, 1), first)
	}
	if len(problems) > 1 {
		first += fmt.Sprintf(" (and %d more)", len(problems)-1)
	}
	return report.Printable(first)
}

// Unread returns the files that m did not analyze, other than tests.
func (m *Module) Unread(files []string) []string {
	return slices.DeleteFunc(slices.Clone(files), func(file string) bool {
		return isTest(file) || slices.Contains(m.Packages[filepath.Dir(file)].Files, file)
	})
}
