package repo

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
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
// that it could not read. It skips vendored code, and the directories that the go command ignores.
func FindModules(dir string) (roots []string, unread []*fs.PathError) {
	entries, err := os.ReadDir(dir)
	if failure, ok := errors.AsType[*fs.PathError](err); ok {
		unread = append(unread, failure)
	}
	if IsModule(dir) {
		roots = append(roots, dir)
	}
	for _, e := range entries {
		if sub := filepath.Join(dir, e.Name()); e.IsDir() && !isSkipped(sub) {
			more, failures := FindModules(sub)
			roots, unread = append(roots, more...), append(unread, failures...)
		}
	}
	return roots, unread
}

// Modules is [FindModules] for callers that leave it to the go command to report an unreadable directory.
func Modules(dir string) []string {
	roots, _ := FindModules(dir)
	return roots
}

// IsModule reports whether dir is the root of a module.
func IsModule(dir string) bool { return hasFile(dir, "go.mod") }

func hasFile(dir, name string) bool { return textfile.Overlay(nil).IsFile(filepath.Join(dir, name)) }

// isSkipped reports whether dir holds none of the team's code. A service may be named vendor.
func isSkipped(dir string) bool {
	name := filepath.Base(dir)
	if name == "vendor" {
		return !IsModule(dir)
	}
	return name == "testdata" || name == "node_modules" || strings.HasPrefix(name, ".") || strings.HasPrefix(name, "_")
}

// IsVendored reports whether file is below the vendor directory of a module or workspace.
// Elsewhere, that may be the name of a service.
func IsVendored(file string) bool {
	for dir := filepath.Dir(file); dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if parent := filepath.Dir(dir); filepath.Base(dir) == "vendor" && (IsModule(parent) || hasFile(parent, "go.work")) {
			return true
		}
	}
	return false
}
