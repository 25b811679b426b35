// Package scratch makes temporary directories that a later test removes if their own is killed.
//
// A directory is locked while it is in use, and the system ends the lock with the process.
package scratch

import (
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"time"
)

// marker names a file that is written once the directory is locked.
const marker = ".locked"

// A Dir is a temporary directory.
type Dir struct {
	Path string
	// Lock keeps the directory while it is open, also in a process that has inherited it.
	Lock *os.File
}

// New creates and locks a directory in parent, with a name such as deliverytest-postgres-123. kind
// is the middle part of that name, and must have only the letters a to z, or else [Sweep] does not
// recognize the directory.
func New(parent, kind string) (*Dir, error) {
	path, err := os.MkdirTemp(parent, "deliverytest-"+kind+"-")
	if err != nil {
		return nil, err
	}
	d := &Dir{Path: path}
	d.Lock, err = lock(path)
	if err == nil {
		err = os.WriteFile(filepath.Join(path, marker), nil, 0o600)
	}
	if err != nil {
		return nil, errors.Join(err, d.Remove())
	}
	return d, nil
}

// NearRoot returns a parent whose path leaves room for that of a Unix socket.
func NearRoot() string {
	if dir := os.TempDir(); len(dir) <= 60 || runtime.GOOS == "windows" {
		return dir
	}
	return "/tmp"
}

// Remove removes d with all that it holds.
func (d *Dir) Remove() error {
	d.Lock.Close()
	return os.RemoveAll(d.Path)
}

var ownName = regexp.MustCompile(`^deliverytest-[a-z]+-\d+$`)

// Sweep removes the directories in parent that killed tests have left. A later call tries again what it cannot remove.
func Sweep(parent string) {
	entries, _ := os.ReadDir(parent)
	for _, e := range entries {
		path := filepath.Join(parent, e.Name())
		if e.IsDir() && ownName.MatchString(e.Name()) && hasBeenLocked(path) && !isLocked(path) {
			os.RemoveAll(path)
		}
	}
}

// hasBeenLocked reports whether the maker of a directory has had its time to lock it.
func hasBeenLocked(path string) bool {
	if _, err := os.Stat(filepath.Join(path, marker)); err == nil {
		return true
	}
	info, err := os.Stat(path)
	return err == nil && time.Since(info.ModTime()) > time.Hour
}
