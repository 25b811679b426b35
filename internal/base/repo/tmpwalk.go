package repo

import (
	"io/fs"
	"iter"
	"path/filepath"
	"strings"
)

func goFiles(root string) iter.Seq[string] {
	return func(yield func(string) bool) {
		root += string(filepath.Separator)
		_ = filepath.WalkDir(root, func(name string, d fs.DirEntry, err error) error {
			switch {
			case err != nil, name == root:
			case d.IsDir() && (isSkipped(name) || IsModule(name)):
				return fs.SkipDir
			case d.Type().IsRegular() && strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go"):
				if !yield(name) {
					return fs.SkipAll
				}
			}
			return nil
		})
	}
}
