package facts

import (
	"go/types"
	"maps"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/callgraph"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// linkCall finds what a call through an interface may reach, among the types
// that are put into interfaces or else those that are declared.
func (l *Package) linkCall(n *ir.Node) {
	key := n.Iface + "." + n.Method
	if l.linked[key] {
		return
	}
	l.linked[key] = true
	l.linker.SetImplementations(key, nil)
	l.linker.SetLibraryMethod(key, nil)
	hashes, method, foreign := l.interfaceMethod(n)
	l.linker.SetOpen(key, foreign)
	if len(hashes) == 0 {
		return
	}
	live, declared := l.implementers(hashes)
	if len(live) == 0 {
		live = declared
	}
	targets := map[string]bool{}
	for _, t := range live {
		m := t.method(method)
		switch {
		case m == nil:
		case m.Symbol != "" && l.need(m.Symbol):
			targets[m.Symbol] = true
		case m.Library.Name != "" && l.calls.LibraryMethod(key) == nil:
			if e, ok := l.lowerer.Catalog.Function(m.Library); ok {
				l.linker.SetLibraryMethod(key, &e)
			}
		}
	}
	if len(targets) > callgraph.MaxImpl {
		l.linker.SetOpen(key, true)
		return
	}
	if len(targets) > 0 {
		l.linker.SetImplementations(key, slices.Sorted(maps.Keys(targets)))
	}
}

// interfaceMethod is the method set of the interface that a node calls through,
// the hash of the method, and whether others implement it too.
func (l *Package) interfaceMethod(n *ir.Node) (hashes []uint64, method uint64, foreign bool) {
	if m, ok := l.lowerer.Ifaces[n.Iface+"."+n.Method]; ok {
		iface, ok := m.Typ.Underlying().(*types.Interface)
		if !ok || ssax.SkipInterface(m.Typ) {
			return nil, 0, true
		}
		return hashesOf(iface), methodHash(m.Method, m.Method.Signature()), !l.ofModule(m.Typ)
	}
	set := l.tables.ifaces[n.Iface]
	if set == nil {
		return nil, 0, true
	}
	for _, m := range set.Methods {
		hashes = append(hashes, m.Hash)
		if m.Name == n.Method {
			method = m.Hash
		}
	}
	slices.Sort(hashes)
	return hashes, method, set.Foreign
}

// ofModule reports whether a named type is declared in the package's module.
func (l *Package) ofModule(t types.Type) bool {
	n := ssax.NamedOf(t)
	if n == nil || n.Obj().Pkg() == nil || l.lowerer.Own(n.Obj().Pkg()) {
		return true
	}
	path := n.Obj().Pkg().Path()
	return l.module != "" && (path == l.module || strings.HasPrefix(path, l.module+"/"))
}

func (l *Package) implementers(hashes []uint64) (live, declared []*typeSet) {
	for _, t := range l.sets {
		if !t.implements(hashes) {
			continue
		}
		if l.live[t.Name] {
			live = append(live, t)
		} else {
			declared = append(declared, t)
		}
	}
	return live, declared
}
