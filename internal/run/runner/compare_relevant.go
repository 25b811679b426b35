package runner

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"

	"github.com/deliverylint/deliverylint/internal/base/relpath"
	"github.com/deliverylint/deliverylint/internal/base/textfile"
	"github.com/deliverylint/deliverylint/internal/front/load"
	"github.com/deliverylint/deliverylint/internal/know/migration"
	"github.com/deliverylint/deliverylint/internal/run/settings"
)

// affectedJobs returns the jobs whose results the changed files can affect. A pattern
// such as ./... includes nested modules here, since a commit may change any of them.
func affectedJobs(ctx context.Context, cfg Config, changed []string) ([]job, []load.Error, error) {
	top, kinds, embedded := cfg.RepoPaths().Root, map[string]inputKind{}, textfile.EmbedIndex{}
	for _, file := range changed {
		if kinds[file] = kindOfInput(top, file); kinds[file] == notInput && embedded.Embeds(file) {
			kinds[file] = moduleInput
		}
	}
	changed = slices.DeleteFunc(changed, func(file string) bool { return kinds[file] == notInput })
	wantsAll := len(cfg.RequireRepaired) > 0 // the findings may be in a module that nobody has touched
	if len(changed) == 0 && !wantsAll {
		return nil, nil, nil
	}
	cfg, nested := withNestedModules(cfg)
	list, unread, err := jobs(ctx, cfg)
	if err != nil {
		return nil, nil, err
	}
	for _, j := range nested {
		if !slices.ContainsFunc(list, func(other job) bool { return other.dir == j.dir }) {
			list = append(list, j)
		}
	}
	return slices.DeleteFunc(list, func(j job) bool {
		modules := j.localModules(cfg)
		return !wantsAll && !slices.ContainsFunc(changed, func(file string) bool { return j.reads(modules, file, kinds[file]) })
	}), unread, nil
}

// withNestedModules extends a run to the modules below its patterns, at which the go command
// stops. It adds a pattern for those of the workspace, and returns a job for each of the others.
func withNestedModules(cfg Config) (_ Config, nested []job) {
	set, err := cfg.Settings()
	if cfg.Changed || err != nil { // a job reports invalid settings
		return cfg, nil
	}
	if len(cfg.Patterns) == 0 {
		cfg.Patterns = []string{everything}
	}
	trees := cfg.trees()
	for _, module := range load.ModulesBelow(cfg.Dir) {
		if !insideAny(trees, module) || set.Excludes(filepath.Join(module, "go.mod"), ModuleRoot(cfg.Dir)) {
			continue
		}
		work := workFile(module, cfg.Env)
		used, _ := load.UsedModules(work) // loading reports a bad file
		j := job{dir: module, patterns: []string{everything}, whole: true}
		switch {
		case !slices.Contains(used, module):
			j.outsideWorkspace = work != ""
			nested = append(nested, j)
		case work == workFile(cfg.Dir, cfg.Env):
			cfg.Patterns = slices.Concat(cfg.Patterns, below(cfg.Dir, module, []string{module}, everything))
		case textfile.ModuleRoot(cfg.Dir) != "", insideAny(used, filepath.Dir(module)):
			nested = append(nested, j) // jobs finds another workspace only outside a module, and only its outer modules
		}
	}
	return cfg, nested
}

// trees returns the directories that the patterns include with everything below them.
func (cfg Config) trees() (dirs []string) {
	if len(cfg.Patterns) == 0 {
		return []string{cfg.Dir}
	}
	for _, pattern := range cfg.Patterns {
		if dir, ok := strings.CutSuffix(pattern, "/..."); ok && (isLocal(pattern) || filepath.IsAbs(pattern)) {
			dirs = append(dirs, filepath.Clean(cfg.Abs(dir)))
		}
	}
	return dirs
}

// An inputKind says which modules a file can affect.
type inputKind uint8

const (
	notInput     inputKind = iota
	moduleInput            // its module, and those that use it
	subtreeInput           // the modules at and below its directory
	repoInput              // all, since migrations are searched in the whole repository
)

func kindOfInput(top, file string) inputKind {
	name := filepath.Base(file)
	dirs := strings.Split(strings.TrimPrefix(filepath.Dir(file), top), string(filepath.Separator))
	switch {
	case slices.Contains(dirs, "testdata"), strings.HasSuffix(name, "_test.go"):
		return notInput
	case filepath.Ext(name) == ".go", name == "go.mod", name == "go.sum":
		return moduleInput
	case name == "go.work", settings.IsFileName(name):
		return subtreeInput
	case migration.IsFileName(name):
		return repoInput
	}
	return notInput
}

// reads reports whether a file is an input of j, which loads the given modules.
func (j job) reads(modules []string, file string, kind inputKind) bool {
	dir := filepath.Dir(file)
	switch kind {
	case moduleInput:
		return slices.Contains(modules, ModuleRoot(dir))
	case subtreeInput:
		return relpath.Within(dir, ModuleRoot(j.configDir()))
	}
	return kind == repoInput
}

// localModules returns the roots of j's module, of its workspace's modules, and of the
// directories that replace their requirements.
func (j job) localModules(cfg Config) []string {
	cfg.Dir, cfg.Env = j.dir, j.environ(cfg)
	main := append(workspaceModules(cfg), ModuleRoot(j.dir))
	roots := slices.Clone(main)
	for _, root := range main {
		data, _ := os.ReadFile(filepath.Join(root, "go.mod")) // loading reports a bad file
		if file, err := modfile.Parse("go.mod", data, nil); err == nil {
			roots = append(roots, replacementDirs(root, file.Replace)...)
		}
	}
	work := workFile(cfg.Dir, cfg.Env)
	data, _ := os.ReadFile(work) // there may be none
	if file, err := modfile.ParseWork(work, data, nil); err == nil {
		roots = append(roots, replacementDirs(filepath.Dir(work), file.Replace)...)
	}
	return roots
}

// replacementDirs returns the directories that the replace directives of a file in dir name.
func replacementDirs(dir string, list []*modfile.Replace) (dirs []string) {
	for _, r := range list {
		if modfile.IsDirectoryPath(r.New.Path) {
			dirs = append(dirs, Config{Dir: dir}.Abs(filepath.FromSlash(r.New.Path)))
		}
	}
	return dirs
}
