package textfile

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
)

// ModuleRoot returns the nearest directory at or above dir that has a go.mod file, or "".
func ModuleRoot(dir string) string { return dirWith(dir, "go.mod") }

// WorkspaceRoot returns the nearest directory at or above dir that has a go.work file, or "".
func WorkspaceRoot(dir string) string { return dirWith(dir, "go.work") }

func dirWith(dir, file string) string {
	for !Overlay(nil).IsFile(filepath.Join(dir, file)) {
		parent := filepath.Dir(dir)
		if parent == dir {
			return ""
		}
		dir = parent
	}
	return dir
}

// HoldsDependencies reports whether dir is one in which a package manager keeps the code of others.
// As for the go command, a package or module that is merely named vendor is not.
func HoldsDependencies(dir string) bool {
	switch filepath.Base(dir) {
	case "node_modules":
		return true
	case "vendor":
		entries, _ := os.ReadDir(dir) // a change may have deleted it
		isCode := func(e fs.DirEntry) bool {
			return !e.IsDir() && (e.Name() == "go.mod" || filepath.Ext(e.Name()) == ".go")
		}
		return !slices.ContainsFunc(entries, isCode) || Overlay(nil).IsFile(filepath.Join(dir, "modules.txt"))
	}
	return false
}
