package runner

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/relpath"
	"github.com/deliverylint/deliverylint/internal/base/repo"
	"github.com/deliverylint/deliverylint/internal/front/load"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/run/settings"
)

// A job is the analysis of one module: the directory to run in and the patterns to load there.
// The modules of a workspace have a job each, like any others, since each has its own settings and migrations.
type job struct {
	dir      string
	patterns []string
	// whole says that the patterns name all of the module.
	whole bool
	// changed are files of the module, or of those that it shares, that have changed: only what they concern is
	// reported. nil for all.
	changed []string
	// files, if not nil, are the files that the arguments name. Only they are reported on, unless hasPackages is set.
	files []string
	// hasPackages says that the arguments name packages beside files. All is then reported on, but for the other
	// files of partialDirs, which no such argument covers, and the other test files if skipsTests is set.
	hasPackages, skipsTests bool
	partialDirs             []string
	// settingsDir, if set, is the directory whose settings apply in place of those of dir.
	settingsDir string
}

// newJob returns a job for the module at root. Without patterns, it covers all of it.
func (cfg Config) newJob(root string, patterns ...string) job {
	j := job{dir: root, patterns: patterns}
	if len(patterns) == 0 {
		j.patterns = []string{everything}
	}
	j.whole = slices.Contains(j.patterns, everything)
	// A module of the workspace that has no settings uses those of the working directory.
	if settings.Find(root) == "" && settings.Find(cfg.Dir) != "" && slices.Contains(cfg.workspace().Modules, root) {
		j.settingsDir = cfg.Dir
	}
	return j
}

// module returns the module of j.
func (j job) module(cfg Config) *repo.Module { return cfg.repository().Module(ModuleRoot(j.dir)) }

// inputs returns the roots of the modules whose directories j reads.
func (j job) inputs(cfg Config) []string { return cfg.repository().Inputs(ModuleRoot(j.dir)) }

// withholding says whether the doubtful findings of j are withheld under its settings.
func (j job) withholding(cfg Config, set *settings.Settings) finding.Withholding {
	return set.Withholding(cfg.repository(), ModuleRoot(j.dir))
}

// environ returns the environment in which the go command loads j.
func (j job) environ(cfg Config) []string {
	if j.module(cfg).IsOmitted {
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

// jobs returns a job for each module that the patterns reach. The errors are about folders that
// could not be searched for modules.
func jobs(cfg Config) ([]job, []load.Error, error) {
	cfg.progress("finding modules")
	defer cfg.progress("")
	if cfg.Changed {
		list, err := changedJobs(cfg)
		return list, nil, err
	}
	ofFiles, others := fileJobs(cfg)
	if len(ofFiles) > 0 && len(others) == 0 {
		if !cfg.filesAsPackage {
			return ofFiles, nil, nil
		}
		ofFiles, others = nil, cfg.Patterns
	}
	cfg.Patterns = others
	if err := cfg.checkPatterns(); err != nil {
		return nil, nil, err
	}
	list, unread, err := packageJobs(cfg)
	if err != nil {
		return nil, nil, err
	}
	return cfg.withFileJobs(list, ofFiles), unread, nil
}

// packageJobs is [jobs] for patterns that name packages.
func packageJobs(cfg Config) ([]job, []load.Error, error) {
	patterns := cfg.Patterns
	if len(patterns) == 0 {
		patterns = []string{everything}
	}
	roots, errs, err := cfg.reachableModules()
	if err != nil {
		return nil, nil, err
	}
	var list []job
	isPlaced := map[string]bool{}
	for _, root := range roots {
		var inner []string
		for _, pattern := range patterns {
			if meant := cfg.patternIn(root, roots, pattern); meant != "" {
				inner, isPlaced[pattern] = append(inner, meant), true
			}
		}
		if len(inner) > 0 {
			list = append(list, cfg.newJob(root, inner...))
		}
	}
	rest := slices.DeleteFunc(slices.Clone(patterns), func(pattern string) bool { return isPlaced[pattern] })
	home := ModuleRoot(cfg.Dir)
	switch isAtHome := slices.Contains(roots, home); {
	case isAtHome && !slices.ContainsFunc(list, func(j job) bool { return j.dir != home }):
		// The go command gets the patterns as they were written, and says what is wrong with them.
		return []job{{dir: cfg.Dir, patterns: patterns, whole: len(list) > 0 && list[0].whole}}, errs, nil
	case len(list) == 0, slices.ContainsFunc(rest, namesOnePackage): // emptyPatterns reports the others
		return nil, nil, fmt.Errorf("no module below %s holds %s", cfg.Dir, strings.Join(rest, " "))
	}
	return list, errs, nil
}

func namesOnePackage(pattern string) bool { return !strings.Contains(pattern, "...") }

// patternIn returns what a pattern of the user means in the module at root, or "" if it matches
// nothing there. A package belongs to the innermost of the modules that may contain it.
func (cfg Config) patternIn(root string, modules []string, pattern string) string {
	if pattern == "all" || pattern == "work" {
		return everything
	}
	file, isQuery := strings.CutPrefix(pattern, "file=")
	if !isQuery && !namesDirectory(pattern) && !(relpath.IsGoFile(pattern) && exists(cfg.Abs(pattern))) {
		return cfg.importPatternIn(root, modules, pattern)
	}
	name := filepath.Clean(cfg.Abs(file))
	switch {
	case filepath.Base(name) == "..." && relpath.Within(filepath.Dir(name), root):
		return everything
	case repo.Holder(modules, name) != root:
		return ""
	case isQuery:
		return "file=" + name
	}
	return "./" + relpath.Paths{Dir: root}.Show(name)
}

// importPatternIn is patternIn for a pattern of import paths.
func (cfg Config) importPatternIn(root string, modules []string, pattern string) string {
	path := cfg.repository().Module(root).Path
	literal, after, hasWildcard := strings.Cut(pattern, "...")
	isInner := func(other string) bool {
		inner := cfg.repository().Module(other).Path
		return len(inner) > len(path) && repo.Contains(inner, literal)
	}
	switch {
	case hasWildcard && strings.HasPrefix(path+"/", literal):
		return everything + after
	case repo.Contains(path, literal) && !slices.ContainsFunc(modules, isInner):
		return "." + strings.TrimPrefix(pattern, path)
	}
	return ""
}

// isLocal reports whether a pattern names folders and not import paths.
func isLocal(pattern string) bool {
	return pattern == "." || pattern == ".." || strings.HasPrefix(pattern, "./") || strings.HasPrefix(pattern, "../")
}

func insideAny(dirs []string, name string) bool {
	return slices.ContainsFunc(dirs, func(dir string) bool { return relpath.Within(dir, name) })
}
