package load

import (
	"context"
	"crypto/sha256"
	"fmt"
	"go/ast"
	"go/token"
	"maps"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/cache"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
)

// This file caches the declarations that are kept of the fixed packages: those of a release that
// import only others of the kind. What is kept follows from the demand of the remaining packages,
// which few edits change. An entry holds source text, so that every run type-checks the same syntax.

// A selection is the cached form of the fixed packages that are needed.
type selection struct{ Packages []*selectedPackage }

// A selectedPackage has either Files and Deps, or the Names with which to read it again.
type selectedPackage struct {
	ID      string
	IsWhole bool
	Files   []excerpt
	Deps    []string // the IDs of node.deps
	Names   []string
}

// markFixed sets node.isFixed.
func (l *loader) markFixed() {
	visited := map[*node]bool{}
	var visit func(n *node) bool
	visit = func(n *node) bool {
		if !visited[n] {
			visited[n] = true
			isFixed := l.isReleased(n) && len(n.meta.Errors) == 0
			for _, dep := range n.imports {
				isFixed = isFixed && dep != nil && visit(dep)
			}
			n.isFixed = isFixed // until now it was false, which ends an import cycle
		}
		return n.isFixed
	}
	for _, n := range l.nodes {
		visit(n)
	}
}

// parseFixed satisfies the demand for the fixed packages, from the cache if it can.
func (l *loader) parseFixed(ctx context.Context) error {
	fixed := slices.DeleteFunc(slices.Clone(l.nodes), func(n *node) bool { return !n.isFixed })
	if l.cfg.Cache == nil {
		return l.parseDemanded(ctx, fixed)
	}
	key := l.selectionKey(fixed)
	if cached := cache.Get[selection](l.cfg.Cache, key); cached != nil {
		for _, p := range cached.Packages {
			n := l.byID[p.ID]
			if len(p.Files) > 0 {
				n.selected = p
			}
			n.demand.ask(p.IsWhole, append(p.Names, noName)...)
		}
		return l.parseDemanded(ctx, fixed)
	}
	if err := l.parseDemanded(ctx, fixed); err != nil {
		return err
	}
	if s := newSelection(fixed); s != nil && l.cfg.journal.isConsistent() {
		cache.Put(l.cfg.Cache, key, s)
	}
	return nil
}

// selectionKey describes the fixed packages and the demand for them.
func (l *loader) selectionKey(fixed []*node) string {
	h := sha256.New()
	fmt.Fprintln(h, l.env.GOVERSION)
	for _, n := range fixed {
		names := slices.Compact(slices.Sorted(slices.Values(n.demand.names)))
		fmt.Fprintf(h, "package %q %q %v %v %q\n", n.meta.ID, n.meta.Name, n.bodies, n.demand.all, names)
		if l.mayHaveBodies(n) {
			fmt.Fprintf(h, "bodies %q\n", l.cfg.BodiesKey)
		}
		for _, path := range slices.Sorted(maps.Keys(n.imports)) {
			fmt.Fprintln(h, "import", path, n.imports[path].meta.ID)
		}
		l.hashSources(h, n)
	}
	return string(h.Sum(nil))
}

// restoreSelected takes the place of reading n and selecting its declarations.
func (l *loader) restoreSelected(n *node) {
	for _, e := range n.selected.Files {
		n.addFile(n.sources[e.Source], e.Text, 0)
	}
	for _, id := range n.selected.Deps {
		n.deps[l.byID[id]] = true
	}
	n.whole, n.selected = n.selected.IsWhole, nil
}

// newSelection returns what was kept of the fixed packages, or nil if one could not be read.
func newSelection(fixed []*node) *selection {
	s := new(selection)
	for _, n := range fixed {
		if !n.parsed {
			continue
		}
		if len(n.errors) > 0 {
			return nil
		}
		p := &selectedPackage{ID: n.meta.ID, IsWhole: n.whole, Files: n.excerpts()}
		s.Packages = append(s.Packages, p)
		if p.Files == nil {
			p.Names = slices.Compact(slices.Sorted(slices.Values(n.asked)))
			continue
		}
		for _, dep := range n.sortedDeps() {
			p.Deps = append(p.Deps, dep.meta.ID)
		}
	}
	return s
}

// excerpts returns the text of what is kept of n, or nil if that would not parse to the same syntax.
func (n *node) excerpts() (excerpts []excerpt) {
	if n.bodies {
		return nil
	}
	room := n.limit - n.base // the positions of the next package must stay free
	for i, f := range n.files {
		switch {
		case len(f.errors) > 0:
			return nil
		case ssax.ImportsC(f.syntax) && slices.ContainsFunc(f.syntax.Decls, isNoImport): // names of C have been replaced
			return nil
		case i > 0 && len(f.syntax.Decls) == 0: // a package needs one file, and has no use for further empty ones
			continue
		}
		e := excerpt{Source: i, Text: f.keptText()}
		if room -= len(e.Text) + 1; room < 0 {
			return nil
		}
		excerpts = append(excerpts, e)
	}
	return excerpts
}

func isNoImport(decl ast.Decl) bool {
	gen, ok := decl.(*ast.GenDecl)
	return !ok || gen.Tok != token.IMPORT
}
