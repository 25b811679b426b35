package runner

import (
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/deliverylint/deliverylint/internal/base/envvar"
	"github.com/deliverylint/deliverylint/internal/base/textfile"
	"github.com/deliverylint/deliverylint/internal/front/load"
)

// modules returns dir if it is inside a module, and otherwise the modules below it,
// with errors for unreadable directories.
func modules(dir string, environ []string) ([]string, []load.Error, error) {
	if textfile.ModuleRoot(dir) != "" || envvar.Get(environ, "GO111MODULE") == "off" {
		return []string{dir}, nil, nil
	}
	found, errs := load.Modules(dir)
	switch {
	case len(found) > 0:
		return found, errs, nil
	case len(errs) > 0:
		return nil, nil, fmt.Errorf("looking for modules: %s %s", errs[0].Pos.Filename, errs[0].Message)
	}
	return nil, nil, fmt.Errorf("no go.mod in %s, above it or below it", dir)
}

// CheckDir returns an error unless dir is a directory.
func CheckDir(dir string) error {
	info, err := os.Stat(dir)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("no directory %s", dir)
	case err != nil:
		return err
	case !info.IsDir():
		return fmt.Errorf("%s is no directory", dir)
	}
	return nil
}

// workspaceRoot is the folder that holds the code under analysis.
func workspaceRoot(dir string) string {
	if r := textfile.WorkspaceRoot(dir); r != "" {
		return r
	}
	if r := textfile.ModuleRoot(dir); r != "" {
		return r
	}
	return dir
}
