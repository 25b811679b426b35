package runner

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/phrase"
	"github.com/deliverylint/deliverylint/internal/base/repo"
)

// This file finds the modules that a run leaves out. The go command stops at module boundaries, so
// here ./... skips the worker without a word:
//
//	go.mod
//	worker/go.mod
//
// It also skips a module that the go.work file does not list.

// unreadModulesWarnings describes the modules that the patterns seem to include, but no job has read.
func (res *Result) unreadModulesWarnings(cfg Config, list []job) (warnings []string) {
	if cfg.Changed || cfg.Compare != "" || cfg.named != nil { // such a run is not meant to cover every module
		return nil
	}
	var nested, omitted []string
	for _, module := range res.unreadModules(cfg, list) {
		if cfg.repository().Module(module).IsOmitted {
			omitted = append(omitted, cfg.show(module))
		} else {
			nested = append(nested, cfg.show(module))
		}
	}
	if len(nested) > 0 {
		warnings = append(warnings, fmt.Sprintf("%s not read: %s (run deliverylint there, or add to paths.exclude)",
			phrase.Count(len(nested), "nested module"), phrase.Abbreviate(nested)))
	}
	if len(omitted) > 0 {
		warnings = append(warnings, fmt.Sprintf("%s not read: %s (add to go.work or to paths.exclude, or run there with GOWORK=off)",
			phrase.Count(len(omitted), "module"), phrase.Abbreviate(omitted)))
	}
	return warnings
}

// unreadModules returns the roots of the modules below the patterns that were neither read nor excluded by the settings.
func (res *Result) unreadModules(cfg Config, list []job) (unread []string) {
	loaded := patternTrees(list)
	// In a workspace, the jobs have only the listed modules in place of the user's patterns.
	for _, tree := range slices.Compact(slices.Concat(cfg.trees(), loaded)) {
		for _, module := range repo.Modules(tree) {
			readsOrExcludes := func(c coverage) bool {
				return c.Roots[module] || c.settings.Excludes(filepath.Join(module, "go.mod"), ModuleRoot(tree))
			}
			hasOwnPattern := slices.Contains(loaded, module)
			if !hasOwnPattern && !slices.ContainsFunc(res.covered, readsOrExcludes) && !slices.Contains(unread, module) {
				unread = append(unread, module)
			}
		}
	}
	return unread
}

// patternTrees returns the absolute DIR of each pattern DIR/... of the jobs.
func patternTrees(list []job) (trees []string) {
	for _, j := range list {
		for _, pattern := range j.patterns {
			if dir, ok := strings.CutSuffix(pattern, "/..."); ok && namesDirectory(pattern) {
				trees = append(trees, filepath.Clean(Config{Dir: j.dir}.Abs(dir)))
			}
		}
	}
	return trees
}
