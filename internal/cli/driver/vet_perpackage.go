package driver

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"

	"golang.org/x/tools/go/analysis/unitchecker"

	"github.com/deliverylint/deliverylint/analyzers"
	"github.com/deliverylint/deliverylint/internal/base/cache"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/run/runner"
	"github.com/deliverylint/deliverylint/internal/run/settings"
)

// vetPackage analyzes a unit from its own source and the facts of its imports. It
// returns only if the settings are invalid.
func vetPackage(unit *unitchecker.Config) error {
	cat, err := catalog.Builtin()
	if err != nil {
		return fmt.Errorf("reading the library catalog: %w", err)
	}
	s := settings.New(cat, analyzers.All())
	if unit.ModuleVersion == "" {
		if file := settings.Find(unit.Dir); file != "" {
			if err := s.ReadFile(file, file); err != nil {
				return err
			}
		}
		if err := s.ReadAnswers(unit.Dir, filepath.ToSlash); err != nil {
			return err
		}
	}
	unitchecker.Main(s.Analyzers()...)
	return nil
}

// vetVersion prints the tool's version. The go command caches the results of
// -perpackage under it, so it covers the settings and answers.
func vetVersion(env Env) error {
	tool, err := cache.ToolID()
	if err != nil {
		return fmt.Errorf("reading the program: %w", err)
	}
	h := sha256.New()
	h.Write(tool)
	cfg := runner.Config{Dir: env.Dir, Env: env.Environ}
	for _, name := range append(cfg.SettingsFiles(), cfg.AnswersFiles()...) {
		data, err := os.ReadFile(name)
		if err != nil {
			return fmt.Errorf("telling the version: %w", err)
		}
		h.Write(data)
	}
	_, err = fmt.Fprintf(env.Stdout, "deliverylint version devel buildID=%02x\n", h.Sum(nil))
	return err
}
