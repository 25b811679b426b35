package runner

import (
	"errors"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/front/load"
	"github.com/deliverylint/deliverylint/internal/know/migration"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// changedJobs returns a job for each module with a changed file. The whole module is
// loaded, since an interface may be implemented anywhere in it.
func changedJobs(cfg Config) ([]job, error) {
	files := map[string][]string{}
	var roots []string
	for _, name := range cfg.Patterns {
		if !filepath.IsAbs(name) {
			name = filepath.Join(cfg.Dir, name)
		}
		for _, r := range modulesOf(cfg, name) {
			if files[r] == nil {
				roots = append(roots, r)
			}
			files[r] = append(files[r], name)
		}
	}
	slices.Sort(roots)
	var list []job
	for _, r := range roots {
		list = append(list, job{dir: r, patterns: []string{everything}, whole: true, changed: files[r]})
	}
	if len(cfg.Patterns) == 0 {
		return nil, errors.New("-changed wants the names of files")
	}
	return list, nil
}

// modulesOf returns the roots of the modules on which a changed file bears.
func modulesOf(cfg Config, name string) []string {
	if r := root(filepath.Dir(name), "go.mod"); r != "" {
		return []string{r}
	}
	if isModuleWide(name) { // several modules may share it
		return load.ModulesBelow(cfg.Dir)
	}
	return nil
}

// isModuleWide reports whether a file is a migration, or holds settings or answers.
func isModuleWide(name string) bool {
	base := filepath.Base(name)
	return migration.IsFileName(base) || strings.HasPrefix(base, ".deliverylint")
}

// affected returns the packages that contain a changed file and their transitive
// importers. A migration, and any file but Go code at the module root, affects every package.
// The result is nil if j has no changed files.
func (j job) affected(res *load.Result) map[string]bool {
	if j.changed == nil {
		return nil
	}
	out := map[string]bool{}
	for _, name := range j.changed {
		dir := filepath.Dir(name)
		affectsAll := isModuleWide(name) || !isGoFile(name) && dir == j.dir
		for _, p := range res.Packages {
			if p.Main && (p.Dir == dir || affectsAll) {
				out[p.Path] = true
			}
		}
	}
	for grown := true; grown; {
		grown = false
		for _, p := range res.Packages {
			if p.Main && !out[p.Path] && slices.ContainsFunc(p.Imports, func(path string) bool { return out[path] }) {
				out[p.Path], grown = true, true
			}
		}
	}
	return out
}

// onlyIn leaves out the findings of other packages.
func onlyIn(affected map[string]bool, found []finding.Finding) []finding.Finding {
	if affected == nil {
		return found
	}
	return slices.DeleteFunc(found, func(f finding.Finding) bool { return !affected[f.Package] })
}
