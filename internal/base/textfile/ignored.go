package textfile

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/deliverylint/deliverylint/internal/base/gitcmd"
	"github.com/deliverylint/deliverylint/internal/base/relpath"
)

// A GitFilter leaves the files that git ignores out of a search, such as that for migrations.
// Other checkouts lack those files, so a local dump.sql would make a laptop and CI disagree.
// Ignored files that Go code embeds are kept, because every build needs them.
type GitFilter struct {
	// Modules are the roots of the analyzed modules.
	Modules []string
	// Keep selects ignored files that are wanted anyway. Each pattern may be relative to a module, or to
	// any directory above it in the work tree.
	Keep []relpath.Pattern
}

// Omitter returns a function that reports whether f leaves out a file of the work tree at root.
// A nil filter leaves out nothing.
func (f *GitFilter) Omitter(root string, overlay Overlay) func(file string) bool {
	ignored := sync.OnceValue(func() pathSet { return ignoredPaths(root) })
	isIgnoredModule := func(dir string) bool { return ignored().covers(filepath.Join(dir, "go.mod")) }
	embedded := EmbedIndex{}
	return func(file string) bool {
		switch {
		case f == nil, !ignored().covers(file):
			return false
		case overlay[file] != nil:
			// The file comes from another revision, in which git tracks it.
			return false
		case slices.ContainsFunc(f.Modules, isIgnoredModule):
			// An analyzed module is itself ignored, as a download in tmp/ would be, so the
			// rules of this repository say nothing about which files belong to it.
			return false
		case f.keeps(root, file):
			return false
		case isIgnoredModule(ModuleRoot(filepath.Dir(file))):
			// The file belongs to an ignored module, such as a backup. What that module embeds does not count.
			return true
		}
		return !embedded.Embeds(file)
	}
}

// keeps reports whether a pattern of f.Keep matches file.
func (f *GitFilter) keeps(root, file string) bool {
	dirs := []string{root}
	for _, module := range f.Modules {
		for dir := module; dir != root && relpath.Within(root, dir); dir = filepath.Dir(dir) {
			dirs = append(dirs, dir)
		}
	}
	return slices.ContainsFunc(f.Keep, func(p relpath.Pattern) bool { return p.Matches(file, dirs...) })
}

// A pathSet holds the absolute names of files and directories.
type pathSet map[string]bool

// covers reports whether s has path or a directory above it.
func (s pathSet) covers(path string) bool {
	for ; path != filepath.Dir(path); path = filepath.Dir(path) {
		if s[path] {
			return true
		}
	}
	return false
}

// ignoredPaths returns the files and directories below root that git ignores and does not track.
// It returns nil if git is not installed or finds no repository.
func ignoredPaths(root string) pathSet {
	args := []string{"ls-files", "--others", "--ignored", "--exclude-standard", "--directory", "-z"}
	out, err := gitcmd.New(context.Background(), root, os.Environ(), args...).Output()
	if err != nil {
		return nil
	}
	paths := pathSet{}
	for name := range strings.SplitSeq(string(out), "\x00") {
		if name != "" {
			paths[filepath.Join(root, name)] = true
		}
	}
	return paths
}
