// Package scratch creates temporary directories that do not pile up when tests are killed: a later
// test removes the directories that a killed test has left.
//
// A directory is locked while it is in use, and the operating system releases the lock when the
// process ends. So an unlocked directory is abandoned. [TakeTurn] uses the same kind of lock for a
// directory that processes share.
package scratch

import (
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"time"
)

// marker names the file that [New] creates in a directory after locking it. Without the marker,
// [Sweep] could take a new directory that is not yet locked for an abandoned directory.
const marker = ".locked"

// A Dir is a temporary directory that is locked while it is in use.
type Dir struct {
	// Path is the directory's path.
	Path string
	// Lock is the open file that holds the directory's lock. [Sweep] spares the directory while
	// this process, or a child process that has inherited the file, keeps the file open.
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

// NearRoot returns a directory for temporary files whose path is short enough for a Unix socket in
// a subdirectory, since a socket's path is limited to about 100 bytes. It returns os.TempDir, or
// /tmp if os.TempDir is too long.
func NearRoot() string {
	if dir := os.TempDir(); len(dir) <= 60 || runtime.GOOS == "windows" {
		return dir
	}
	return "/tmp"
}

// Remove releases the lock, and removes the directory with all its content.
func (d *Dir) Remove() error {
	d.Lock.Close()
	return os.RemoveAll(d.Path)
}

// ownName matches the name of a directory that [New] has created. It lists each kind of directory,
// so that [Sweep] leaves a user's own directory such as deliverytest-logs-1 alone.
var ownName = regexp.MustCompile(`^deliverytest-(?:mysql|nats|postgres|program|redis)-\d+$`)

// Sweep removes the unlocked directories in parent that killed tests have left. It ignores errors,
// since a later call tries again.
func Sweep(parent string) {
	entries, _ := os.ReadDir(parent)
	for _, e := range entries {
		path := filepath.Join(parent, e.Name())
		if e.IsDir() && ownName.MatchString(e.Name()) && hasBeenLocked(path) && !isLocked(path) {
			os.RemoveAll(path)
		}
	}
}

// hasBeenLocked reports whether the process that created the directory at path has had time to lock
// it: the directory has the marker file, or has not changed for an hour.
func hasBeenLocked(path string) bool {
	if _, err := os.Stat(filepath.Join(path, marker)); err == nil {
		return true
	}
	info, err := os.Stat(path)
	return err == nil && time.Since(info.ModTime()) > time.Hour
}
