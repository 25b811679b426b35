package textfile

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// Limits bound the work of one Walk.
type Limits struct {
	FileSize, TotalSize int64
	Files, Dirs         int
}

// Skipped is a file that was not read, or the place at which a Walk stopped.
type Skipped struct {
	Path, Reason string
}

// Walk calls visit, in lexical order, with the decoded text of each file below
// root whose base name matches. It does not enter hidden, unreadable, vendor,
// node_modules and testdata directories. It returns what else it had to skip.
func Walk(root string, limits Limits, match func(name string) bool, visit func(path, text string)) []Skipped {
	var (
		skipped     []Skipped
		files, dirs int
		size        int64
	)
	stop := func(path string, limit int, unit string) error {
		skipped = append(skipped, Skipped{path, fmt.Sprintf("the search stopped here at the limit of %d %s", limit, unit)})
		return fs.SkipAll
	}
	root += string(filepath.Separator) // follow root if it is a symbolic link
	_ = filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return nil
		case d.IsDir() && path != root && ignoredDir(d.Name()):
			return fs.SkipDir
		case d.IsDir():
			if dirs++; dirs > limits.Dirs {
				return stop(path, limits.Dirs, "directories")
			}
			return nil
		case !match(d.Name()):
			return nil
		case files >= limits.Files:
			return stop(path, limits.Files, "files")
		case size > limits.TotalSize:
			return stop(path, int(limits.TotalSize/MiB), "MiB")
		}
		files++
		text, err := readRegular(path, limits.FileSize)
		if err != nil {
			if pathErr, ok := errors.AsType[*fs.PathError](err); ok {
				err = pathErr.Err
			}
			skipped = append(skipped, Skipped{path, err.Error()})
			return nil
		}
		size += int64(len(text))
		visit(path, text)
		return nil
	})
	return skipped
}

func ignoredDir(name string) bool {
	return strings.HasPrefix(name, ".") || name == "vendor" || name == "node_modules" || name == "testdata"
}

// readRegular reads and decodes a file. It refuses pipes and devices, which could block.
func readRegular(path string, limit int64) (string, error) {
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() {
		return "", errors.New("not a regular file")
	}
	data, err := Read(path, limit)
	if err != nil {
		return "", err
	}
	return Decode(data)
}
