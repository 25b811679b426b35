package store

import (
	"maps"
	"path/filepath"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/textfile"
)

// This file finds the folders that hold the files of the linted modules, and searches them.

// workTrees returns the root of the git work tree of each linted module, or the module's folder
// if it is in none. Files outside a module may apply to it:
//
//	migrations/001.sql
//	orders/go.mod
//	billing/go.mod
func (m *Model) workTrees() []string {
	roots := map[string]bool{}
	for _, dir := range m.moduleDirs() {
		roots[m.workTree(dir)] = true
	}
	return slices.Sorted(maps.Keys(roots))
}

// findModuleDirs returns the folders of the modules that are linted.
func (m *Model) findModuleDirs() []string {
	if m.prog.Files.IsSealed { // with no folder at all, the searches would find nothing, and not know that they had missed something
		return []string{"."}
	}
	seen, dirs := map[string]bool{}, map[string]bool{}
	for f := range m.prog.All() {
		if !m.prog.Own[f.Package] || f.Pos.File == "" {
			continue
		}
		for dir := filepath.Dir(f.Pos.File); !seen[dir]; dir = filepath.Dir(dir) {
			seen[dir] = true
			if m.prog.Files.Exists(filepath.Join(dir, "go.mod")) {
				dirs[dir] = true
				break
			}
		}
	}
	return slices.Sorted(maps.Keys(dirs))
}

// workTree returns the root of the git work tree that contains dir, or dir if there is none.
func (m *Model) workTree(dir string) string {
	for up := dir; ; up = filepath.Dir(up) {
		if m.prog.Files.Exists(filepath.Join(up, ".git")) {
			return up
		}
		if up == filepath.Dir(up) {
			return dir
		}
	}
}

// readTree calls read with the text of each matching source or configuration file
// below root. It reports whether any was skipped.
func (m *Model) readTree(root string, patterns []string, read func(text string)) (incomplete bool) {
	search := textfile.Search{
		Include: patterns, Exclude: []string{"*_test.go"},
		FileSize: textfile.MiB, TotalSize: 48 * textfile.MiB, Files: 4000, Dirs: 20000,
	}
	return len(m.prog.Files.Walk(root, search, func(_, text string) { read(text) })) > 0
}
