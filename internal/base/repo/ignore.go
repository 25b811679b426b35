package repo

import (
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"

	"github.com/deliverylint/deliverylint/internal/base/textfile"
)

// This file reads the ignore directives of go.mod, which keep directories out of patterns such as ./...:
//
//	ignore ./templates // in the root of the module
//	ignore static      // at any depth

// ignores holds the directives of the module at root. Its zero value matches nothing.
type ignores struct {
	root  string
	paths []string
}

func readIgnores(overlay textfile.Overlay, root string) ignores {
	if root == "" {
		return ignores{}
	}
	ig := ignores{root: root}
	data, _ := overlay.Read(filepath.Join(root, "go.mod"), 16*textfile.MiB)
	if file, err := modfile.ParseLax("go.mod", data, nil); err == nil {
		for _, directive := range file.Ignore {
			ig.paths = append(ig.paths, filepath.ToSlash(directive.Path))
		}
	}
	return ig
}

// match reports whether dir, a directory below the root, is ignored or lies in one that is.
func (ig ignores) match(dir string) bool {
	enclose := func(path string) string { return "/" + strings.Trim(path, "/") + "/" }
	below := enclose(filepath.ToSlash(strings.TrimPrefix(dir, ig.root)))
	return slices.ContainsFunc(ig.paths, func(path string) bool {
		if fromRoot, ok := strings.CutPrefix(path, "./"); ok {
			return strings.HasPrefix(below, enclose(fromRoot))
		}
		return strings.Contains(below, enclose(path))
	})
}

// IsIgnored reports whether an ignore directive hides a file, under overlay. The directives of
// an enclosing module do not hide one that go.work lists, or that holds the working directory.
func (m *Model) IsIgnored(overlay textfile.Overlay, file string) bool {
	inner, home := filepath.Dir(file), textfile.ModuleRoot(m.dir)
	for dir := inner; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if !overlay.IsFile(filepath.Join(dir, "go.mod")) {
			continue
		}
		if readIgnores(overlay, dir).match(inner) {
			return true
		}
		if dir == home || dir == m.Root() || slices.Contains(m.All(), dir) {
			return false
		}
		inner = dir
	}
	return false
}
