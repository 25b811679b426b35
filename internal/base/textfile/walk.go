package textfile

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// A Search selects the files of a walk and bounds its work.
type Search struct {
	// A file is read if its lower-case base name matches a pattern of Include and
	// none of Exclude. The syntax is that of [filepath.Match].
	Include, Exclude []string

	FileSize, TotalSize int64
	Files, Dirs         int
}

func (s Search) matches(name string) bool {
	name = strings.ToLower(name)
	matches := func(pattern string) bool {
		ok, _ := filepath.Match(pattern, name)
		return ok
	}
	return slices.ContainsFunc(s.Include, matches) && !slices.ContainsFunc(s.Exclude, matches)
}

// Skipped is a file that was not read, or the place at which a Walk stopped.
type Skipped struct {
	Path, Reason string
}

func walk(root string, search Search, visit func(path, text string)) []Skipped {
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
			if dirs++; dirs > search.Dirs {
				return stop(path, search.Dirs, "directories")
			}
			return nil
		case !search.matches(d.Name()):
			return nil
		case files >= search.Files:
			return stop(path, search.Files, "files")
		case size > search.TotalSize:
			return stop(path, int(search.TotalSize/MiB), "MiB")
		}
		files++
		text, err := readRegular(path, search.FileSize)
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
		return "", errNotRegular
	}
	data, err := Read(path, limit)
	if err != nil {
		return "", err
	}
	return Decode(data)
}
