package load

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/repo"
)

// This file reads a shared module from its own directory although a service has vendored it.
// That is where the team repairs a fault or accepts it, and the place is the same for all services.

// useOriginals points the vendored packages of shared modules at the files that they were copied from.
func (l *loader) useOriginals() {
	for _, n := range l.nodes {
		if !n.shared || !n.isReplacedLocally() || !repo.IsVendored(n.meta.Dir) || len(n.sources) == 0 {
			continue
		}
		m := n.meta.Module
		dir := filepath.Join(m.Replace.Dir, strings.TrimPrefix(n.meta.PkgPath, m.Path))
		if dir == n.meta.Dir || !repo.IsModule(m.Replace.Dir) {
			continue // there is only one version, as in the build context of a container
		}
		originals, differ := l.originalsOf(n, dir)
		if differ && !slices.Contains(l.outdated, m.Path) {
			l.outdated = append(l.outdated, m.Path)
		}
		if m.Dir = m.Replace.Dir; !l.cfg.keepsCopies {
			n.copies, n.sources, n.meta.Dir = n.sources, originals, dir
		}
	}
}

// originalsOf returns the files in dir that make up the vendored package n, and reports whether they
// differ from its own.
func (l *loader) originalsOf(n *node, dir string) (originals []string, differ bool) {
	for _, name := range l.goFilesIn(dir) {
		copied := filepath.Join(n.meta.Dir, filepath.Base(name))
		text, _ := l.contents(name) // parsing reports an unreadable file
		vendored, err := l.contents(copied)
		switch {
		case err == nil && bytes.Equal(text, vendored): // the go command has chosen
			if slices.Contains(n.sources, copied) {
				originals = append(originals, name)
			}
		case l.builds(name, func() []byte { return text }):
			originals, differ = append(originals, name), true
		}
	}
	return originals, differ || len(originals) != len(n.sources)
}

// goFilesIn returns the sorted Go files of dir, on disk or in the overlay, other than tests.
func (l *loader) goFilesIn(dir string) (names []string) {
	entries, _ := os.ReadDir(dir) // the package may have been deleted
	for _, e := range entries {
		names = append(names, filepath.Join(dir, e.Name()))
	}
	for name := range l.cfg.Overlay {
		if filepath.Dir(name) == dir {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool {
		return !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go")
	})
}
