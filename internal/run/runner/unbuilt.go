package runner

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/repo"
	"github.com/deliverylint/deliverylint/internal/base/textfile"
	"github.com/deliverylint/deliverylint/internal/front/load"
)

// This file finds the code that build tags keep out of a run, such as a consumer whose file has the
// constraint "kafka". The go command skips such files without a word, and even whole packages, so they
// are found by walking the directories of the patterns and subtracting the files that were analyzed.

// An UnbuiltFile is a Go file that was not read because of its //go:build line, or because cgo is off.
type UnbuiltFile struct{ File, Constraint string }

// platformTags are set by the go command, and not by -tags.
var platformTags = strings.Fields(`
		aix android darwin dragonfly freebsd illumos ios js linux netbsd openbsd plan9 solaris unix wasip1 windows zos
		386 amd64 arm arm64 loong64 mips mips64 mips64le mipsle ppc64 ppc64le riscv64 s390x wasm
		gc gccgo race`)

// unbuiltFiles returns the files that the jobs would have read with other tags.
func (res *Result) unbuiltFiles(cfg Config, list []job) []UnbuiltFile {
	if cfg.Changed || cfg.Compare != "" { // these runs are only about changed files
		return nil
	}
	var analyzed []string
	for _, p := range res.Analyzed {
		analyzed = append(analyzed, p.Files...)
	}
	return res.unbuiltBelow(cfg, patternTrees(list), analyzed)
}

// unbuiltBelow returns the files in the trees that other tags would add to the loaded ones. It goes by
// the tags that a constraint mentions, negated or not, and so misses a file with "kafka && !wireinject".
func (res *Result) unbuiltBelow(cfg Config, trees, loaded []string) (unbuilt []UnbuiltFile) {
	byDir := map[string][]string{}
	for _, file := range loaded {
		byDir[filepath.Dir(file)] = append(byDir[filepath.Dir(file)], filepath.Base(file))
	}
	for _, file := range sourceFilesBelow(trees) {
		siblings := byDir[filepath.Dir(file)]
		if slices.Contains(siblings, filepath.Base(file)) || res.excludes(file) {
			continue
		}
		text, _ := textfile.Read(file, 16*textfile.MiB) // an unreadable file has no constraint
		switch expr := repo.BuildConstraint(text); {
		case cfg.repository().IsIgnored(nil, file): // no tags would add it
		case expr == nil && cfg.lacksCgoFor(file):
			unbuilt = append(unbuilt, UnbuiltFile{File: file, Constraint: "cgo"})
		case expr == nil: // something else excludes the file, such as the suffix _windows.go
		case repo.HasTag(expr, repo.IsToolTag): // the file is no part of the service
		case len(siblings) > 0 && !repo.HasTag(expr, isUserTag): // the package's variant for this platform was read
		default:
			unbuilt = append(unbuilt, UnbuiltFile{File: file, Constraint: expr.String()})
		}
	}
	return unbuilt
}

func (cfg Config) lacksCgoFor(file string) bool {
	return load.Config{Env: cfg.Env, Tags: cfg.Tags}.LacksCgoFor(file)
}

// withCgoCause adds to the error of a run that it has found no package because cgo is off, if that is so.
func (cfg Config) withCgoCause(err error, list []job) error {
	if !errors.Is(err, load.ErrNoPackages) {
		return err
	}
	files := sourceFilesBelow(patternTrees(list))
	if i := slices.IndexFunc(files, cfg.lacksCgoFor); i >= 0 {
		return fmt.Errorf("%w; CGO_ENABLED=0 leaves out %s, which needs cgo", err, cfg.show(files[i]))
	}
	return err
}

// isUserTag reports whether tag names neither a platform nor a Go version.
func isUserTag(tag string) bool {
	return !slices.Contains(platformTags, tag) && !strings.HasPrefix(tag, "go1.")
}

// sourceFilesBelow returns the sorted Go files, other than tests, that ./... may match in the directories.
func sourceFilesBelow(dirs []string) (files []string) {
	for _, dir := range dirs {
		dir += string(filepath.Separator) // follow dir if it is a symbolic link
		_ = filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
			switch {
			case err != nil: // the go command reports unreadable directories
			case path == dir: // the root is searched whatever its name is
			case d.IsDir():
				if holdsForeignCode(path) || isSkippedName(d.Name()) {
					return fs.SkipDir
				}
			case d.Type().IsRegular() && repo.IsSourceName(d.Name()):
				files = append(files, path)
			}
			return nil
		})
	}
	return slices.Compact(slices.Sorted(slices.Values(files)))
}

// holdsForeignCode reports whether dir holds dependencies or a module of its own.
func holdsForeignCode(dir string) bool {
	return textfile.HoldsDependencies(dir) || exists(filepath.Join(dir, "go.mod"))
}

// isSkippedName reports whether ./... skips a file or directory with this base name.
func isSkippedName(name string) bool {
	return name == "testdata" || strings.HasPrefix(name, "_") || strings.HasPrefix(name, ".")
}
