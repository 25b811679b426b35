// Package cache stores analysis results on disk under the hash of their inputs.
//
// The storage is that of the go command's build cache: concurrent processes may
// share a directory, and an entry whose checksum does not match is a miss. This
// package adds typed values, keys that include the tool's version, and a bound on
// the size. Failures to read or write are ignored, since they only cost time.
package cache

import (
	"bytes"
	"crypto/sha256"
	"encoding/gob"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"

	storage "github.com/rogpeppe/go-internal/cache"
)

// A Cache is an open cache directory. It is safe for concurrent use. A nil Cache
// holds nothing.
type Cache struct {
	dir   string
	tool  []byte
	store *storage.Cache
	grown atomic.Bool
	// isPrivate makes the entries unreadable for other users, and reports whether they are.
	isPrivate func() bool
}

// Open opens or creates the cache in dir. It returns nil if dir is "" or unusable.
func Open(dir string) *Cache {
	if dir == "" || os.MkdirAll(dir, 0o700) != nil {
		return nil
	}
	store, err := storage.Open(dir)
	if err != nil {
		return nil
	}
	tool, err := ToolID()
	if err != nil {
		return nil
	}
	return &Cache{dir: dir, tool: tool, store: store, isPrivate: sync.OnceValue(func() bool { return makePrivate(dir) })}
}

// makePrivate closes the folders of the entries to other users, since results quote source code.
// It leaves the mode of dir, which the user may have made for other files too.
func makePrivate(dir string) bool {
	if info, err := os.Stat(dir); err == nil && info.Mode().Perm()&0o077 == 0 {
		return true
	}
	for i := range 256 {
		if os.Chmod(filepath.Join(dir, fmt.Sprintf("%02x", i)), 0o700) != nil {
			return false
		}
	}
	return true
}

func id[T any](c *Cache, key string) storage.ActionID {
	return sha256.Sum256(fmt.Appendf(nil, "%x %T %s", c.tool, (*T)(nil), key))
}

// Get returns the value of type T that is stored under key, or nil.
func Get[T any](c *Cache, key string) *T {
	if c == nil {
		return nil
	}
	value := new(T)
	data, _, err := c.store.GetBytes(id[T](c, key))
	if err != nil || gob.NewDecoder(bytes.NewReader(data)).Decode(value) != nil {
		return nil
	}
	return value
}

// Put stores the exported fields of value. The key must describe all its inputs.
func Put[T any](c *Cache, key string, value *T) {
	var data bytes.Buffer
	if c != nil && c.isPrivate() && gob.NewEncoder(&data).Encode(value) == nil && c.store.PutBytes(id[T](c, key), data.Bytes()) == nil {
		c.grown.Store(true)
	}
}

// Close enforces [MaxSize] if values were added.
func (c *Cache) Close() {
	if c != nil && c.grown.Load() {
		_ = Trim(c.dir, MaxSize)
	}
}
