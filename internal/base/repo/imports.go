package repo

import (
	"go/parser"
	"go/token"
	"io/fs"
	"iter"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/mod/modfile"
)

// This file reads imports from the source, and finds the directories that they name.

// Imports returns the sorted paths that mod imports outside its tests, under any build tags.
func (mod *Module) Imports() []string { return slices.Sorted(maps.Keys(mod.imports())) }

// readImports reads the packages that ./... matches, and those of mod that they import. A directory
// that the pattern skips can still be imported.
func (mod *Module) readImports() map[string]bool {
	imports, isRead := map[string]bool{}, map[string]bool{}
	var read func(dir string)
	read = func(dir string) {
		if isRead[dir] {
			return
		}
		isRead[dir] = true
		for _, name := range GoFiles(dir) {
			for _, path := range ImportsOf(name, nil) {
				isNew := !imports[path]
				if imports[path] = true; isNew && Contains(mod.Path, path) && mod.holds(mod.dirOf(path)) {
					read(mod.dirOf(path))
				}
			}
		}
	}
	for dir := range mod.packageDirs() {
		read(dir)
	}
	return imports
}

// packageDirs yields the directories of mod that ./... matches.
func (mod *Module) packageDirs() iter.Seq[string] {
	return func(yield func(string) bool) {
		ignored := readIgnores(nil, mod.Dir)
		root := mod.Dir + string(filepath.Separator) // follow it if it is a symbolic link
		_ = filepath.WalkDir(root, func(name string, d fs.DirEntry, err error) error {
			switch {
			case err != nil, !d.IsDir():
			case name != root && (isSkipped(name) || IsModule(name) || ignored.match(name)):
				return fs.SkipDir
			case !yield(filepath.Clean(name)):
				return fs.SkipAll
			}
			return nil
		})
	}
}

// GoFiles returns the Go files in dir other than tests, under any build tags.
func GoFiles(dir string) (names []string) {
	entries, _ := os.ReadDir(dir) // the go command reports an unreadable directory
	for _, e := range entries {
		name := filepath.Join(dir, e.Name())
		if !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") {
			continue
		}
		if info, err := os.Stat(name); err == nil && info.Mode().IsRegular() {
			names = append(names, name)
		}
	}
	return names
}

// ImportsOf returns the imports of a Go file, up to any syntax error. If text is nil, it reads the file.
func ImportsOf(name string, text []byte) (paths []string) {
	if text == nil {
		text, _ = os.ReadFile(name) // loading reports an unreadable file
	}
	if file, _ := parser.ParseFile(token.NewFileSet(), name, text, parser.ImportsOnly); file != nil {
		for _, spec := range file.Imports {
			path, _ := strconv.Unquote(spec.Path.Value)
			paths = append(paths, path)
		}
	}
	return paths
}

// dirOf returns the directory of pkg, an import path that the path of mod contains.
func (mod *Module) dirOf(pkg string) string {
	return filepath.Join(mod.Dir, filepath.FromSlash(strings.TrimPrefix(pkg, mod.Path)))
}

// holds reports whether dir is in mod, and in no module below it. It need not exist.
func (mod *Module) holds(dir string) bool {
	for len(dir) > len(mod.Dir) && !IsModule(dir) {
		dir = filepath.Dir(dir)
	}
	return dir == mod.Dir
}

// DirOf returns the directory that pkg has in one of the modules at roots, and that module.
// The directory need not exist. The result is "" and nil if pkg belongs to none of them.
func (m *Model) DirOf(roots []string, pkg string) (dir string, owner *Module) {
	for _, root := range roots {
		if mod := m.Module(root); mod.Path != "" && Contains(mod.Path, pkg) && (owner == nil || len(mod.Path) > len(owner.Path)) {
			owner = mod
		}
	}
	if owner == nil || !owner.holds(owner.dirOf(pkg)) {
		return "", nil
	}
	return owner.dirOf(pkg), owner
}

// AbsentDir returns the directory of pkg if that belongs to the module at root or to one of its
// [Model.Inputs], but has no Go files, as before a generator has run. Otherwise it returns "".
func (m *Model) AbsentDir(root, pkg string) string {
	dir, owner := m.DirOf(m.Inputs(root), pkg)
	if owner == nil || len(GoFiles(dir)) > 0 {
		return ""
	}
	provides := func(r *modfile.Require) bool { return len(r.Mod.Path) > len(owner.Path) && Contains(r.Mod.Path, pkg) }
	if slices.ContainsFunc(m.Module(root).required, provides) || slices.ContainsFunc(owner.required, provides) {
		return ""
	}
	return dir
}
