package callgraph

import (
	"go/types"
	"maps"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// Link resolves interface calls and function values across the program. It lowers
// the implementations that it finds, which may reveal further calls.
func (l *Linker) Link() {
	done := map[string]bool{}
	l.linkInterfaces(done)
	l.linkMediators()
	l.linkHandlers()
	l.linkInterfaces(done) // of generic handlers, which only a library calls
	l.linkRoutes()
	l.linkFuncs()
	l.linkSoleFuncs()
	l.linkInterfaces(done)
}

func (l *Linker) linkInterfaces(done map[string]bool) {
	for {
		keys := slices.DeleteFunc(slices.Collect(maps.Keys(l.lowerer.Ifaces)), func(k string) bool { return done[k] })
		if len(keys) == 0 {
			return
		}
		slices.Sort(keys)
		types := l.ConcreteTypes()
		for _, k := range keys {
			done[k] = true
			l.linkMethod(k, l.lowerer.Ifaces[k], types)
		}
		l.lowerer.Drain()
	}
}

// candidates indexes concrete types by method name.
type candidates struct {
	ByMethod ssax.MethodIndex
	// Converted is the set of types that are converted to an interface.
	Converted map[types.Type]bool

	// doubles holds the test doubles that are converted to an interface. ByMethod leaves them out.
	doubles      ssax.MethodIndex
	binaries     map[types.Type]BinarySet
	implementers map[types.Type][]types.Type // cache of implementing
}

// ConcreteTypes returns the types that are converted to an interface or declared in
// the units, except test doubles.
func (l *Linker) ConcreteTypes() candidates {
	if l.concrete.ByMethod == nil {
		l.concrete = l.indexTypes()
	}
	return l.concrete
}

func (l *Linker) indexTypes() candidates {
	c := candidates{ssax.MethodIndex{}, map[types.Type]bool{}, ssax.MethodIndex{}, map[types.Type]BinarySet{}, map[types.Type][]types.Type{}}
	var all []types.Type
	for _, t := range l.convertedTypes.Keys() {
		if !types.IsInterface(t) {
			all = append(all, t)
			c.Converted[t] = true
			if l.lowerer.IsTestDouble(t) {
				c.doubles.Add(t, l.lowerer.SSA.MethodSets.MethodSet(t))
			}
		}
	}
	for _, n := range l.lowerer.DeclaredTypes() {
		isLibrary := ssax.IsUnitPackage(n.Obj().Pkg()) // dbtx is modelled as one
		if !isLibrary && n.TypeParams().Len() == 0 && l.convertedTypes.At(types.NewPointer(n)) == nil {
			all = append(all, types.NewPointer(n))
		}
	}
	all = slices.DeleteFunc(all, l.lowerer.IsTestDouble)
	names := make(map[types.Type]string, len(all))
	for _, t := range all {
		names[t] = types.TypeString(t, nil)
	}
	slices.SortStableFunc(all, func(x, y types.Type) int { return strings.Compare(names[x], names[y]) })
	for _, t := range all {
		c.ByMethod.Add(t, l.lowerer.SSA.MethodSets.MethodSet(t))
		c.binaries[t] = l.out.binariesOfType(t)
	}
	return c
}

// implementing returns the types that implement an interface and are linked into a program with it.
func (l *Linker) implementing(c candidates, named types.Type) []types.Type {
	list, ok := c.implementers[named]
	if !ok {
		programs := l.out.binariesOfType(named)
		list = slices.Collect(c.ByMethod.Implementing(named, func(t types.Type, iface *types.Interface) bool {
			return programs.Intersects(c.binaries[t]) && types.Implements(t, iface)
		}))
		c.implementers[named] = list
	}
	return list
}

func (l *Linker) linkMethod(key string, m ssax.IfaceMethod, c candidates) {
	if !types.IsInterface(m.Typ) || ssax.IsStdInterface(m.Typ) {
		l.out.open[key] = true
		return
	}
	if n := ssax.NamedOf(m.Typ); n != nil && n.Obj().Pkg() != nil && !l.lowerer.IsAnalyzed(n.Obj().Pkg()) {
		l.out.open[key] = true // a library's interface has implementers there
	}
	declared := l.implementing(c, m.Typ)
	live := slices.DeleteFunc(slices.Clone(declared), func(t types.Type) bool { return !c.Converted[t] })
	if len(live) == 0 {
		live = declared
	}
	targets := map[string]bool{}
	for _, t := range live {
		l.linkTarget(key, m.Method, t, targets)
	}
	for _, library := range l.narrowed[types.TypeString(types.Unalias(m.Typ), nil)] {
		if method, _, _ := types.LookupFieldOrMethod(library, false, m.Method.Pkg(), m.Method.Name()); method != nil {
			l.linkLibraryMethod(key, method.(*types.Func), library)
		}
	}
	l.linkCandidates(key, m, c, targets)
	if len(targets) > limit.Implementations.Max() {
		l.out.omitted[key] = slices.Sorted(maps.Keys(targets))
		l.out.open[key] = true
		return
	}
	if len(targets) > 0 {
		l.out.impls[key] = slices.Sorted(maps.Keys(targets))
	}
}

func (l *Linker) linkTarget(key string, m *types.Func, t types.Type, targets map[string]bool) {
	sel := l.lowerer.SSA.MethodSets.MethodSet(t).Lookup(m.Pkg(), m.Name())
	if sel == nil || ssax.IsUnitPackage(sel.Obj().Pkg()) { // dbtx is not lowered
		return
	}
	fn := l.lowerer.SSA.MethodValue(sel)
	if fn == nil {
		return
	}
	if len(fn.Blocks) > 0 {
		targets[l.lowerer.Implementation(fn)] = true
		return
	}
	l.linkLibraryMethod(key, sel.Obj().(*types.Func), t)
}

// linkLibraryMethod records a method of t that has no body as an implementation.
func (l *Linker) linkLibraryMethod(key string, method *types.Func, t types.Type) {
	if method.Pkg() != nil && !l.lowerer.IsAnalyzed(method.Pkg()) {
		l.out.unread[key] = append(l.out.unread[key], method.FullName())
	}
	for _, s := range ssax.CatalogSymbols(method, t) {
		if e, ok := l.lowerer.Catalog.Function(s); ok && l.out.implEntries[key] == nil {
			l.out.implEntries[key] = &e
		}
	}
}

// Callees holds the possible callees of a call: functions with effect graphs, and
// at most one catalog entry.
type Callees struct {
	Symbols []string
	Entry   *catalog.Entry
}

// Resolve returns the possible callees of n. The result is empty if they are
// unknown, or if an annotation or the catalog entry of a static callee already
// describes the effects.
func (g *Graph) Resolve(n *ir.Node) Callees {
	isAnnotated := n.Entry == nil && len(n.Annotations()) > 0 && len(n.Effects) > 0
	leadsToCallback := isAnnotated && n.Iface != "" && n.Effects[0].Func != nil // through the implementations
	if isAnnotated && !leadsToCallback || n.Entry.ReplacesBody() {
		return Callees{} // the declaration describes the call
	}
	if n.Entry != nil && n.Entry.ByName {
		return Callees{} // they are stubs at most
	}
	if n.Static != "" {
		if g.prog.Funcs[n.Static] != nil && (n.Entry == nil || len(n.Effects) == 0) {
			return Callees{Symbols: []string{n.Static}}
		}
		return Callees{}
	}
	if n.Iface != "" {
		key := interfaceKey(n)
		return Callees{Symbols: g.narrowByReceiver(n, g.impls[string(key)]), Entry: g.implEntries[string(key)]}
	}
	return Callees{Symbols: g.DirectFuncs(n.Dynamic, "")}
}

// ResolveEntry returns only the entry of what [Graph.Resolve] returns. It is faster, since few calls have one.
func (g *Graph) ResolveEntry(n *ir.Node) *catalog.Entry {
	if n.Iface == "" || g.implEntries[string(interfaceKey(n))] == nil {
		return nil
	}
	return g.Resolve(n).Entry
}

// interfaceKey returns the key of the interface method that n calls. Every search needs it, so it is built on the caller's stack.
func interfaceKey(n *ir.Node) []byte {
	return append(append(append(make([]byte, 0, 200), n.Iface...), '.'), n.Method...)
}

// DirectFuncs returns the functions that v may refer to by direct assignment. The
// owner is the symbol of the function that contains v. An empty result means
// unknown.
func (g *Graph) DirectFuncs(v *ir.Value, owner string) []string {
	if v = v.Unwrap(); v == nil {
		return nil
	}
	switch v.Kind {
	case ir.ValueFunc, ir.ValueClosure:
		if g.prog.Funcs[v.Name] != nil {
			return []string{v.Name}
		}
		return nil
	case ir.ValueChoice:
		var out []string
		for _, c := range v.Of {
			out = append(out, g.DirectFuncs(c, owner)...)
		}
		return out
	}
	return g.funcsIn[v.LocationKey(owner)]
}
