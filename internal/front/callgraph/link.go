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
func (p *Linker) Link() {
	done := map[string]bool{}
	p.linkInterfaces(done)
	p.linkMediators()
	p.linkHandlers()
	p.linkInterfaces(done) // of generic handlers, which only a library calls
	p.linkRoutes()
	p.linkFuncs()
	p.linkSoleFuncs()
	p.linkInterfaces(done)
}

func (p *Linker) linkInterfaces(done map[string]bool) {
	for {
		keys := slices.DeleteFunc(slices.Collect(maps.Keys(p.lowerer.Ifaces)), func(k string) bool { return done[k] })
		if len(keys) == 0 {
			return
		}
		slices.Sort(keys)
		types := p.ConcreteTypes()
		for _, k := range keys {
			done[k] = true
			p.linkMethod(k, p.lowerer.Ifaces[k], types)
		}
		p.lowerer.Drain()
	}
}

// candidates indexes concrete types by method name.
type candidates struct {
	ByMethod ssax.MethodIndex
	// Converted is the set of types that are converted to an interface.
	Converted map[types.Type]bool

	binaries     map[types.Type]BinarySet
	implementers map[types.Type][]types.Type // cache of implementing
}

// ConcreteTypes returns the types that are converted to an interface or declared in
// the units, except test doubles.
func (p *Linker) ConcreteTypes() candidates {
	if p.concrete.ByMethod == nil {
		p.concrete = p.indexTypes()
	}
	return p.concrete
}

func (p *Linker) indexTypes() candidates {
	c := candidates{ssax.MethodIndex{}, map[types.Type]bool{}, map[types.Type]BinarySet{}, map[types.Type][]types.Type{}}
	var all []types.Type
	for _, t := range p.convertedTypes.Keys() {
		if !types.IsInterface(t) {
			all = append(all, t)
			c.Converted[t] = true
		}
	}
	for _, n := range p.lowerer.DeclaredTypes() {
		isLibrary := ssax.IsUnitPackage(n.Obj().Pkg()) // dbtx is modelled as one
		if !isLibrary && n.TypeParams().Len() == 0 && p.convertedTypes.At(types.NewPointer(n)) == nil {
			all = append(all, types.NewPointer(n))
		}
	}
	all = slices.DeleteFunc(all, p.lowerer.IsTestDouble)
	names := make(map[types.Type]string, len(all))
	for _, t := range all {
		names[t] = types.TypeString(t, nil)
	}
	slices.SortStableFunc(all, func(x, y types.Type) int { return strings.Compare(names[x], names[y]) })
	for _, t := range all {
		c.ByMethod.Add(t, p.lowerer.SSA.MethodSets.MethodSet(t))
		c.binaries[t] = p.out.binariesOfType(t)
	}
	return c
}

// implementing returns the types that implement an interface and are linked into a program with it.
func (p *Linker) implementing(c candidates, named types.Type) []types.Type {
	list, ok := c.implementers[named]
	if !ok {
		programs := p.out.binariesOfType(named)
		list = slices.Collect(c.ByMethod.Implementing(named, func(t types.Type, iface *types.Interface) bool {
			return programs.Intersects(c.binaries[t]) && types.Implements(t, iface)
		}))
		c.implementers[named] = list
	}
	return list
}

