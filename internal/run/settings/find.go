package settings

import (
	"cmp"
	"path/filepath"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/repo"
	"github.com/deliverylint/deliverylint/internal/base/textfile"
	"github.com/deliverylint/deliverylint/internal/run/answers"
)

// fileNames are the accepted names of the settings file, in order of precedence.
var fileNames = []string{FileName, ".deliverylint.yaml"}

// Find returns the settings file that applies in dir, or "". It searches from the
// module root up to the root of the repository, or without one, of the workspace.
func Find(dir string) string { return FindIn(nil, dir) }

// FindIn is like [Find], under an overlay.
func FindIn(overlay textfile.Overlay, dir string) string {
	return cmp.Or(search(overlay, dir, fileNames)...)
}

// IsFileName reports whether files with this base name hold settings or answers.
func IsFileName(name string) bool {
	return name == answers.FileName || slices.Contains(fileNames, name)
}

// Ignored returns the files that look like the settings for dir but are not read.
func Ignored(dir string) []string {
	misnamed := []string{"deliverylint.yml", "deliverylint.yaml", ".deliverylint.json", ".deliverylint.toml"}
	used := Find(dir)
	return slices.DeleteFunc(search(nil, dir, slices.Concat(fileNames, misnamed)), func(file string) bool { return file == used })
}

// Misplaced returns the settings files from dir up to the root of its module, which is not included.
// The search for that module's settings starts above them.
func Misplaced(dir string) (files []string) {
	for root, _ := searchRange(dir); dir != root; dir = filepath.Dir(dir) {
		for _, name := range fileNames {
			if file := filepath.Join(dir, name); textfile.Overlay(nil).IsFile(file) {
				files = append(files, file)
			}
		}
	}
	return files
}

// search returns the files with the given names in the first directory that has any.
func search(overlay textfile.Overlay, dir string, names []string) []string {
	from, top := searchRange(dir)
	for at := from; ; at = filepath.Dir(at) {
		var files []string
		for _, name := range names {
			if file := filepath.Join(at, name); overlay.IsFile(file) {
				files = append(files, file)
			}
		}
		if len(files) > 0 || at == top || at == filepath.Dir(at) {
			return files
		}
	}
}

// searchRange returns the first and last directory in which the files for dir may be.
func searchRange(dir string) (from, top string) {
	from = cmp.Or(textfile.ModuleRoot(dir), dir)
	return from, cmp.Or(repo.GitRoot(from), textfile.WorkspaceRoot(from), from)
}
