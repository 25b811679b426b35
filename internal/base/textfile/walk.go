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
	// Git is nil if the files that git ignores are read too.
	Git *GitFilter

	FileSize, TotalSize int64
	Files, Dirs         int
}

// Matches reports whether s selects files with this base name.
func (s Search) Matches(name string) bool {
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

func walk(root string, search Search, overlay Overlay, visit func(path, text string)) []Skipped {
	var (
		skipped     []Skipped
		files, dirs int
		size        int64
	)
	stop := func(path string, limit int, unit string) error {
		skipped = append(skipped, Skipped{path, fmt.Sprintf("the search stopped here at the limit of %d %s", limit, unit)})
		return fs.SkipAll
	}
	read := func(path string) {
		files++
		text, err := readRegular(overlay, path, search.FileSize)
		if err != nil {
			if pathErr, ok := errors.AsType[*fs.PathError](err); ok {
				err = pathErr.Err
			}
			skipped = append(skipped, Skipped{path, err.Error()})
			return
		}
		size += int64(len(text))
		visit(path, text)
	}
	isOmitted := search.Git.Omitter(root, overlay)
	root += string(filepath.Separator) // follow root if it is a symbolic link
	_ = filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return nil
		case d.IsDir() && path != root && isIgnoredDir(path):
			return fs.SkipDir
		case d.IsDir():
			if dirs++; dirs > search.Dirs {
				return stop(path, search.Dirs, "directories")
			}
			return nil
		case !search.Matches(d.Name()), overlay.Hides(path), isOmitted(path):
			return nil
		case files >= search.Files:
			return stop(path, search.Files, "files")
		case size > search.TotalSize:
			return stop(path, int(search.TotalSize/MiB), "MiB")
		}
		read(path)
		return nil
	})
	for _, name := range overlay.added(root) {
		path := filepath.Join(root, name)
		dir := filepath.Dir(path)
		for len(dir) > len(root) && !isIgnoredDir(dir) {
			dir = filepath.Dir(dir)
		}
		if len(dir) <= len(root) && search.Matches(filepath.Base(path)) {
			read(path)
		}
	}
	return skipped
}

func isIgnoredDir(dir string) bool {
	name := filepath.Base(dir)
	return strings.HasPrefix(name, ".") || name == "testdata" || HoldsDependencies(dir)
}

// readRegular reads and decodes a file. It refuses pipes and devices, which could block.
func readRegular(overlay Overlay, path string, limit int64) (string, error) {
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() {
		return "", errNotRegular
	}
	data, err := overlay.Read(path, limit)
	if err != nil {
		return "", err
	}
	return Decode(data)
}
