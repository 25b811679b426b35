package load

import (
	"context"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"

	"github.com/deliverylint/deliverylint/internal/base/relpath"
	"github.com/deliverylint/deliverylint/internal/base/repo"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
)

// This file reads the packages that a module imports through a symbolic link to a directory.
//
// The go command builds them, but a pattern such as ./... does not follow the link. Here it matches
// those that are imported, so no link is walked and a loop does no harm. If the link stays within
// the repository, the files get the names by which git, and so the overlay, knows them.

// isLinked reports whether a symbolic link leads from the root of a main module to its package p.
func isLinked(p *packages.Package) bool {
	if p.Module == nil || !p.Module.Main {
		return false
	}
	for dir := p.Dir; len(dir) > len(p.Module.Dir); dir = filepath.Dir(dir) {
		if info, err := os.Lstat(dir); err == nil && info.Mode()&fs.ModeSymlink != 0 {
			return true
		}
	}
	return false
}

// rootsThroughLinks is like roots, but lets the go command see the overlay through the links too.
func (l *loader) rootsThroughLinks(ctx context.Context, model *repo.Model) ([]*packages.Package, error) {
	roots, err := l.roots(ctx)
	matched := slicex.Map(roots, func(p *packages.Package) string { return p.ID })
	// Each round adds a name to the overlay, for one of the imports that its files have.
	for err == nil && l.overlayLinks(roots, model) {
		roots, err = l.roots(ctx)
		// The go command takes a link for a directory once the overlay has files below it.
		roots = slices.DeleteFunc(roots, func(p *packages.Package) bool { return isLinked(p) && !slices.Contains(matched, p.ID) })
	}
	return roots, err
}

// overlayLinks repeats the overlay of each linked package under the name of its link.
// It reports whether that has added anything.
func (l *loader) overlayLinks(roots []*packages.Package, model *repo.Model) bool {
	if len(l.cfg.Overlay) == 0 {
		return false
	}
	overlay := maps.Clone(l.cfg.Overlay)
	for p := range packages.Postorder(roots) {
		if !isLinked(p) {
			continue
		}
		dir := repo.Respell(model.Root(), p.Dir)
		for name, text := range l.cfg.Overlay {
			if filepath.Dir(name) == dir {
				overlay[filepath.Join(p.Dir, filepath.Base(name))] = text
			}
		}
	}
	hasGrown := len(overlay) > len(l.cfg.Overlay)
	l.cfg.Overlay = overlay
	return hasGrown
}

// followLinks makes a target of each linked package that the patterns would match in an ordinary
// directory, and names the files of all of them as git does.
func (l *loader) followLinks(model *repo.Model) {
	for _, n := range l.nodes {
		if n.linked = isLinked(n.meta); !n.linked {
			continue
		}
		if n.meta.ForTest == "" && l.cfg.wouldMatch(n.meta) && len(n.sources) > 0 && !model.IsIgnored(l.cfg.Overlay, n.sources[0]) {
			n.target = true
		}
		n.meta.Dir = repo.Respell(model.Root(), n.meta.Dir)
		n.sources = slicex.Map(n.sources, func(name string) string { return filepath.Join(n.meta.Dir, filepath.Base(name)) })
	}
}

// wouldMatch reports whether a pattern for a whole tree would include p, if it followed links.
func (cfg Config) wouldMatch(p *packages.Package) bool {
	return slices.ContainsFunc(cfg.patterns(), func(pattern string) bool {
		tree, isTree := strings.CutSuffix(pattern, "/...")
		switch {
		case pattern == "work":
			tree = p.Module.Dir
		case !isTree:
			return false
		case !isLocal(tree):
			return repo.Contains(tree, p.PkgPath) && !hasSkippedElement(strings.TrimPrefix(p.PkgPath, p.Module.Path))
		case !filepath.IsAbs(tree):
			tree, _ = filepath.Abs(filepath.Join(cfg.Dir, tree)) // the go command has run there
		}
		below, err := filepath.Rel(tree, p.Dir)
		return err == nil && relpath.Within(filepath.Clean(tree), p.Dir) && !hasSkippedElement(filepath.ToSlash(below))
	})
}

// hasSkippedElement reports whether "..." skips a directory of a relative path because of its name.
func hasSkippedElement(path string) bool {
	return slices.ContainsFunc(strings.Split(path, "/"), func(name string) bool {
		return name == "testdata" || strings.HasPrefix(name, "_") || strings.HasPrefix(name, ".") && name != "."
	})
}
