package build

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// SkippedFolders hold no code of a checkout's own.
var SkippedFolders = []string{".git", "node_modules", "testdata", "vendor"}

// FindModules returns the modules below dir. Each subfolder of dir is a
// checkout, unless dir is itself a module or a workspace.
func FindModules(dir string) ([]Module, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	var folders []string
	single := false
	err = fs.WalkDir(os.DirFS(dir), ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return fmt.Errorf("%s: %w", dir, err)
		case d.IsDir() && slices.Contains(SkippedFolders, path.Base(name)):
			return fs.SkipDir
		case d.Name() == "go.mod":
			folders = append(folders, path.Dir(name))
		}
		single = single || name == "go.mod" || name == "go.work"
		return nil
	})
	if err == nil && len(folders) == 0 {
		return nil, fmt.Errorf("%s contains no module", dir)
	}
	var modules []Module
	for _, folder := range folders {
		checkout := ""
		if !single {
			checkout, folder, _ = strings.Cut(folder, "/")
		}
		modules = append(modules, Module{Checkout: filepath.Join(dir, checkout), Path: folder})
	}
	return modules, err
}
