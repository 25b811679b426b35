package runner

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/relpath"
	"github.com/deliverylint/deliverylint/internal/base/textfile"
	"github.com/deliverylint/deliverylint/internal/front/load"
	"github.com/deliverylint/deliverylint/internal/know/migration"
	"github.com/deliverylint/deliverylint/internal/run/settings"
)

// affectedJobs returns the jobs whose results the changed files can affect. A pattern
// such as ./... includes nested modules here, since a commit may change any of them. A change to
// one of these modules also brings in those that use it.
func affectedJobs(cfg Config, changed []string) ([]job, []load.Error, error) {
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
	list, unread, err := jobs(cfg)
	if err != nil {
		return nil, nil, err
	}
	list = cfg.withModules(list, cfg.modulesInTrees())
	for _, j := range list {
		root := ModuleRoot(j.dir)
		if j.whole && slices.ContainsFunc(changed, func(file string) bool { return ModuleRoot(filepath.Dir(file)) == root }) {
			list = cfg.withModules(list, cfg.repository().Users(root))
		}
	}
	return slices.DeleteFunc(list, func(j job) bool {
		modules := j.inputs(cfg)
		return !wantsAll && !slices.ContainsFunc(changed, func(file string) bool { return j.reads(cfg, modules, file, kinds[file]) })
	}), unread, nil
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
func (j job) reads(cfg Config, modules []string, file string, kind inputKind) bool {
	dir := filepath.Dir(file)
	switch kind {
	case moduleInput:
		linksTo := func(root string) bool { return cfg.repository().LinksTo(root, file) }
		return slices.Contains(modules, ModuleRoot(dir)) || slices.ContainsFunc(modules, linksTo)
	case subtreeInput:
		return relpath.Within(dir, ModuleRoot(j.configDir()))
	}
	return kind == repoInput
}
