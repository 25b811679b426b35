package load

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"go/ast"
	"maps"
	"path/filepath"
	"slices"
	"sync"

	"golang.org/x/tools/go/packages"

	"github.com/deliverylint/deliverylint/internal/base/cache"
	"github.com/deliverylint/deliverylint/internal/front/edits"
)

// This file compares the main packages with those of an earlier run.

// A Snapshot identifies the source text of each main package, by ID. The text is in the cache.
type Snapshot map[string]string

// packageText holds the contents of a package's files by name.
type packageText map[string][]byte

// textOf reads the files of n. The result is nil if one is unreadable.
func (l *loader) textOf(n *node) packageText {
	text := packageText{}
	for _, name := range n.sources {
		data, err := l.contents(name)
		if err != nil {
			return nil
		}
		text[name] = data
	}
	return text
}

func (t packageText) digest() string {
	h := sha256.New()
	for _, name := range slices.Sorted(maps.Keys(t)) {
		fmt.Fprintf(h, "%q %d\n", name, len(t[name]))
		h.Write(t[name])
	}
	return string(h.Sum(nil))
}

// Snapshot stores the current text of the main packages.
func (g Graph) Snapshot() Snapshot {
	s := Snapshot{}
	for _, n := range g.loader.nodes {
		if n.main {
			text := g.loader.textOf(n)
			s[n.meta.ID] = text.digest()
			cache.Put(g.loader.cfg.Cache, s[n.meta.ID], &text)
		}
	}
	return s
}

// A Change is a set of edits that leave the old code as it was, in the sense of package edits.
type Change struct {
	// Files are the edited and the new files, by name.
	Files map[string]*edits.File
	// Grown holds the packages with new functions or files, by directory.
	Grown map[string]Listing
	// Added has packages that consist of only the new functions, or is nil if there are none.
	// The functions are self-contained, and no code refers to them.
	Added *Result
}

// Touches reports whether a file was edited, or its package has grown.
func (c *Change) Touches(file string) bool {
	_, hasGrown := c.Grown[filepath.Dir(file)]
	return hasGrown || c.Files[file] != nil
}

// A Listing holds the names of a package's files and the paths of its imports.
type Listing struct{ Files, Imports []string }

// Since returns what has changed since the snapshot of a graph with the same [Digest.Layout],
// or nil if that is more than a [Change] can describe. It does not count as a call of Load.
func (g Graph) Since(ctx context.Context, s Snapshot) *Change {
	l := g.loader
	c := &Change{Files: map[string]*edits.File{}, Grown: map[string]Listing{}}
	excerpts := map[string][]byte{}
	for _, n := range l.nodes {
		if !n.main {
			continue
		}
		text := l.textOf(n)
		if text.digest() == s[n.meta.ID] {
			continue
		}
		old := cache.Get[packageText](l.cfg.Cache, s[n.meta.ID])
		if old == nil || !c.addFiles(n, *old, text) || !l.addExcerpts(excerpts, n, *old, c.Files) {
			return nil
		}
	}
	if len(excerpts) > 0 {
		if c.Added = l.loadExcerpts(ctx, excerpts); c.Added == nil {
			return nil
		}
	}
	return c
}

// addFiles adds the edits of one package, and reports whether its old code is unchanged.
func (c *Change) addFiles(n *node, old, now packageText) bool {
	for name := range old {
		if _, remains := now[name]; !remains {
			return false
		}
	}
	for name, text := range now {
		if bytes.Equal(text, old[name]) {
			continue
		}
		f := edits.Compare(old[name], text)
		if f == nil {
			return false
		}
		c.Files[name] = f
		if old[name] == nil || len(f.Funcs) > 0 {
			c.Grown[n.meta.Dir] = Listing{n.sources, n.metaImports()}
		}
	}
	return true
}

// addExcerpts adds an excerpt for each file of n with new declarations. It reports false if
// one of those may affect other code.
func (l *loader) addExcerpts(excerpts map[string][]byte, n *node, old packageText, files map[string]*edits.File) bool {
	scope := sync.OnceValue(func() *edits.Scope { return edits.NewScope(maps.Values(old)) })
	for _, name := range n.sources {
		f := files[name]
		if f == nil || len(f.Funcs)+len(f.Imports) == 0 {
			continue
		}
		if scope() == nil || slices.ContainsFunc(f.Funcs, func(fn *ast.FuncDecl) bool { return l.importersMention(n, fn.Name) }) {
			return false
		}
		if excerpts[name] = f.Excerpt(scope(), n.nameOf); excerpts[name] == nil {
			return false
		}
	}
	return true
}

// importersMention reports whether a package that imports n contains an exported name. It
// had an error without the declaration, or may get one if it has a dot import.
func (l *loader) importersMention(n *node, name *ast.Ident) bool {
	if !name.IsExported() {
		return false
	}
	for _, importer := range l.nodes {
		if importer.imports[n.meta.PkgPath] != n {
			continue
		}
		for _, text := range l.textOf(importer) {
			if bytes.Contains(text, []byte(name.Name)) {
				return true
			}
		}
	}
	return false
}

// loadExcerpts type-checks the excerpts in the place of their packages. It returns nil unless
// they are free of errors and self-contained.
func (l *loader) loadExcerpts(ctx context.Context, excerpts map[string][]byte) *Result {
	part := newLoader(Config{Dir: l.cfg.Dir, Cache: l.cfg.Cache, Overlay: excerpts})
	part.env, part.sizes = l.env, l.sizes
	var roots []*packages.Package
	for _, n := range l.nodes {
		files := slices.DeleteFunc(slices.Clone(n.sources), func(name string) bool { return excerpts[name] == nil })
		if len(files) > 0 {
			meta := *n.meta
			meta.GoFiles, meta.Imports = files, maps.Clone(meta.Imports)
			maps.DeleteFunc(meta.Imports, func(path string, _ *packages.Package) bool { return !edits.IsBasic(path) })
			roots = append(roots, &meta)
		}
	}
	part.addNodes(roots)
	res, err := Graph{part}.Load(ctx)
	if err != nil || len(res.Errors) > 0 || len(res.Packages) != len(roots) {
		return nil
	}
	for _, p := range res.Packages {
		if len(p.Broken) > 0 || slices.ContainsFunc(p.Files, func(f *ast.File) bool { return !edits.SelfContained(f, p.Types, p.Info) }) {
			return nil
		}
	}
	return res
}
