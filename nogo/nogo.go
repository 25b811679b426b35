// Package nogo provides deliverylint as one analyzer for nogo, the driver of Bazel's rules_go.
//
// The analyzer runs the rules that its settings turn on, and checks the ignore comments. Its
// results depend only on those settings, the Go files of a package and the facts of its imports.
// docs/linter/bazel.md has the setup.
package nogo

import (
	"encoding/base64"
	"errors"
	"go/ast"
	"go/types"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"golang.org/x/tools/go/analysis"

	"github.com/deliverylint/deliverylint/analyzers"
	"github.com/deliverylint/deliverylint/internal/base/repo"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/run/settings"
)

// Analyzer runs all rules. It replaces the analyzers of the single rules, and cannot run beside them.
//
// Its flag "settings" takes the text of a settings file, and "settings-base64" the encoded bytes of one.
// Their paths are relative to the working directory. An error in them fails the analysis of the user's packages.
var Analyzer = newAnalyzer()

func newAnalyzer() *analysis.Analyzer {
	l := &linter{}
	l.setSettings(nil, "")
	l.effects = engine.New(l.catalog, l.withholding)
	l.effects.Run = sealed(l.effects.Run)
	a := &analysis.Analyzer{
		Name:     "deliverylint",
		Doc:      "find messages that can be lost, applied twice or overwrite newer state",
		Requires: []*analysis.Analyzer{l.effects},
		Run:      sealed(l.run),
	}
	a.Flags.Func("settings", "the `text` of a "+settings.FileName, func(text string) error {
		l.setSettings([]byte(text), "settings")
		return nil
	})
	a.Flags.Func("settings-base64", "the `bytes` of a "+settings.FileName+", in base64", func(encoded string) error {
		data, err := base64.StdEncoding.DecodeString(encoded)
		if err == nil {
			l.setSettings(data, settings.FileName)
		}
		return err
	})
	return a
}

// A linter holds the state of an analyzer. A driver sets the flags after it has read the graph of
// analyzers, so the graph cannot depend on the settings.
type linter struct {
	effects  *analysis.Analyzer
	settings func() (*settings.Settings, error)
}

// setSettings keeps any error in text for run. If a flag fails, nogo prints its whole value for every
// package, including those of other modules. shown is the name of the text in errors.
func (l *linter) setSettings(text []byte, shown string) {
	l.settings = sync.OnceValues(func() (*settings.Settings, error) { return readSettings(text, shown) })
}

func readSettings(text []byte, shown string) (*settings.Settings, error) {
	cat, errCatalog := catalog.Builtin()
	root, errRoot := os.Getwd()
	if err := errors.Join(errCatalog, errRoot); err != nil {
		return nil, err
	}
	s := settings.New(cat, analyzers.All())
	s.Seal(root)
	if len(text) == 0 {
		return s, nil
	}
	return s, s.ReadText(text, shown)
}

func (l *linter) catalog() (*catalog.Catalog, error) {
	s, err := l.settings()
	if err != nil {
		return catalog.Builtin() // run reports the error
	}
	return s.Catalog, nil
}

func (l *linter) withholding(model *repo.Model, root string) finding.Withholding {
	s, _ := l.settings() // only rules ask, and none runs after an error
	return s.Withholding(model, root)
}

func (l *linter) run(pass *analysis.Pass) (any, error) {
	s, err := l.settings()
	if err != nil {
		if !engine.IsOwn(pass) {
			err = nil
		}
		return nil, err
	}
	if err := s.CheckFullNames(pass.Pkg); err != nil {
		return nil, err
	}
	if isComplete(pass) {
		if err := s.CheckDeclared(map[string]*types.Package{pass.Pkg.Path(): pass.Pkg}); err != nil {
			return nil, err
		}
	}
	for _, rule := range s.AnalyzersOn(l.effects) {
		if _, err := rule.Run(pass); err != nil {
			return nil, err
		}
	}
	return nil, nil
}

// isComplete reports whether pass has the declarations of its import path. Bazel also compiles a part of a
// package under that path, such as a go_proto_library, or a go_test that embeds no library.
func isComplete(pass *analysis.Pass) bool {
	return slices.ContainsFunc(pass.Files, func(f *ast.File) bool {
		name := pass.Fset.PositionFor(f.FileStart, false).Filename
		if cwd, err := os.Getwd(); err == nil {
			name = strings.TrimPrefix(name, cwd+string(filepath.Separator))
		}
		_, isOutput := engine.CutBazelOutput(name)
		return !isOutput && !strings.HasSuffix(name, "_test.go")
	})
}

// sealed returns run without access to files, even under a driver that offers it. See [engine.New].
func sealed(run func(*analysis.Pass) (any, error)) func(*analysis.Pass) (any, error) {
	return func(pass *analysis.Pass) (any, error) {
		without := *pass
		without.ReadFile = nil
		return run(&without)
	}
}
