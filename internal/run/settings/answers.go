package settings

import (
	"cmp"
	"fmt"
	"path/filepath"
	"reflect"
	"slices"

	"golang.org/x/tools/go/analysis"

	"github.com/deliverylint/deliverylint/internal/base/crash"
	"github.com/deliverylint/deliverylint/internal/base/textfile"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/base/yamlfile"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/run/answers"
	"github.com/deliverylint/deliverylint/internal/run/review"
)

// FindAnswers returns the answers file that applies in dir, or "". It searches as [Find] does.
func FindAnswers(dir string) string { return findAnswers(nil, dir) }

func findAnswers(overlay textfile.Overlay, dir string) string {
	return cmp.Or(search(overlay, dir, []string{answers.FileName})...)
}

// IgnoredAnswers returns the files near dir that are named like the answers file, but are not read.
func IgnoredAnswers(dir string) []string {
	return search(nil, dir, []string{".deliverylint-answers.yaml", "deliverylint-answers.yml", "deliverylint-answers.yaml", ".deliverylint.answers.yml"})
}

// AnswersPath returns the file that stores the answers for dir. A new one goes beside the
// settings or, without any, to the top of the search, where all modules find it.
func AnswersPath(dir string) string {
	_, home := searchRange(dir)
	if file := Find(dir); file != "" {
		home = filepath.Dir(file)
	}
	return cmp.Or(FindAnswers(dir), filepath.Join(home, answers.FileName))
}

// ReadAnswers reads the answers that apply in dir, if any. show formats a file name for errors.
func (s *Settings) ReadAnswers(dir string, show func(file string) string) error {
	file := findAnswers(s.Overlay, dir)
	if file == "" {
		return nil
	}
	data, err := s.Overlay.Read(file, yamlfile.MaxSize)
	if err != nil {
		return err
	}
	if s.Answers, err = answers.Read(show(file), data); err != nil {
		return err
	}
	for i, e := range s.Answers.Entries {
		if err := CheckName(s.all, e.Rule); err != nil {
			return fmt.Errorf("%s:%d: %w", s.Answers.Name, s.Answers.Line(i), err)
		}
	}
	s.read = append(append(s.read, data...), 0)
	return nil
}

// accepted holds the rule and position of the findings that were answered "fine" or "accept".
type accepted []verdict.Result

// answered returns the analyzer that reports the sites which were answered "bug". Its
// result lists those that were answered "fine" or "accept".
func (s *Settings) answered(effects *analysis.Analyzer) *analysis.Analyzer {
	return &analysis.Analyzer{
		Name:       "deliveryanswers",
		Doc:        "report the sites that were answered as bugs in " + answers.FileName,
		Requires:   []*analysis.Analyzer{effects},
		ResultType: reflect.TypeFor[accepted](),
		Run: func(pass *analysis.Pass) (_ any, err error) {
			defer crash.Recover(&err)
			program := pass.ResultOf[effects].(*engine.Result)
			run := s.packageRun(program, pass.Pkg.Path())
			reported := slices.Clone(run.Findings)
			run.Apply()
			finding.Report(pass, slices.DeleteFunc(run.Findings, func(f finding.Finding) bool {
				byRule := slices.ContainsFunc(reported, func(g finding.Finding) bool { return g.Rule == f.Rule && g.Pos == f.Pos })
				return byRule || !s.Selects(f.Name()) || s.Disables(&f) || s.Excludes(f.Pos.Filename, textfile.ModuleRoot(filepath.Dir(f.Pos.Filename)))
			}))
			return accepted(slices.DeleteFunc(run.Sites, func(r verdict.Result) bool { return r.Reasons[0].Code != verdict.AnsweredFine && !r.Suppressed })), nil
		},
	}
}

// packageRun runs the rules that have answers in a package.
func (s *Settings) packageRun(program *engine.Result, pkg string) *review.Run {
	run := &review.Run{Program: program, Partial: true}
	run.Answers = slices.DeleteFunc(slices.Clone(s.Answers.Entries), func(e answers.Entry) bool { return e.Package != pkg })
	for _, rule := range s.all {
		if hasAnswer(run.Answers, rule.Name) {
			pass := check.NewPass(rule.Name, program)
			rule.Run(pass)
			run.Sites = append(run.Sites, pass.Results()...)
			for _, f := range pass.Findings() {
				if s.Reports(&f) && !finding.IsWithheld(f) {
					run.Findings = append(run.Findings, f)
				} else {
					run.Optional = append(run.Optional, f)
				}
			}
		}
	}
	return run
}

func hasAnswer(list []answers.Entry, rule string) bool {
	return slices.ContainsFunc(list, func(e answers.Entry) bool { return e.Key().Rule == rule })
}

// withoutAccepted returns a without the findings that were answered "fine" or "accept".
func withoutAccepted(a, answered *analysis.Analyzer) *analysis.Analyzer {
	some := *a
	some.Requires = append(slices.Clip(a.Requires), answered)
	some.Run = func(pass *analysis.Pass) (any, error) {
		quiet := *pass
		quiet.Report = func(d analysis.Diagnostic) {
			pos := pass.Fset.Position(d.Pos)
			if !slices.ContainsFunc(pass.ResultOf[answered].(accepted), func(r verdict.Result) bool {
				return r.Rule == ruleOf(d.Category) && r.Site.Line == pos.Line && r.Site.Column == pos.Column && r.Site.Filename == pos.Filename
			}) {
				pass.Report(d)
			}
		}
		return a.Run(&quiet)
	}
	return &some
}
