//go:build !unix

package scratch

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// lock locks dir by creating a file in it and keeping that file open. Windows does not allow an
// open file to be removed.
func lock(dir string) (*os.File, error) { return os.Create(filepath.Join(dir, ".lock")) }

// isLocked reports whether a process still has the lock file in dir open. It finds out by trying to
// remove that file.
func isLocked(dir string) bool {
	err := os.Remove(filepath.Join(dir, ".lock"))
	return err != nil && !errors.Is(err, fs.ErrNotExist)
}

// tryLock always fails, because the file that [lock] keeps open does not keep other processes out.
func tryLock(string) (*os.File, error) { return nil, errors.ErrUnsupported }
