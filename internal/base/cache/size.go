package cache

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// MaxSize bounds the disk space of a cache directory after a run, in bytes.
const MaxSize = 256 << 20

// Usage returns the number of entries in the cache in dir, and their disk space.
func Usage(dir string) (entries int, size int64) {
	for _, f := range files(dir) {
		size += diskSpace(f)
		if strings.HasSuffix(f.Name(), "-a") {
			entries++
		}
	}
	return entries, size
}

// Trim removes the least recently used entries until the rest fit in size bytes.
// It leaves other files in dir alone, and returns the first error.
func Trim(dir string, size int64) (err error) {
	list := files(dir)
	slices.SortFunc(list, func(a, b fs.FileInfo) int { return b.ModTime().Compare(a.ModTime()) })
	for _, f := range list {
		if size -= diskSpace(f); size >= 0 {
			continue
		}
		// Another process may be trimming too.
		if e := os.Remove(filepath.Join(dir, f.Name()[:2], f.Name())); !errors.Is(e, fs.ErrNotExist) {
			err = cmp.Or(err, e)
		}
	}
	return err
}

// diskSpace estimates the space of a file, which takes whole blocks.
func diskSpace(f fs.FileInfo) int64 {
	const block = 4096
	return (f.Size()/block + 1) * block
}

// entryFile matches the two files of an entry: its index record and its data.
var entryFile = regexp.MustCompile(`^[0-9a-f]{64}-[ad]$`)

func files(dir string) []fs.FileInfo {
	var list []fs.FileInfo
	root := os.DirFS(dir)
	names, _ := fs.Glob(root, "[0-9a-f][0-9a-f]/*")
	for _, name := range names {
		if info, err := fs.Lstat(root, name); err == nil && entryFile.MatchString(info.Name()) {
			list = append(list, info)
		}
	}
	return list
}
