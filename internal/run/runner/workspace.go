package runner

import (
	"context"
	"slices"

	"github.com/deliverylint/deliverylint/internal/front/load"
	"github.com/deliverylint/deliverylint/internal/run/settings"
)

// splitBySettings returns a copy of the workspace job j for each settings file
// among its modules. Every copy loads all the patterns, so that calls between the
// modules are resolved, but reports only on its own modules.
func splitBySettings(ctx context.Context, cfg Config, j job) []job {
	if cfg.SettingsFile != "" || len(cfg.SettingsFiles()) == 0 {
		return []job{j}
	}
	var list []job
	used := workspaceModules(cfg)
	targets := load.TargetModules(ctx, load.Config{Dir: j.dir, Patterns: j.patterns, Tags: cfg.Tags, Env: cfg.Env})
	for _, module := range targets {
		dir := module
		if !slices.Contains(used, module) || settings.Find(module) == "" {
			dir = j.dir
		}
		i := slices.IndexFunc(list, func(other job) bool { return settings.Find(other.settingsDir) == settings.Find(dir) })
		if i < 0 {
			i, list = len(list), append(list, j)
			list[i].settingsDir, list[i].otherModules = dir, slices.Clone(targets)
		}
		list[i].otherModules = slices.DeleteFunc(list[i].otherModules, func(m string) bool { return m == module })
	}
	if len(list) == 0 {
		return []job{j} // loading reports what is wrong with the patterns
	}
	return list
}

// dropOtherModules removes the targets and errors that another job reports.
func (j job) dropOtherModules(res *load.Result) {
	dropped := map[string]bool{}
	for _, p := range res.Packages {
		if p.Target && slices.Contains(j.otherModules, p.ModuleDir) {
			p.Target, dropped[p.Path] = false, true
		}
	}
	res.Errors = slices.DeleteFunc(res.Errors, func(e load.Error) bool { return dropped[e.Package] })
}

// SettingsFiles returns the settings files of cfg.Dir and of the modules in its workspace.
func (cfg Config) SettingsFiles() []string {
	var files []string
	for _, dir := range append(workspaceModules(cfg), cfg.Dir) {
		if file := cfg.SettingsPath(dir); file != "" && !slices.Contains(files, file) {
			files = append(files, file)
		}
	}
	return files
}

// AnswersFiles returns the answers files of cfg.Dir and of the modules in its workspace.
func (cfg Config) AnswersFiles() []string {
	var files []string
	for _, dir := range append(workspaceModules(cfg), cfg.Dir) {
		if file := settings.FindAnswers(dir); file != "" && !slices.Contains(files, file) {
			files = append(files, file)
		}
	}
	return files
}

// workspaceModules returns the module roots of the workspace, or nil if there is no valid one.
func workspaceModules(cfg Config) []string {
	used, _ := load.UsedModules(workFile(cfg.Dir, cfg.Env))
	return used
}

// moduleOf returns the root of the main module that contains pkg, or else that of j.
func (j job) moduleOf(res *load.Result, pkg string) string {
	for _, p := range res.Packages {
		if p.Main && p.Path == pkg {
			return p.ModuleDir
		}
	}
	return ModuleRoot(j.dir)
}
