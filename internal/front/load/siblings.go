package load

import (
	"github.com/deliverylint/deliverylint/internal/base/repo"
)

// markSiblingBodies requests bodies for the packages that import, or are imported by, a broker
// wrapper in a dependency of the same owner. They hold its interfaces and middleware.
func (l *loader) markSiblingBodies() {
	for _, n := range l.nodes {
		for _, dep := range n.imports {
			if dep == nil || !l.sharesModule(n, dep) {
				continue
			}
			if l.mayHaveBodies(n) {
				dep.bodies = true
			}
			if l.mayHaveBodies(dep) {
				n.bodies = true
			}
		}
	}
}

// sharesModule reports whether a and b belong to one dependency that has the owner of a
// main package.
func (l *loader) sharesModule(a, b *node) bool {
	if a.main || b.main {
		return false
	}
	sameModule := a.meta.Module != nil && b.meta.Module != nil && a.meta.Module.Path == b.meta.Module.Path
	return sameModule && l.hasMainOwner(a)
}

// hasMainOwner reports whether a package belongs to the owner of a main package: the
// same host and organization, as a company's shared library does.
func (l *loader) hasMainOwner(n *node) bool {
	if l.owners == nil {
		l.owners = map[string]bool{}
		for _, m := range l.nodes {
			if m.main {
				l.owners[repo.Owner(m.meta.PkgPath)] = true
			}
		}
	}
	o := repo.Owner(n.meta.PkgPath)
	return !n.std && o != "" && l.owners[o]
}

// targetedModules returns the set of the modules that contain a target.
func (l *loader) targetedModules() map[string]bool {
	modules := map[string]bool{}
	for _, n := range l.nodes {
		if n.target && n.meta.Module != nil {
			modules[n.meta.Module.Path] = true
		}
	}
	return modules
}

// isSibling computes Package.Sibling.
func (l *loader) isSibling(n *node, targeted map[string]bool) bool {
	m := n.meta.Module
	if m == nil || targeted[m.Path] {
		return false
	}
	return n.main || n.isReplacedLocally() || l.hasMainOwner(n)
}

// isReplacedLocally reports whether a directory replaces the module of n.
func (n *node) isReplacedLocally() bool {
	m := n.meta.Module
	return m != nil && m.Replace != nil && m.Replace.Version == ""
}
