package runner

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/envvar"
	"github.com/deliverylint/deliverylint/internal/base/relpath"
	"github.com/deliverylint/deliverylint/internal/base/textfile"
	"github.com/deliverylint/deliverylint/internal/front/load"
)

// job is one load: the directory to run in and the patterns to load there.
type job struct {
	dir      string
	patterns []string
	// whole says that the patterns name all of the module or workspace.
	whole bool
	// changed are files of the module that have changed: only what they concern is
	// reported. nil for all.
	changed []string
	// files, if not nil, are the only files to report on.
	files []string
	// In a workspace, the settings are those of settingsDir, and otherModules are
	// the roots of the modules that have different ones.
	settingsDir  string
	otherModules []string
	// outsideWorkspace says that the module lies below a go.work file that does not use it.
	outsideWorkspace bool
}

// environ returns the environment in which the go command loads j.
func (j job) environ(cfg Config) []string {
	if j.outsideWorkspace {
		return append(slices.Clip(cfg.Env), "GOWORK=off")
	}
	return cfg.Env
}

// configDir returns the directory whose settings apply to j.
func (j job) configDir() string { return cmp.Or(j.settingsDir, j.dir) }

// everything is the pattern for all packages below a folder.
const everything = "./..."

// SlashPatterns returns the user's patterns with forward slashes, as [Config] needs them.
// Like the go command, it accepts .\... on every system.
func SlashPatterns(patterns []string) []string {
	patterns = slices.Clone(patterns)
	for i, pattern := range patterns {
		if strings.HasPrefix(pattern, `.\`) || strings.HasPrefix(pattern, `..\`) || strings.HasSuffix(pattern, `\...`) {
			pattern = strings.ReplaceAll(pattern, `\`, "/")
		}
		patterns[i] = filepath.ToSlash(pattern)
	}
	return patterns
}

// jobs are the loads that the patterns ask for: one where dir lies in a module
// or workspace, else one for each module below dir. The errors are folders that
// could not be searched for modules.
func jobs(ctx context.Context, cfg Config) ([]job, []load.Error, error) {
	cfg.progress("finding modules")
	defer cfg.progress("")
	if cfg.Changed {
		list, err := changedJobs(cfg)
		return list, nil, err
	}
	if list := fileJobs(cfg); list != nil {
		return list, nil, nil
	}
	if err := cfg.checkPatterns(); err != nil {
		return nil, nil, err
	}
	return packageJobs(ctx, cfg)
}

// packageJobs is [jobs] for patterns that name packages.
func packageJobs(ctx context.Context, cfg Config) ([]job, []load.Error, error) {
	patterns := cfg.Patterns
	if len(patterns) == 0 {
		patterns = []string{everything}
	}
	if work := workFile(cfg.Dir, cfg.Env); work != "" {
		wide, err := widen(cfg.Dir, work, patterns)
		if err != nil {
			return nil, nil, err
		}
		return splitBySettings(ctx, cfg, job{dir: cfg.Dir, patterns: wide, whole: isWhole(cfg.Dir, filepath.Dir(work), patterns)}), nil, nil
	}
	roots, errs, err := modules(cfg.Dir, cfg.Env)
	if err != nil {
		return nil, nil, err
	}
	if len(roots) == 1 && roots[0] == cfg.Dir {
		return []job{{dir: cfg.Dir, patterns: patterns, whole: isWhole(cfg.Dir, ModuleRoot(cfg.Dir), patterns)}}, errs, nil
	}
	var list []job
	for _, root := range roots {
		inner := cfg
		inner.Dir, inner.Patterns = root, patternsIn(cfg.Dir, root, patterns)
		switch {
		case len(inner.Patterns) == 0:
		case workFile(root, cfg.Env) == "":
			list = append(list, job{dir: root, patterns: inner.Patterns, whole: isWhole(root, root, inner.Patterns)})
		default:
			more, _, err := packageJobs(ctx, inner)
			if err != nil {
				errs = append(errs, load.Error{Message: OneLine(err)})
			}
			list = append(list, more...)
		}
	}
	if len(list) == 0 {
		return nil, nil, fmt.Errorf("no module below %s holds %s", cfg.Dir, strings.Join(patterns, " "))
	}
	return list, errs, nil
}

// isWhole reports whether patterns in dir name all packages below root.
func isWhole(dir, root string, patterns []string) bool {
	return dir == root && slices.Contains(patterns, everything)
}

// workFile is the go.work file in force, "" if there is none.
func workFile(dir string, environ []string) string {
	switch set := envvar.Get(environ, "GOWORK"); set {
	case "off":
		return ""
	case "":
		if r := textfile.WorkspaceRoot(dir); r != "" {
			return filepath.Join(r, "go.work")
		}
		return ""
	default:
		return set
	}
}

// widen replaces a pattern such as ./... in a folder above a workspace's
// modules, which the go command doesn't take, by one for each module below it.
func widen(dir, work string, patterns []string) ([]string, error) {
	used, err := load.UsedModules(work)
	if err != nil {
		return nil, err
	}
	var wide []string
	for _, pattern := range patterns {
		folder, ok := strings.CutSuffix(pattern, "/...")
		if !ok || !isLocal(pattern) || insideAny(used, filepath.Join(dir, folder)) {
			wide = append(wide, pattern)
			continue
		}
		wide = append(wide, below(dir, filepath.Join(dir, folder), used, pattern)...)
	}
	return wide, nil
}

// below gives a pattern for each module below a folder; the pattern itself if
// there are none, for the go command to complain about.
func below(dir, folder string, modules []string, pattern string) []string {
	var list []string
	for _, m := range modules {
		if !relpath.Within(folder, m) {
			continue
		}
		if rel, err := filepath.Rel(dir, m); err == nil {
			list = append(list, "./"+filepath.ToSlash(rel)+"/...")
		}
	}
	if len(list) == 0 {
		return []string{pattern}
	}
	return list
}

// patternsIn says what patterns written in dir mean in the module at root.
func patternsIn(dir, root string, patterns []string) []string {
	var list []string
	for _, pattern := range patterns {
		if !isLocal(pattern) {
			list = append(list, pattern)
			continue
		}
		folder, deep := strings.CutSuffix(pattern, "/...")
		folder = filepath.Join(dir, folder)
		switch {
		case deep && relpath.Within(folder, root):
			list = append(list, everything)
		case relpath.Within(root, folder):
			rel, err := filepath.Rel(root, folder)
			if err != nil {
				continue
			}
			rel = "./" + filepath.ToSlash(rel)
			if deep {
				rel += "/..."
			}
			list = append(list, rel)
		}
	}
	return list
}

// isLocal reports whether a pattern names folders and not import paths.
func isLocal(pattern string) bool {
	return pattern == "." || pattern == ".." || strings.HasPrefix(pattern, "./") || strings.HasPrefix(pattern, "../")
}

func insideAny(dirs []string, name string) bool {
	return slices.ContainsFunc(dirs, func(dir string) bool { return relpath.Within(dir, name) })
}
