package load

import (
	"slices"
	"strings"

	"golang.org/x/mod/module"

	"github.com/deliverylint/deliverylint/internal/base/relpath"
)

// markShared finds the packages of the project's shared modules.
func (l *loader) markShared() {
	targeted, libraries := l.targetedModules(), map[string]bool{}
	for _, n := range l.nodes {
		if !n.isReplacedLocally() {
			continue
		}
		path := n.meta.Module.Path
		if _, seen := libraries[path]; !seen {
			libraries[path] = l.isFork(n)
		}
		libraries[path] = libraries[path] || !l.isSharedReplacement(n) // one package of a library speaks for its module
	}
	for _, n := range l.nodes {
		if m := n.meta.Module; m != nil && !targeted[m.Path] {
			n.shared = n.main || n.isReplacedLocally() && !libraries[m.Path]
		}
	}
}

// isSharedReplacement reports whether n is read from the directory that replaces its module, and not from
// a vendored copy, and [Config.Shares] accepts it.
func (l *loader) isSharedReplacement(n *node) bool {
	dir := n.meta.Module.Replace.Dir
	if dir == "" || !relpath.Within(dir, n.meta.Dir) {
		return false
	}
	return l.cfg.Shares != nil && l.cfg.Shares(dir, n.meta.PkgPath)
}

// isFork reports whether the module of n, which a directory replaces, is a published module of someone else.
// If it were read as the service's own code, its calls would no longer count as not understood.
func (l *loader) isFork(n *node) bool {
	m := n.meta.Module
	host, _, _ := strings.Cut(m.Path, "/")
	isPublished := strings.Contains(host, ".") && m.Version != "v0.0.0" && !module.IsZeroPseudoVersion(m.Version)
	if !isPublished || l.hasMainOwner(n) {
		return false
	}
	// A path such as example.com/orders names no owner, so another module on its host may be the team's own.
	return !slices.ContainsFunc(l.nodes, func(other *node) bool {
		own := other.meta.Module
		isOnHost := other.main && own != nil && strings.HasPrefix(own.Path+"/", host+"/")
		return isOnHost && (owner(own.Path) == "" || owner(m.Path) == "")
	})
}

// namesWholeModules reports whether every package of the targeted modules is a target.
func (l *loader) namesWholeModules(targeted map[string]bool) bool {
	return !slices.ContainsFunc(l.nodes, func(n *node) bool {
		m := n.meta.Module
		return m != nil && targeted[m.Path] && !n.target && n.meta.ForTest == ""
	})
}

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
				l.owners[owner(m.meta.PkgPath)] = true
			}
		}
	}
	o := owner(n.meta.PkgPath)
	return !n.std && o != "" && l.owners[o]
}

// owner is the host and organization of an import path, "" if it has none.
func owner(path string) string {
	parts := strings.SplitN(path, "/", 3)
	if len(parts) < 3 || !strings.Contains(parts[0], ".") {
		return ""
	}
	return parts[0] + "/" + parts[1]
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
