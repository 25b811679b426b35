package repo

import (
	"io/fs"
	"path/filepath"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/relpath"
)

// LinksTo reports whether a symbolic link in the module at root leads to a directory above file.
// The module can import the packages there as its own.
func (m *Model) LinksTo(root, file string) bool {
	return slices.ContainsFunc(memo.Get(&m.links, root, m.linkTargets), func(dir string) bool { return relpath.Within(dir, file) })
}

// linkTargets returns what the symbolic links of the module at root lead to, named as by [Respell].
func (m *Model) linkTargets(root string) (targets []string) {
	top := m.Root()
	root += string(filepath.Separator) // follow root if it is a symbolic link
	_ = filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil, path == root: // the go command reports unreadable directories
		case d.IsDir() && (isSkipped(path) || IsModule(path)):
			return fs.SkipDir
		case d.Type()&fs.ModeSymlink != 0 && !isSkipped(path):
			targets = append(targets, Respell(top, path))
		}
		return nil
	})
	return targets
}
