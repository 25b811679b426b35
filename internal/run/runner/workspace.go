package runner

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/front/load"
	"github.com/deliverylint/deliverylint/internal/run/settings"
)

// SettingsFiles returns the settings files of cfg.Dir and of the modules in its workspace.
func (cfg Config) SettingsFiles() []string {
	var files []string
	for _, dir := range append(cfg.workspace().Modules, cfg.Dir) {
		if file := cfg.SettingsPath(dir); file != "" && !slices.Contains(files, file) {
			files = append(files, file)
		}
	}
	return files
}

// AnswersFiles returns the answers files of cfg.Dir and of the modules in its workspace.
func (cfg Config) AnswersFiles() []string {
	var files []string
	for _, dir := range append(cfg.workspace().Modules, cfg.Dir) {
		if file := settings.FindAnswers(dir); file != "" && !slices.Contains(files, file) {
			files = append(files, file)
		}
	}
	return files
}

// moduleOf returns the root of the module of the user that contains pkg, or else that of j.
func (j job) moduleOf(res *load.Result, pkg string) string {
	for _, p := range res.Packages {
		if p.IsOwn() && p.Path == pkg {
			return p.ModuleDir
		}
	}
	return ModuleRoot(j.dir)
}

// sharesSettings reports whether the settings that apply in dir also apply to another module.
func (cfg Config) sharesSettings(dir string) bool {
	modules := cfg.repository().All()
	if cfg.SettingsFile != "" || cfg.MoreSettings.Text != "" { // they apply to the run
		modules, _, _ = cfg.reachableModules()
	}
	return slices.ContainsFunc(modules, func(other string) bool {
		return other != ModuleRoot(dir) && cfg.SettingsPath(other) == cfg.SettingsPath(dir)
	})
}
