// Package nogo provides deliverylint as one analyzer for nogo, the driver of Bazel's rules_go.
//
// The analyzer runs the rules that its settings turn on, and checks the ignore comments. Its
// results depend only on those settings, the Go files of a package and the facts of its imports.
// docs/bazel.md has the setup.
package nogo

import (
	"errors"
	"os"
	"sync"

	"golang.org/x/tools/go/analysis"

	"github.com/deliverylint/deliverylint/analyzers"
	"github.com/deliverylint/deliverylint/internal/base/repo"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/run/settings"
)

// Analyzer runs all rules. Its flag "settings" takes the text of a settings file, whose paths are
// relative to the working directory. It replaces the analyzers of the single rules, and cannot run beside them.
var Analyzer = newAnalyzer()

func newAnalyzer() *analysis.Analyzer {
	l := &linter{}
	l.settings = sync.OnceValues(func() (*settings.Settings, error) { return readSettings("") })
	l.effects = engine.New(l.catalog, l.withholding)
	l.effects.Run = sealed(l.effects.Run)
	a := &analysis.Analyzer{
		Name:     "deliverylint",
		Doc:      "find messages that can be lost, applied twice or overwrite newer state",
		Requires: []*analysis.Analyzer{l.effects},
		Run:      sealed(l.run),
	}
	a.Flags.Func("settings", "the `text` of a "+settings.FileName, l.setSettings)
	return a
}

// A linter holds the state of an analyzer. A driver sets the flags after it has read the graph of
// analyzers, so the graph cannot depend on the settings.
type linter struct {
	effects  *analysis.Analyzer
	settings func() (*settings.Settings, error)
}

func (l *linter) setSettings(text string) error {
	s, err := readSettings(text)
	l.settings = func() (*settings.Settings, error) { return s, err }
	return err
}

func readSettings(text string) (*settings.Settings, error) {
	cat, errCatalog := catalog.Builtin()
	root, errRoot := os.Getwd()
	if err := errors.Join(errCatalog, errRoot); err != nil {
		return nil, err
	}
	s := settings.New(cat, analyzers.All())
	s.Seal(root)
	if text == "" {
		return s, nil
	}
	return s, s.ReadText([]byte(text), "settings")
}

func (l *linter) catalog() (*catalog.Catalog, error) {
	s, err := l.settings()
	if err != nil {
		return nil, err
	}
	return s.Catalog, nil
}

func (l *linter) withholding(model *repo.Model, root string) finding.Withholding {
	s, _ := l.settings() // an error has ended the analysis at the catalog
	return s.Withholding(model, root)
}

func (l *linter) run(pass *analysis.Pass) (any, error) {
	s, err := l.settings()
	if err != nil {
		return nil, err
	}
	if err := s.CheckFullNames(pass.Pkg); err != nil {
		return nil, err
	}
	for _, rule := range s.AnalyzersOn(l.effects) {
		if _, err := rule.Run(pass); err != nil {
			return nil, err
		}
	}
	return nil, nil
}

// sealed returns run without access to files, even under a driver that offers it. See [engine.New].
func sealed(run func(*analysis.Pass) (any, error)) func(*analysis.Pass) (any, error) {
	return func(pass *analysis.Pass) (any, error) {
		without := *pass
		without.ReadFile = nil
		return run(&without)
	}
}