func (p *Linker) linkMethod(key string, m ssax.IfaceMethod, c candidates) {
	if !types.IsInterface(m.Typ) || ssax.IsStdInterface(m.Typ) {
		p.out.open[key] = true
		return
	}
	if n := ssax.NamedOf(m.Typ); n != nil && n.Obj().Pkg() != nil && !p.lowerer.IsAnalyzed(n.Obj().Pkg()) {
		p.out.open[key] = true // a library's interface has implementers there
	}
	declared := p.implementing(c, m.Typ)
	live := slices.DeleteFunc(slices.Clone(declared), func(t types.Type) bool { return !c.Converted[t] })
	if len(live) == 0 {
		live = declared
	}
	targets := map[string]bool{}
	for _, t := range live {
		p.linkTarget(key, m.Method, t, targets)
	}
	for _, library := range p.narrowed[types.TypeString(types.Unalias(m.Typ), nil)] {
		if method, _, _ := types.LookupFieldOrMethod(library, false, m.Method.Pkg(), m.Method.Name()); method != nil {
			p.linkLibraryMethod(key, method.(*types.Func), library)
		}
	}
	if len(targets) > limit.Implementations.Max() {
		p.out.omitted[key] = slices.Sorted(maps.Keys(targets))
		p.out.open[key] = true
		return
	}
	if len(targets) > 0 {
		p.out.impls[key] = slices.Sorted(maps.Keys(targets))
	}
}

func (p *Linker) linkTarget(key string, m *types.Func, t types.Type, targets map[string]bool) {
	sel := p.lowerer.SSA.MethodSets.MethodSet(t).Lookup(m.Pkg(), m.Name())
	if sel == nil || ssax.IsUnitPackage(sel.Obj().Pkg()) { // dbtx is not lowered
		return
	}
	fn := p.lowerer.SSA.MethodValue(sel)
	if fn == nil {
		return
	}
	if len(fn.Blocks) > 0 {
		targets[p.lowerer.Implementation(fn)] = true
		return
	}
	p.linkLibraryMethod(key, sel.Obj().(*types.Func), t)
}

// linkLibraryMethod records a method of t that has no body as an implementation.
func (p *Linker) linkLibraryMethod(key string, method *types.Func, t types.Type) {
	if method.Pkg() != nil && !p.lowerer.IsAnalyzed(method.Pkg()) {
		p.out.unread[key] = append(p.out.unread[key], method.FullName())
	}
	for _, s := range ssax.CatalogSymbols(method, t) {
		if e, ok := p.lowerer.Catalog.Function(s); ok && p.out.implEntries[key] == nil {
			p.out.implEntries[key] = &e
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
func (p *Graph) Resolve(n *ir.Node) Callees {
	isAnnotated := n.Entry == nil && len(n.Annotations()) > 0 && len(n.Effects) > 0
	leadsToCallback := isAnnotated && n.Iface != "" && n.Effects[0].Func != nil // through the implementations
	if isAnnotated && !leadsToCallback || n.Entry.ReplacesBody() {
		return Callees{} // the declaration describes the call
	}
	if n.Entry != nil && n.Entry.ByName {
		return Callees{} // they are stubs at most
	}
	if n.Static != "" {
		if p.prog.Funcs[n.Static] != nil && (n.Entry == nil || len(n.Effects) == 0) {
			return Callees{Symbols: []string{n.Static}}
		}
		return Callees{}
	}
	if n.Iface != "" {
		// Every search calls Resolve, so the key is built on the stack.
		key := append(append(append(make([]byte, 0, 200), n.Iface...), '.'), n.Method...)
		return Callees{Symbols: p.narrowByReceiver(n, p.impls[string(key)]), Entry: p.implEntries[string(key)]}
	}
	return Callees{Symbols: p.DirectFuncs(n.Dynamic, "")}
}

// DirectFuncs returns the functions that v may refer to by direct assignment. The
// owner is the symbol of the function that contains v. An empty result means
// unknown.
func (p *Graph) DirectFuncs(v *ir.Value, owner string) []string {
	if v = v.Unwrap(); v == nil {
		return nil
	}
	switch v.Kind {
	case ir.ValueFunc, ir.ValueClosure:
		if p.prog.Funcs[v.Name] != nil {
			return []string{v.Name}
		}
		return nil
	case ir.ValueChoice:
		var out []string
		for _, c := range v.Of {
			out = append(out, p.DirectFuncs(c, owner)...)
		}
		return out
	}
	return p.funcsIn[v.LocationKey(owner)]
}
