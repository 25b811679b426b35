package load

import (
	"crypto/sha256"
	"io/fs"
	"os"
	"sync"
)

// This file ties a result to the contents from which it was made. Files may change at any moment
// of a run, and change back. So each key takes the first reading of a file, and nothing is stored
// if a later one differs from it, or if one has failed.

// A journal holds the first sighting of each input of a load. It is safe for concurrent use.
type journal struct {
	mu        sync.Mutex
	seen      map[string]sighting
	isSpoiled bool
}

// A sighting is the state of a file or directory. It is zero for one that is missing.
type sighting struct {
	info fs.FileInfo
	sum  [sha256.Size]byte // zero for a directory
}

// read is like [os.ReadFile]. It is no fault that a file is missing, as long as it stays so.
func (j *journal) read(name string) ([]byte, error) {
	info, _ := os.Stat(name) // before the read, so that a write in between shows later
	data, err := os.ReadFile(name)
	switch {
	case err == nil:
		j.note(name, sighting{info, sha256.Sum256(data)})
	case isMissing(err):
		j.note(name, sighting{})
	default:
		j.spoil()
	}
	return data, err
}

// watch notes the state of a directory, which changes with each file that comes or goes.
func (j *journal) watch(dir string) {
	info, _ := os.Stat(dir) // it need not exist
	j.note(dir, sighting{info: info})
}

func (j *journal) note(name string, s sighting) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if first, ok := j.seen[name]; ok {
		j.isSpoiled = j.isSpoiled || first.sum != s.sum
	} else {
		j.seen[name] = s
	}
}

// firstSum returns the hash of the first reading of a file, if there was one.
func (j *journal) firstSum(name string) (sum [sha256.Size]byte, ok bool) {
	j.mu.Lock()
	defer j.mu.Unlock()
	s, ok := j.seen[name]
	return s.sum, ok
}

// confirm checks what the parser has read of a file, if a key describes that file.
func (j *journal) confirm(name string, data []byte) {
	if sum, ok := j.firstSum(name); ok && sum != sha256.Sum256(data) {
		j.spoil()
	}
}

func (j *journal) spoil() {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.isSpoiled = true
}

// isConsistent reports whether all readings have succeeded and agree.
func (j *journal) isConsistent() bool {
	j.mu.Lock()
	defer j.mu.Unlock()
	return !j.isSpoiled
}

// isUndisturbed also requires that nothing was written since its first sighting. That speaks for
// the readers that keep no journal, such as the go command and the fixes.
func (j *journal) isUndisturbed() bool {
	j.mu.Lock()
	defer j.mu.Unlock()
	for name, first := range j.seen {
		if now, _ := os.Stat(name); !isUnchanged(first.info, now) {
			return false
		}
	}
	return !j.isSpoiled
}

// isUnchanged compares two states of a file, which are nil if it is missing.
func isUnchanged(a, b fs.FileInfo) bool {
	if a == nil || b == nil {
		return a == b
	}
	return os.SameFile(a, b) && a.ModTime().Equal(b.ModTime()) && a.Size() == b.Size()
}

// IsUndisturbed reports whether all that was read for g so far had the contents that its digest
// describes. Only then may a result be stored under that digest.
func (g Graph) IsUndisturbed() bool { return g.loader.cfg.journal.isUndisturbed() }
