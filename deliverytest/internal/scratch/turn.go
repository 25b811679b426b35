package scratch

import (
	"errors"
	"time"
)

// This file lets processes take turns at a directory.

// errLocked says that the lock of a directory is taken.
var errLocked = errors.New("the directory is locked")

// TakeTurn waits until no other caller in any process has its turn at dir, and returns the function that
// ends the turn. That function may be called more than once. A turn also ends with its process.
// hasWaited is true if another caller came first.
//
// Turns must only save work, because the caller goes on without one if dir cannot be locked, as on
// Windows, or if the wait has lasted for the given limit, as it does behind a suspended process.
func TakeTurn(dir string, limit time.Duration) (end func(), hasWaited bool) {
	for began := time.Now(); ; time.Sleep(20 * time.Millisecond) {
		f, err := tryLock(dir)
		if err == nil {
			return func() { f.Close() }, hasWaited
		}
		if !errors.Is(err, errLocked) {
			return func() {}, hasWaited
		}
		hasWaited = true
		if time.Since(began) >= limit {
			return func() {}, hasWaited
		}
	}
}
