package runner

import (
	"context"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/relpath"
	"github.com/deliverylint/deliverylint/internal/base/textfile"
	"github.com/deliverylint/deliverylint/internal/front/load"
	"github.com/deliverylint/deliverylint/internal/run/baseline"
)

// fileJobs returns a job for each module with Go files that the patterns name, and the other
// patterns. A job loads the packages that contain its files.
func fileJobs(cfg Config) (list []job, others []string) {
	for _, name := range cfg.Patterns {
		file := filepath.Clean(cfg.Abs(name))
		dir := filepath.Dir(file)
		module := textfile.ModuleRoot(dir)
		if info, err := os.Stat(file); err != nil || info.IsDir() || filepath.Ext(file) != ".go" || module == "" {
			others = append(others, name)
			continue
		}
		i := slices.IndexFunc(list, func(j job) bool { return j.dir == module })
		if i < 0 {
			i, list = len(list), append(list, job{dir: module})
		}
		list[i].files = append(list[i].files, file)
		if !slices.Contains(list[i].patterns, dir) {
			list[i].patterns = append(list[i].patterns, dir)
		}
	}
	return list, others
}

// withFileJobs adds the jobs of files to list, which has those of the packages that cfg names.
// A module keeps a single job.
func (cfg Config) withFileJobs(list, ofFiles []job) []job {
	for _, files := range ofFiles {
		i := slices.IndexFunc(list, func(j job) bool { return ModuleRoot(j.dir) == files.dir })
		if i < 0 {
			list = append(list, files)
			continue
		}
		j := &list[i]
		j.files, j.hasPackages, j.skipsTests = files.files, true, !cfg.Tests
		j.patterns = slices.Concat(j.patterns, files.patterns)
		j.partialDirs = slices.DeleteFunc(files.patterns, func(dir string) bool {
			return slices.ContainsFunc(cfg.Patterns, func(pattern string) bool { return cfg.matchesDir(pattern, files.dir, dir) })
		})
	}
	return list
}

// matchesDir reports whether a pattern of the user matches the package in dir, of the module at root.
func (cfg Config) matchesDir(pattern, root, dir string) bool {
	pattern = cfg.patternIn(root, []string{root}, pattern)
	if file, isQuery := strings.CutPrefix(pattern, "file="); isQuery || pattern == "" {
		return isQuery && filepath.Dir(file) == dir
	}
	pattern, dir = path.Join("/", pattern), path.Join("/", relpath.Paths{Dir: root}.Show(dir))
	literal, _, hasWildcard := strings.Cut(pattern, "...")
	if !hasWildcard {
		return pattern == dir
	}
	// As for the go command, x/... matches x too, and no wildcard enters a directory such as testdata.
	expr := regexp.MustCompile("^" + strings.ReplaceAll(regexp.QuoteMeta(pattern), `\.\.\.`, ".*") + "$")
	below := strings.FieldsFunc(strings.TrimPrefix(dir, path.Dir(literal)), func(r rune) bool { return r == '/' })
	return (expr.MatchString(dir) || literal == dir+"/" && pattern == literal+"...") && !slices.ContainsFunc(below, isSkippedName)
}

// hasFilePackage reports whether a baseline was written from file arguments that
// were loaded as a package of their own. Its fingerprints match only such a load.
func hasFilePackage(known *baseline.File) bool {
	return known != nil && slices.ContainsFunc(known.Entries, func(e baseline.Entry) bool { return e.Package == "command-line-arguments" })
}

// reportsOn reports whether j reports the results in file.
func (j job) reportsOn(file string) bool {
	return slices.Contains(j.files, file) || j.reportsOnAll(filepath.Dir(file)) && !(j.skipsTests && isTestFile(file))
}

// reportsOnAll reports whether the results of j in dir are not limited to the files that the arguments name.
func (j job) reportsOnAll(dir string) bool {
	return j.files == nil || j.hasPackages && !slices.Contains(j.partialDirs, dir)
}

func isTestFile(name string) bool { return strings.HasSuffix(name, "_test.go") }

// loadFiles loads the packages of j's files. Files that build constraints exclude,
// or that share a directory with other programs, form a package of their own, as
// they do for go run.
func (j job) loadFiles(ctx context.Context, cfg load.Config) (*load.Result, error) {
	cfg.Tests = cfg.Tests || slices.ContainsFunc(j.files, isTestFile)
	res, err := load.Load(ctx, cfg)
	severalMains := func(e load.Error) bool { return strings.HasPrefix(e.Message, "main redeclared") }
	if len(j.patterns) == 1 && (err != nil || len(j.unloadedFiles(res)) == len(j.files) || slices.ContainsFunc(res.Errors, severalMains)) {
		cfg.Patterns = j.files
		return load.Load(ctx, cfg)
	}
	return res, err
}

// unloadedFiles returns the files of j that are in no loaded package.
func (j job) unloadedFiles(res *load.Result) []string {
	loaded := map[string]bool{}
	for _, p := range res.Packages {
		for _, f := range p.Files {
			loaded[res.Fset.PositionFor(f.FileStart, false).Filename] = true
		}
	}
	return slices.DeleteFunc(slices.Clone(j.files), func(file string) bool { return loaded[file] })
}
