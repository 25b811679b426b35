package textfile

import (
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// An Overlay replaces files, by absolute name. A nil value makes a file absent.
// The nil Overlay is the file system as it is.
type Overlay map[string][]byte

// Hides reports whether o makes the file absent.
func (o Overlay) Hides(path string) bool {
	data, ok := o[path]
	return ok && data == nil
}

// IsFile reports whether path exists and is not a directory.
func (o Overlay) IsFile(path string) bool {
	if data, ok := o[path]; ok {
		return data != nil
	}
	info, err := os.Stat(path)
	return err == nil && !info.IsDir()
}

// Read is like the function [Read].
func (o Overlay) Read(path string, limit int64) ([]byte, error) {
	switch data, ok := o[path]; {
	case !ok:
		return Read(path, limit)
	case data == nil:
		return nil, &fs.PathError{Op: "open", Path: path, Err: fs.ErrNotExist}
	case int64(len(data)) > limit:
		return nil, tooLarge(path, limit)
	default:
		return data, nil
	}
}

// added returns the sorted, slash-separated names, relative to dir, of the files below
// dir that exist only in o.
func (o Overlay) added(dir string) []string {
	var names []string
	for _, path := range slices.Sorted(maps.Keys(o)) {
		name, below := strings.CutPrefix(path, filepath.Clean(dir)+string(filepath.Separator))
		if below && o.IsFile(path) && !Overlay(nil).IsFile(path) {
			names = append(names, filepath.ToSlash(name))
		}
	}
	return names
}
