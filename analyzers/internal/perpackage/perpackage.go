// Package perpackage adapts rules to drivers that analyze one package at a time.
package perpackage

import (
	"fmt"
	"go/types"
	"os"
	"slices"
	"sync"

	"golang.org/x/tools/go/analysis"

	"github.com/deliverylint/deliverylint/internal/base/crash"
	"github.com/deliverylint/deliverylint/internal/base/phrase"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// A Checker runs a rule on the program of a pass.
type Checker = func(*check.Pass)

// printNotice tells the user that findings may be missing. It is called only for main
// packages, because drivers such as nogo start a process for every package. It is not a
// diagnostic, which would fail their build.
var printNotice = sync.OnceFunc(func() {
	fmt.Fprintln(os.Stderr, "deliverylint: this driver analyzes one package at a time and may miss findings; the deliverylint command reads the whole module")
})

// NewRule makes the analyzer of a rule for the drivers that go package by package:
// it checks what the summary analyzer effects has made of the package.
func NewRule(name, doc string, effects *analysis.Analyzer, run Checker, fixes fix.Fixer) *analysis.Analyzer {
	selected := &selection{rule: name}
	a := &analysis.Analyzer{
		Name:     name,
		Doc:      doc,
		Requires: []*analysis.Analyzer{effects},
		Run: func(pass *analysis.Pass) (_ any, err error) {
			defer crash.Recover(&err)
			p, ok := pass.ResultOf[effects].(*engine.Result)
			if !ok {
				return nil, fmt.Errorf("%s: no summaries", name)
			}
			if err := p.Err(); err != nil {
				return nil, err
			}
			if pass.Pkg.Name() == "main" && len(p.IR.Funcs) > 0 {
				printNotice()
			}
			found := withhold(pass, selected.findings(run, p))
			if fixes != nil && len(found) > 0 {
				sources := edit.Package{Fset: pass.Fset, Files: pass.Files, Types: pass.Pkg, Info: pass.TypesInfo, Read: fileReader(pass), Inbox: edit.Inboxes(slices.Concat(pass.Pkg.Imports(), []*types.Package{pass.Pkg}))}
				sources.Module = &edit.Module{Packages: []*edit.Package{&sources}, IsSealed: p.IR.Files.IsSealed}
				facts.Attach(sources.Module, p)
				edit.SetFindings(sources.Module, found)
				for i := range found {
					if err := fix.Suggest(&sources, fixes, &found[i]); err != nil {
						// Returning the error would discard the package's findings.
						found[i].Message += "; " + err.Error()
					}
				}
				edit.Apart(found)
			}
			finding.Report(pass, found)
			return nil, nil
		},
	}
	a.Flags.Var(selected, "also", "also report these `categories`, separated by commas, or all")
	return a
}

// withhold returns the findings that are not withheld, and tells the user how many others no comment accepts.
func withhold(pass *analysis.Pass, found []finding.Finding) []finding.Finding {
	if withheld := slices.DeleteFunc(slices.Clone(found), func(f finding.Finding) bool { return !finding.IsWithheld(f) }); len(withheld) > 0 {
		n, counting := 0, *pass
		counting.Report = func(analysis.Diagnostic) { n++ }
		if finding.Report(&counting, withheld); n > 0 {
			const format = "deliverylint: note: %s: %s of %s hidden; " + finding.HowToShowWithheld + "\n"
			fmt.Fprintf(os.Stderr, format, pass.Pkg.Path(), phrase.Count(n, "low-confidence finding"), found[0].Rule)
		}
	}
	return slices.DeleteFunc(found, finding.IsWithheld)
}

// fileReader returns the driver's function for reading source files. nogo has none, but its
// sandbox holds the files of the package.
func fileReader(pass *analysis.Pass) func(name string) ([]byte, error) {
	if pass.ReadFile == nil {
		return os.ReadFile
	}
	return pass.ReadFile
}
