package load

import (
	"context"
	"errors"
	"go/token"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"
)

// Modules returns the roots of the modules and workspaces at or below dir. A workspace
// stands for the modules that it uses. Vendor directories and those that the go command
// ignores are skipped. An unreadable directory yields an error but does not end the
// search.
func Modules(dir string) ([]string, []Error) {
	var roots []string
	var errs []Error
	fail := func(path string, err error) {
		if pe := (*fs.PathError)(nil); errors.As(err, &pe) {
			err = pe.Err
		}
		errs = append(errs, Error{Pos: token.Position{Filename: path}, Message: "cannot be read: " + oneLine(err).Error()})
	}
	covered := map[string]bool{}
	// The function returns no error but SkipDir.
	_ = filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			fail(path, err)
			return nil
		case !d.IsDir():
			return nil
		case path != dir && holdsNoModule(path):
			return filepath.SkipDir
		}
		used, err := workspaceModules(path)
		if err != nil {
			fail(filepath.Join(path, "go.work"), err)
		}
		for _, module := range used {
			covered[module] = true
		}
		if used != nil || isFile(filepath.Join(path, "go.mod")) && !covered[path] {
			roots = append(roots, path)
		}
		return nil
	})
	return roots, errs
}

// holdsNoModule reports whether the search for modules skips dir. A service may be named vendor.
func holdsNoModule(dir string) bool {
	name := filepath.Base(dir)
	if name == "vendor" {
		return !isFile(filepath.Join(dir, "go.mod"))
	}
	return name == "testdata" || name == "node_modules" || strings.HasPrefix(name, ".") || strings.HasPrefix(name, "_")
}

func isFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && !info.IsDir()
}

// workspaceModules returns the module roots that dir's go.work uses, nil if
// there is no go.work.
func workspaceModules(dir string) ([]string, error) {
	used, err := UsedModules(filepath.Join(dir, "go.work"))
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission) { // the folder's own error is told
		return nil, nil
	}
	return used, err
}

// UsedModules returns the roots of the modules that the named go.work file uses.
// The list is nil only with an error.
func UsedModules(name string) ([]string, error) {
	data, err := os.ReadFile(name)
	if err != nil {
		return nil, err
	}
	work, err := modfile.ParseWork(name, data, nil)
	if err != nil {
		return nil, err
	}
	used := []string{}
	for _, use := range work.Use {
		path := use.Path
		if !filepath.IsAbs(path) {
			path = filepath.Join(filepath.Dir(name), path)
		}
		used = append(used, filepath.Clean(path))
	}
	return used, nil
}

// ModulesBelow returns the roots of the modules strictly below dir, outside the
// directories that the go command ignores.
func ModulesBelow(dir string) []string {
	entries, _ := os.ReadDir(dir) // the go command reports unreadable directories
	var roots []string
	for _, e := range entries {
		sub := filepath.Join(dir, e.Name())
		if !e.IsDir() || holdsNoModule(sub) {
			continue
		}
		if isFile(filepath.Join(sub, "go.mod")) {
			roots = append(roots, sub)
		}
		roots = append(roots, ModulesBelow(sub)...)
	}
	return roots
}

// TargetModules returns the sorted roots of the modules in which the patterns of
// cfg match a package, or nil if the go command fails.
func TargetModules(ctx context.Context, cfg Config) []string {
	return slices.Sorted(maps.Keys(cfg.listTargets(ctx, "{{with .Module}}{{.Dir}}{{end}}")))
}
