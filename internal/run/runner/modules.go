package runner

import (
	"errors"
	"fmt"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/envvar"
	"github.com/deliverylint/deliverylint/internal/base/repo"
	"github.com/deliverylint/deliverylint/internal/base/textfile"
	"github.com/deliverylint/deliverylint/internal/front/load"
)

// repository returns the model of the repository around cfg.Dir.
func (cfg Config) repository() *repo.Model {
	if cfg.model != nil {
		return cfg.model
	}
	return repo.New(cfg.Dir, cfg.Env)
}

// workspace returns the workspace that is in force in cfg.Dir.
func (cfg Config) workspace() repo.Workspace { return cfg.repository().Workspace(cfg.Dir) }

// reachableModules returns the roots of the modules that patterns can name, with errors for
// unreadable directories. Like the go command, it stays within a workspace or module.
func (cfg Config) reachableModules() (roots []string, errs []load.Error, err error) {
	if w := cfg.workspace(); w.File != "" && !cfg.OneModule {
		return slices.Compact(slices.Sorted(slices.Values(w.Modules))), nil, w.Err
	}
	if textfile.ModuleRoot(cfg.Dir) != "" || envvar.Get(cfg.Env, "GO111MODULE") == "off" {
		return []string{ModuleRoot(cfg.Dir)}, nil, nil
	}
	roots, unread := repo.FindModules(cfg.Dir)
	for _, e := range unread {
		errs = append(errs, load.Error{Pos: token.Position{Filename: e.Path}, Message: "cannot be read: " + e.Err.Error()})
	}
	switch {
	case len(roots) > 0:
		return roots, errs, nil
	case len(errs) > 0:
		return nil, nil, fmt.Errorf("looking for modules: %s %s", errs[0].Pos.Filename, errs[0].Message)
	}
	return nil, nil, fmt.Errorf("no go.mod in %s, above it or below it", cfg.Dir)
}

// withModules adds to list a job for each of the modules that has none, unless the settings exclude it.
func (cfg Config) withModules(list []job, roots []string) []job {
	for _, root := range roots {
		if !slices.ContainsFunc(list, func(j job) bool { return ModuleRoot(j.dir) == root }) && !cfg.excludesModule(root) {
			list = append(list, cfg.newJob(root))
		}
	}
	return list
}

// excludesModule reports whether the settings of the run, or of a module around the one at root, exclude it.
func (cfg Config) excludesModule(root string) bool {
	return slices.ContainsFunc([]string{cfg.Dir, filepath.Dir(root)}, func(dir string) bool {
		set, err := cfg.settingsIn(dir) // a job reports invalid settings
		return err == nil && set.Excludes(filepath.Join(root, "go.mod"), ModuleRoot(dir))
	})
}

// modulesInTrees returns the roots of all modules below the patterns, including those at which the go command stops.
func (cfg Config) modulesInTrees() (roots []string) {
	for _, tree := range cfg.trees() {
		roots = append(roots, repo.Modules(tree)...)
	}
	return roots
}

// CheckDir returns an error unless dir is a directory.
func CheckDir(dir string) error {
	info, err := os.Stat(dir)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("no directory %s", dir)
	case err != nil:
		return err
	case !info.IsDir():
		return fmt.Errorf("%s is no directory", dir)
	}
	return nil
}
