package load

import (
	"context"
	"go/ast"
	"slices"
	"sync"
)

// demand is what importers need of a package. It grows while packages are read.
type demand struct {
	mu      sync.Mutex
	all     bool     // all that is exported
	names   []string // these too
	waiting bool     // the package is in the queue or being worked on
}

// ask adds to a package's demand. It returns true if the package has to be queued.
func (d *demand) ask(all bool, names ...string) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.all = d.all || all
	d.names = append(d.names, names...)
	queue := !d.waiting
	d.waiting = true
	return queue
}

// take empties the demand. It returns false if there is none, and the package
// may be queued again.
func (d *demand) take() (all bool, names []string, ok bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	all, names = d.all, d.names
	d.all, d.names = false, nil
	d.waiting = all || len(names) > 0
	return all, names, d.waiting
}

// noName is demanded to have a package parsed without keeping any of its declarations.
const noName = "_"

// parseAll parses the packages with bodies, and then the declarations that they need, to a
// fixpoint. A direct import of a package with bodies is needed entirely; of other
// packages, only the names that are referred to.
//
// The fixed packages come last. They import no others, so the demand for them is complete by then,
// and can be the key of a cache entry.
func (l *loader) parseAll(ctx context.Context) error {
	l.reservePositions()
	l.markSiblingBodies()
	l.markFixed()
	for _, n := range l.nodes {
		if n.bodies {
			n.demand.ask(true)
		} else if l.hasMainOwner(n) && l.mayHaveBodies(n) { // reached by wiring alone, which the declarations don't show
			n.demand.ask(false, noName)
		}
	}
	editable := slices.DeleteFunc(slices.Clone(l.nodes), func(n *node) bool { return n.isFixed })
	if err := l.parseDemanded(ctx, editable); err != nil {
		return err
	}
	if err := l.parseFixed(ctx); err != nil {
		return err
	}
	l.order()
	for _, n := range l.needed {
		n.asked = nil
		for _, f := range n.files {
			f.src = nil
		}
	}
	return nil
}

// parseDemanded satisfies the demand for some packages, which are all fixed or all not, and drops
// their other declarations. The demand for a package of the other kind is left waiting.
func (l *loader) parseDemanded(ctx context.Context, nodes []*node) error {
	q := newQueue()
	for _, n := range nodes {
		if n.demand.waiting {
			q.add(n)
		}
	}
	err := q.run(ctx, func(n *node) {
		for {
			all, names, ok := n.demand.take()
			if !ok {
				return
			}
			l.satisfyDemand(n, all, names, q)
		}
	})
	if err != nil {
		return err
	}
	for _, n := range nodes {
		if n.decls != nil {
			n.decls.dropUnkept()
			n.decls = nil
		}
	}
	return nil
}

// satisfyDemand keeps the requested declarations of n and requests those that they refer
// to.
func (l *loader) satisfyDemand(n *node, all bool, names []string, q *queue) {
	defer n.recoverTo("parsing")
	if !n.parsed {
		n.parsed = true
		n.deps = map[*node]bool{}
		if n.selected != nil {
			l.restoreSelected(n)
			return
		}
		l.parse(n)
		if n.bodies {
			for _, dep := range n.allImports() {
				n.ask(q, dep, true)
			}
		} else {
			n.decls = indexDecls(n)
		}
	}
	if n.decls == nil {
		return
	}
	n.whole, n.asked = n.whole || all, append(n.asked, names...)
	n.decls.keep(all, names, func(dep *node, name string) {
		n.ask(q, dep, name == "", name)
	})
}

// ask demands a name, or all that is exported, of a package that n imports.
func (n *node) ask(q *queue, dep *node, all bool, names ...string) {
	n.deps[dep] = true
	if dep.demand.ask(all, names...) && dep.isFixed == n.isFixed {
		q.add(dep)
	}
}

// allImports returns the packages that the files of n import.
func (n *node) allImports() []*node {
	seen := map[*node]bool{}
	var deps []*node
	for _, f := range n.files {
		for _, spec := range f.syntax.Imports {
			if dep := n.imports[importPath(spec)]; dep != nil && !seen[dep] {
				seen[dep] = true
				deps = append(deps, dep)
			}
		}
	}
	return deps
}

// syntax returns the parsed files.
func (n *node) syntax() []*ast.File {
	files := make([]*ast.File, len(n.files))
	for i, f := range n.files {
		files[i] = f.syntax
	}
	return files
}
