package shares

import (
	"crypto/sha256"
	"go/token"
	"os"

	"golang.org/x/tools/go/analysis"

	"github.com/deliverylint/deliverylint/analyzers"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// Analyzers returns an analyzer for each rule, which only calls run. They use no facts,
// so a driver does not run them on dependencies.
func Analyzers(run func(*analysis.Pass) error) []*analysis.Analyzer {
	list := []*analysis.Analyzer{{Name: finding.DirectiveRule, Doc: "report ignore comments and annotations that are malformed or unused"}}
	for _, r := range analyzers.All() {
		list = append(list, &analysis.Analyzer{Name: r.Name, Doc: r.Analyzer.Doc})
	}
	for _, a := range list {
		a.Run = func(pass *analysis.Pass) (any, error) { return nil, run(pass) }
	}
	return list
}

// Report reports the findings in files that belong to the rule of pass.
func (m *Module) Report(pass *analysis.Pass, files []string) error {
	return m.report(pass, files, func(rule string) bool { return rule == pass.Analyzer.Name })
}

// ReportAll reports the findings of every rule in files.
func (m *Module) ReportAll(pass *analysis.Pass, files []string) error {
	return m.report(pass, files, func(string) bool { return true })
}

// report adds the files to pass.Fset, since the driver may have parsed only what cgo made
// of them, and has applied their //line comments.
func (m *Module) report(pass *analysis.Pass, files []string, isWanted func(rule string) bool) error {
	for _, name := range files {
		var file *token.File
		var unchanged bool
		for _, f := range m.Findings[name] {
			if !isWanted(f.Rule) {
				continue
			}
			if file == nil {
				data, err := os.ReadFile(name)
				if err != nil {
					return err
				}
				file, unchanged = pass.Fset.AddFile(name, -1, len(data)), sha256.Sum256(data) == m.Sources[name]
				file.SetLinesForContent(data)
			}
			var fixes []analysis.SuggestedFix
			if unchanged && len(f.Fixes) > 0 { // in a changed file, the offsets are those of other text
				fixes = append(fixes, f.Fixes[0].Suggested(file))
			}
			pos := position(file, f.Pos)
			pass.Report(f.Diagnostic(pos, max(pos, position(file, f.End)), fixes))
		}
	}
	return nil
}

// position returns the place in file that is nearest to p.
func position(file *token.File, p token.Position) token.Pos {
	if p.Line < 1 || p.Line > file.LineCount() {
		return file.Pos(0)
	}
	return file.Pos(file.Offset(file.LineStart(p.Line)) + max(p.Column, 1) - 1)
}
