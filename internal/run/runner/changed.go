package runner

import (
	"errors"
	"go/token"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/relpath"
	"github.com/deliverylint/deliverylint/internal/base/repo"
	"github.com/deliverylint/deliverylint/internal/base/textfile"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/front/load"
	"github.com/deliverylint/deliverylint/internal/know/migration"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// changedJobs returns a job for each module with a changed file, and for each that uses one. The
// whole module is loaded, since an interface may be implemented anywhere in it.
func changedJobs(cfg Config) ([]job, error) {
	if len(cfg.Patterns) == 0 {
		return nil, errors.New("-changed wants the names of files")
	}
	files := map[string][]string{}
	var roots []string
	for _, name := range cfg.Patterns {
		name = cfg.Abs(name)
		for _, r := range slices.Concat(modulesOf(cfg, name), modulesLinkingTo(cfg, name)) {
			if files[r] == nil {
				roots = append(roots, r)
			}
			files[r] = append(files[r], name)
		}
	}
	slices.Sort(roots)
	var list []job
	for _, r := range roots {
		j := cfg.newJob(r)
		j.changed = files[r]
		list = append(list, j)
	}
	return list, nil
}

// modulesOf returns the roots of the modules on which a changed file bears.
func modulesOf(cfg Config, name string) []string {
	dir := filepath.Dir(name)
	switch root := textfile.ModuleRoot(dir); {
	case filepath.Base(name) == "go.work":
		return cfg.repository().Workspace(dir).Modules
	case root != "":
		users := slices.DeleteFunc(cfg.repository().Users(root), cfg.excludesModule)
		if cfg.repository().IsIgnored(nil, filepath.Join(root, "go.mod")) { // as the template of a module is
			return users
		}
		return append(users, root)
	case isModuleWide(name): // several modules may share it
		return repo.Modules(cfg.Dir)
	}
	return nil
}

// modulesLinkingTo returns the roots of the other modules that can import a changed file through a symbolic link.
func modulesLinkingTo(cfg Config, name string) (roots []string) {
	for _, root := range cfg.repository().All() {
		if relpath.IsGoFile(name) && root != ModuleRoot(filepath.Dir(name)) && cfg.repository().LinksTo(root, name) && !cfg.excludesModule(root) {
			roots = append(roots, root)
		}
	}
	return roots
}

// isModuleWide reports whether a file is a migration or a go.work file, or holds settings or answers.
func isModuleWide(name string) bool {
	base := filepath.Base(name)
	return migration.IsFileName(base) || base == "go.work" || strings.HasPrefix(base, ".deliverylint")
}

// affected returns the packages in which the changed files may cause a finding: their own, those
// that import them, and those that they import, since main sets up the handlers and relays of others.
// A migration, and any file but Go code at the module root, affects every package.
// The result is nil if j has no changed files.
func (j job) affected(res *load.Result) map[string]bool {
	if j.changed == nil {
		return nil
	}
	var changed []string
	isOwn, graph := map[string]bool{}, maps.Clone(res.Imports)
	for _, p := range res.Packages {
		if !p.IsOwn() {
			continue
		}
		affects := func(name string) bool {
			dir := filepath.Dir(name)
			return dir == p.Dir || isModuleWide(name) || !relpath.IsGoFile(name) && dir == p.ModuleDir
		}
		if slices.ContainsFunc(j.changed, affects) {
			changed = append(changed, p.Path)
		}
		isOwn[p.Path] = true
		if p.ForTest != "" { // with -test, the imports of a test count too
			graph[p.Path] = slices.Concat(graph[p.Path], p.Imports)
		}
	}
	out := map[string]bool{}
	for _, path := range slices.Concat(graph.Below(changed...), graph.Above(changed...)) {
		if isOwn[path] {
			out[path] = true
		}
	}
	return out
}

// addRunThrough adds to affected the packages of the sites that are reached through a changed file.
// A consumer that is given its handlers need not import them.
func (j job) addRunThrough(affected map[string]bool, sites []verdict.Result) {
	isChanged := func(call token.Position) bool { return slices.Contains(j.changed, call.Filename) }
	for _, s := range sites {
		if s.Verdict == verdict.Unsafe && slices.ContainsFunc(s.Calls, isChanged) {
			affected[s.Package] = true
		}
	}
}

// onlyIn leaves out the findings of other packages.
func onlyIn(affected map[string]bool, found []finding.Finding) []finding.Finding {
	if affected == nil {
		return found
	}
	return slices.DeleteFunc(found, func(f finding.Finding) bool { return !affected[f.Package] })
}
