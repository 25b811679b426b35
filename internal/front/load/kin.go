package load

import "strings"

// readBeside has the bodies read of what lies between a company's shared library for a broker
// and those who use it: packages of the same module that import the ones that may call a
// client, or are imported by them. Their interfaces lead there, and their middleware.
func (l *loader) readBeside() {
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

// sharesModule: both are of one dependency, which has an owner of the main package's.
func (l *loader) sharesModule(a, b *node) bool {
	return !a.main && !b.main && a.meta.Module != nil && b.meta.Module != nil && a.meta.Module.Path == b.meta.Module.Path && l.isKin(a)
}

// isKin reports whether a package belongs to the owner of a main package: the
// same host and organisation, as a company's shared library does.
func (l *loader) isKin(n *node) bool {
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

// owner is the host and organisation of an import path, "" if it has none.
func owner(path string) string {
	parts := strings.SplitN(path, "/", 3)
	if len(parts) < 3 || !strings.Contains(parts[0], ".") {
		return ""
	}
	return parts[0] + "/" + parts[1]
}
