package runner

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/hint"
	"github.com/deliverylint/deliverylint/internal/base/relpath"
)

// This file says which flags and patterns a suggested command must repeat to see the findings of this run.

// Flags returns the flags that suggested commands repeat.
func (cfg Config) Flags() hint.Flags {
	given := cmp.Or(cfg.ShellDir, cfg.Dir)
	shell := relpath.Paths{Dir: RepoDir(given)}
	isBehindLink := shell.Dir != given // then .. leads elsewhere
	if root := cfg.repository().Root(); relpath.Within(root, shell.Dir) && !isBehindLink {
		shell.Root = root
	}
	return hint.Flags{
		Shell: shell, Dir: RepoDir(cfg.Dir), Tags: cfg.Tags, Config: cfg.SettingsFile,
		Enable: cfg.Enable, Also: cfg.Also, Disable: cfg.Disable, Doubtful: string(cfg.Doubtful), All: cfg.All,
	}
}

// ModuleFlags returns the flags with which a command in the root of the module of file reads the same code and settings.
func (cfg Config) ModuleFlags(file string) hint.Flags {
	config := hint.Flags{Dir: cfg.Dir, Config: cfg.SettingsFile}.ConfigFrom(ModuleRoot(filepath.Dir(file)))
	return hint.Flags{Tags: cfg.Tags, Config: config, All: cfg.All}
}

// Command returns the line that runs c on the packages of this run.
func (cfg Config) Command(c hint.Command) string {
	return cfg.Flags().Line(c.On(cfg.packagePatterns()...))
}

// PatternsFor returns the patterns that a command needs to see a finding in a file of pkg again.
// It returns nil if the default pattern ./... is enough.
func (cfg Config) PatternsFor(pkg, file string) []string {
	if patterns := cfg.packagePatterns(); patterns != nil && cfg.needsPattern(pkg, file) {
		return patterns
	}
	return nil
}

// PatternsAround returns the patterns for a check of a finding in a file of pkg, and of the code around it.
func (cfg Config) PatternsAround(pkg, file string) []string {
	if patterns := cfg.PatternsFor(pkg, file); patterns != nil {
		return patterns
	}
	root := ModuleRoot(cfg.Dir)
	isInModule, isBelowRun := relpath.Within(root, file), relpath.Within(cfg.Dir, file)
	if isInModule && !isBelowRun { // the run is in a sibling package
		return []string{relpath.Paths{Dir: cfg.Dir, Root: root}.Show(root) + "/..."}
	}
	return []string{"./..."}
}

// needsPattern reports whether ./... does not match a file of pkg.
func (cfg Config) needsPattern(pkg, file string) bool {
	switch {
	case pkg == "command-line-arguments": // the go command's name for a package made of file arguments
		return true
	case !relpath.Within(ModuleRoot(cfg.Dir), file): // as in ../billing, of the same workspace
		return true
	}
	// Look for a directory such as testdata or _examples below the module's root.
	module := relpath.Paths{Dir: ModuleRoot(filepath.Dir(file))}
	return slices.ContainsFunc(strings.Split(module.Show(file), "/"), isSkippedName)
}

// packagePatterns returns the arguments that name packages and files.
// It leaves out the default pattern, the files of -changed, and the names of findings.
func (cfg Config) packagePatterns() (patterns []string) {
	if cfg.Changed || slices.Equal(cfg.Patterns, []string{"./..."}) {
		return nil
	}
	for _, pattern := range cfg.Patterns {
		if !cfg.namesFinding(pattern) {
			patterns = append(patterns, filepath.ToSlash(pattern))
		}
	}
	return patterns
}
