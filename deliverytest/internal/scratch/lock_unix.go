//go:build unix

package scratch

import (
	"os"
	"syscall"
)

// lock opens dir and takes an exclusive flock on it. The lock lasts until the returned file is
// closed.
func lock(dir string) (*os.File, error) {
	f, err := os.Open(dir)
	if err == nil {
		_ = syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) // if the file system has no locks, isLocked always reports true
	}
	return f, err
}

// isLocked reports whether any process holds the flock on dir. It also returns true if it cannot
// find out.
func isLocked(dir string) bool {
	f, err := os.Open(dir)
	if err != nil {
		return true
	}
	defer f.Close()
	return syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) != nil
}

// tryLock is like [lock], but fails if it does not get the lock. The error is errLocked if the lock
// is taken.
func tryLock(dir string) (*os.File, error) {
	f, err := os.Open(dir)
	if err != nil {
		return nil, err
	}
	err = syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
	if err == nil {
		return f, nil
	}
	f.Close()
	if err == syscall.EWOULDBLOCK {
		return nil, errLocked
	}
	return nil, err
}
