package repo

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/relpath"
	"github.com/deliverylint/deliverylint/internal/base/textfile"
)

// This file finds the directories of a repository and of its modules.

// GitRoot returns the root of the git work tree that contains dir, or "".
func GitRoot(dir string) string {
	for {
		if _, err := os.Stat(filepath.Join(dir, ".git")); err == nil {
			return dir
		}
		if dir == filepath.Dir(dir) {
			return ""
		}
		dir = filepath.Dir(dir)
	}
}

// Respell returns the name that dir has below root, if symbolic links lead there, and otherwise dir.
// Neither git nor the go command follows a link inside a repository, but root itself may be named
// through one. The last elements of dir need not exist.
func Respell(root, dir string) string {
	realRoot, realDir := resolve(root), resolve(dir)
	if !relpath.Within(realRoot, realDir) {
		return dir
	}
	below, _ := filepath.Rel(realRoot, realDir) // Within has checked it
	return filepath.Join(root, below)
}

// resolve follows the symbolic links in as much of path as exists.
func resolve(path string) string {
	if target, err := filepath.EvalSymlinks(path); err == nil {
		return target
	}
	if parent := filepath.Dir(path); parent != path {
		return filepath.Join(resolve(parent), filepath.Base(path))
	}
	return path
}

// FindModules returns the roots of the modules at and below dir, in lexical order, and the directories
// that it could not read. It skips dependencies and the directories that the go command ignores,
// but includes each module that a go.work file lists.
func FindModules(dir string) (roots []string, unread []*fs.PathError) {
	var listed []string
	if root := textfile.WorkspaceRoot(dir); root != "" {
		listed = readWorkspace(filepath.Join(root, "go.work")).Modules
	}
	var walk func(at string, ignored ignores)
	walk = func(at string, ignored ignores) {
		entries, err := os.ReadDir(at)
		if failure, ok := errors.AsType[*fs.PathError](err); ok {
			unread = append(unread, failure)
		}
		if IsModule(at) {
			roots, ignored = append(roots, at), readIgnores(nil, at)
		}
		for _, e := range entries {
			switch name := filepath.Join(at, e.Name()); {
			case e.Name() == "go.work":
				listed = append(listed, readWorkspace(name).Modules...)
			case e.IsDir() && !isSkipped(name) && !ignored.match(name):
				walk(name, ignored)
			}
		}
	}
	walk(dir, readIgnores(nil, textfile.ModuleRoot(dir)))
	return withListed(roots, dir, listed), unread
}

// withListed adds to roots those of the listed modules that are below dir, and sorts them.
func withListed(roots []string, dir string, listed []string) []string {
	for _, module := range listed {
		if module = Respell(dir, module); relpath.Within(dir, module) && IsModule(module) && !slices.Contains(roots, module) {
			roots = append(roots, module)
		}
	}
	elements := func(path string) []string { return strings.Split(path, string(filepath.Separator)) }
	slices.SortFunc(roots, func(a, b string) int { return slices.Compare(elements(a), elements(b)) })
	return roots
}

// Modules is [FindModules] for callers that leave it to the go command to report an unreadable directory.
func Modules(dir string) []string {
	roots, _ := FindModules(dir)
	return roots
}

// IsModule reports whether dir is the root of a module.
func IsModule(dir string) bool { return hasFile(dir, "go.mod") }

func hasFile(dir, name string) bool { return textfile.Overlay(nil).IsFile(filepath.Join(dir, name)) }

// isSkipped reports whether the name of dir shows that it holds none of the team's code.
func isSkipped(dir string) bool {
	name := filepath.Base(dir)
	return name == "testdata" || strings.HasPrefix(name, ".") || strings.HasPrefix(name, "_") || textfile.HoldsDependencies(dir)
}

// IsVendored reports whether file is below the vendor directory of a module or workspace.
// Elsewhere, that may be the name of a service.
func IsVendored(file string) bool {
	for dir := filepath.Dir(file); dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		parent := filepath.Dir(dir)
		if filepath.Base(dir) == "vendor" && (IsModule(parent) || hasFile(parent, "go.work")) && textfile.HoldsDependencies(dir) {
			return true
		}
	}
	return false
}
