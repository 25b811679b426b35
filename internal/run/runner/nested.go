package runner

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/phrase"
	"github.com/deliverylint/deliverylint/internal/front/load"
)

// This file finds the modules that a run leaves out because they lie inside another module. The go
// command stops at module boundaries, so here ./... skips the worker without a word:
//
//	go.mod
//	worker/go.mod

// nestedModulesWarning describes the nested modules that no job has read, or returns "" if there are none.
func (res *Result) nestedModulesWarning(cfg Config, list []job) string {
	if cfg.Changed || cfg.Compare != "" || cfg.named != nil { // such a run is not meant to cover every module
		return ""
	}
	const advice = "run deliverylint there, or add to paths.exclude"
	unread := res.unreadModules(cfg, patternTrees(list))
	switch len(unread) {
	case 0:
		return ""
	case 1:
		return fmt.Sprintf("1 nested module not read: %s (%s)", unread[0], advice)
	}
	return fmt.Sprintf("%d nested modules not read: %s (%s)", len(unread), phrase.Abbreviate(unread), advice)
}

// unreadModules returns the roots, formatted for display, of the modules below the directories trees
// that were neither read nor excluded by the settings.
func (res *Result) unreadModules(cfg Config, trees []string) (unread []string) {
	for _, tree := range trees {
		for _, module := range load.ModulesBelow(tree) {
			readsOrExcludes := func(c coverage) bool {
				return c.Roots[module] || c.settings.Excludes(filepath.Join(module, "go.mod"), ModuleRoot(tree))
			}
			hasOwnPattern := slices.Contains(trees, module)
			if hasOwnPattern || slices.ContainsFunc(res.covered, readsOrExcludes) {
				continue
			}
			if name := cfg.show(module); !slices.Contains(unread, name) {
				unread = append(unread, name)
			}
		}
	}
	return unread
}

// patternTrees returns the absolute DIR of each pattern DIR/... of the jobs.
func patternTrees(list []job) (trees []string) {
	for _, j := range list {
		for _, pattern := range j.patterns {
			namesDirectory := isLocal(pattern) || filepath.IsAbs(pattern) // and not an import path
			if dir, ok := strings.CutSuffix(pattern, "/..."); ok && namesDirectory {
				trees = append(trees, filepath.Clean(Config{Dir: j.dir}.Abs(dir)))
			}
		}
	}
	return trees
}
