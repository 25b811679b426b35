package settings

import (
	"flag"
	"go/ast"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/tools/go/analysis"

	"github.com/deliverylint/deliverylint/analyzers"
	"github.com/deliverylint/deliverylint/internal/base/crash"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// Analyzers are the rules for a driver that goes package by package, with these
// settings.
func (s *Settings) Analyzers() []*analysis.Analyzer {
	return s.AnalyzersOn(engine.New(func() (*catalog.Catalog, error) { return s.Catalog, nil }, s.Withholding))
}

// AnalyzersOn is like [Settings.Analyzers], for a summary analyzer that has the catalog of s.
func (s *Settings) AnalyzersOn(effects *analysis.Analyzer) []*analysis.Analyzer {
	list := []*analysis.Analyzer{s.directives()}
	for _, r := range s.Rules() {
		if r.New != nil {
			list = append(list, s.narrow(s.withCategories(r, r.New(effects))))
		}
	}
	if len(s.Answers.Entries) == 0 {
		return list
	}
	answered := s.answered(effects)
	for i := range list {
		list[i] = withoutAccepted(list[i], answered)
	}
	return append(list, answered)
}

// withCategories selects in a, the analyzer of r, the categories that the settings turn on. It removes
// the flag for that, so that a driver does not offer a second way to choose.
func (s *Settings) withCategories(r analyzers.Rule, a *analysis.Analyzer) *analysis.Analyzer {
	for category := range r.Tier {
		name := r.Name + "/" + category
		if s.Runs(name) && (s.wanted[name] || s.wanted[r.Name] || slices.Contains(r.Optional, category)) {
			_ = a.Flags.Set("also", category) // it accepts each category of its rule
		}
	}
	a.Flags = flag.FlagSet{}
	return a
}

// narrow is the analyzer without the findings that the settings leave out.
func (s *Settings) narrow(a *analysis.Analyzer) *analysis.Analyzer {
	some := *a
	some.Run = func(pass *analysis.Pass) (_ any, err error) {
		defer crash.Recover(&err)
		quiet := *pass
		quiet.Report = func(d analysis.Diagnostic) {
			isLeftOut := func(file string) bool { return s.isOffIn(file, d.Category) || s.Excludes(file, s.moduleOf(file)) }
			if s.Runs(d.Category) && !slices.ContainsFunc(s.pathsOf(pass.Fset.Position(d.Pos).Filename), isLeftOut) {
				pass.Report(d)
			}
		}
		return a.Run(&quiet)
	}
	return &some
}

// pathsOf returns the paths by which the settings may refer to a file of a pass. A file that Bazel
// generates has two: its own, and the one that it would have in the repository.
func (s *Settings) pathsOf(file string) []string {
	if !s.isSealed {
		return []string{file}
	}
	if !filepath.IsAbs(file) {
		file = filepath.Join(s.root, file)
	}
	if rel, err := filepath.Rel(s.root, file); err == nil {
		if source, isOutput := engine.CutBazelOutput(rel); isOutput {
			return []string{file, filepath.Join(s.root, source)}
		}
	}
	return []string{file}
}

// directives reports the ignore comments that are malformed or give no reason.
// Whether one silences nothing can't be told from one package. It skips test files, as the rules do.
func (s *Settings) directives() *analysis.Analyzer {
	return s.narrow(&analysis.Analyzer{
		Name: finding.DirectiveRule,
		Doc:  "report comments that are meant to silence a rule and don't hold",
		Run: func(pass *analysis.Pass) (any, error) {
			ignores := finding.NewIgnores(Names(s.all))
			isTest := func(f *ast.File) bool {
				return strings.HasSuffix(pass.Fset.PositionFor(f.FileStart, false).Filename, "_test.go")
			}
			ignores.Read(pass.Fset, pass.Pkg.Path(), slices.DeleteFunc(slices.Clone(pass.Files), isTest))
			finding.ReportAll(pass, ignores.Complaints(func(string, string) bool { return false }))
			return nil, nil
		},
	})
}
