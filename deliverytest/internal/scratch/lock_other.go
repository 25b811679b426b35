//go:build !unix

package scratch

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// Windows does not remove a file that is open.

func lock(dir string) (*os.File, error) { return os.Create(filepath.Join(dir, ".lock")) }

func isLocked(dir string) bool {
	err := os.Remove(filepath.Join(dir, ".lock"))
	return err != nil && !errors.Is(err, fs.ErrNotExist)
}
