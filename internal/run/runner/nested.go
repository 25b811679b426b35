package runner

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/phrase"
	"github.com/deliverylint/deliverylint/internal/front/load"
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
		if cfg.isOmittedByWorkspace(module) {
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

// isOmittedByWorkspace reports whether a go.work file is in force in a module that it does not list.
func (cfg Config) isOmittedByWorkspace(module string) bool {
	used, err := load.UsedModules(workFile(module, cfg.Env))
	isModule := func(dir string) bool { return dir == module || isSameFile(dir, module) }
	return err == nil && !slices.ContainsFunc(used, isModule)
}

func isSameFile(a, b string) bool {
	infoA, errA := os.Stat(a)
	infoB, errB := os.Stat(b)
	return errA == nil && errB == nil && os.SameFile(infoA, infoB)
}

// unreadModules returns the roots of the modules below the patterns that were neither read nor excluded by the settings.
func (res *Result) unreadModules(cfg Config, list []job) (unread []string) {
	loaded := patternTrees(list)
	// In a workspace, the jobs have only the listed modules in place of the user's patterns.
	for _, tree := range slices.Compact(slices.Concat(cfg.trees(), loaded)) {
		modules := load.ModulesBelow(tree)
		if exists(filepath.Join(tree, "go.mod")) && cfg.isOmittedByWorkspace(tree) {
			modules = slices.Insert(modules, 0, tree)
		}
		for _, module := range modules {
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
