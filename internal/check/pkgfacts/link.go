package pkgfacts

import (
	"go/token"
	"go/types"
	"maps"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/base/crash"
	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/front/callgraph"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/directive"
)

// A Source is the package under analysis, as the front end has translated it so far.
type Source struct {
	Types   *types.Package
	SSA     *ssa.Program
	IR      *ir.Program
	Catalog *catalog.Catalog
	// Annotations holds the effect annotations by key. [Import] adds those of the imports.
	Annotations map[string][]directive.Directive
	// Ifaces holds the interface methods called so far, keyed by "interface.method".
	Ifaces map[string]ssax.IfaceMethod
	Lowering
}

// Lowering translates the further functions that linking discovers.
type Lowering interface {
	// Enqueue schedules fn, and Drain translates all scheduled functions.
	Enqueue(fn *ssa.Function)
	Drain()
	// InTest reports whether pos is in a test file.
	InTest(pos token.Pos) bool
	// IsAnalyzed reports whether the function bodies of pkg are available.
	IsAnalyzed(pkg *types.Package) bool
}

// Package links one package against the summaries of its dependencies.
type Package struct {
	source  Source
	linker  *callgraph.Linker
	prog    *ir.Program
	calls   *callgraph.Graph
	imports *importIndex
	// module is the path of the package's module, "" if it is not known.
	module string
	// sets holds the method sets of this package (own) and its dependencies. The live
	// ones are converted to an interface.
	sets    []*methodSet
	ownSets []*methodSet
	live    map[string]bool
	// built is the set of functions lowered from this package. The ownFlows and converted
	// fields likewise exclude dependencies.
	built    map[string]bool
	ownFlows map[string]callgraph.Inflow
	// flows joins ownFlows with those of the dependencies. read is the set of locations that the program reads.
	flows     callgraph.Inflows
	read      map[string]bool
	linked    map[string]bool
	worklist  []string
	converted []string
}

// Import makes the annotations of the imported packages visible in source, and
// returns the package to link once source is lowered. The module is the path of
// the package's module, or "" if it is unknown.
func Import(source Source, linker *callgraph.Linker, imported *Fact, module string) *Package {
	tables := newImportIndex(imported)
	maps.Copy(source.Annotations, tables.annotations)
	return &Package{
		source: source, linker: linker, prog: source.IR, calls: linker.Graph(),
		imports: tables, module: module, flows: tables.flows, read: map[string]bool{},
		live: map[string]bool{}, built: map[string]bool{}, linked: map[string]bool{},
	}
}

// ImportedChannels returns the channels that imported packages forward to a broker.
func (l *Package) ImportedChannels() []string { return l.imports.channels }

// Link resolves static and interface calls within the package and into its
// dependencies.
func (l *Package) Link() {
	l.linker.Link()
	l.collectMethodSets()
	l.source.Drain()
	l.ownFlows = l.linker.Inflows()
	for key, in := range l.ownFlows {
		l.flows[key] = append(l.flows[key], in)
	}
	for s := range l.prog.Funcs {
		l.built[s] = true
	}
	l.sets = append(slices.Clone(l.ownSets), l.imports.types...)
	maps.Copy(l.live, l.imports.live)
	l.worklist = slices.Sorted(maps.Keys(l.prog.Funcs))
	for len(l.worklist) > 0 {
		for ; len(l.worklist) > 0; l.worklist = l.worklist[1:] {
			l.scanGraph(l.worklist[0])
		}
		l.linkLocations()
	}
}

// collectMethodSets records the method sets of the types that the package declares
// or converts to an interface.
func (l *Package) collectMethodSets() {
	seen := map[string]bool{}
	all := l.linker.ConcreteTypes()
	var list []types.Type
	for _, ts := range all.ByMethod {
		list = append(list, ts...)
	}
	names := map[types.Type]string{}
	for _, t := range list {
		names[t] = types.TypeString(t, nil)
	}
	slices.SortFunc(list, func(a, b types.Type) int { return strings.Compare(names[a], names[b]) })
	for _, t := range list {
		if all.Converted[t] && !l.live[names[t]] {
			l.live[names[t]] = true
			l.converted = append(l.converted, names[t])
		}
		if !seen[names[t]] && !l.declaredInTest(t) {
			seen[names[t]] = true
			l.ownSets = append(l.ownSets, l.methodSetOf(t, names[t]))
		}
	}
}

func (l *Package) declaredInTest(t types.Type) bool {
	n := ssax.NamedOf(t)
	return n != nil && n.Obj().Pkg() == l.source.Types && l.source.InTest(n.Obj().Pos())
}

func (l *Package) methodSetOf(t types.Type, name string) *methodSet {
	out := &methodSet{Name: name}
	set := l.source.SSA.MethodSets.MethodSet(t)
	for sel := range set.Methods() {
		obj, ok := sel.Obj().(*types.Func)
		sig, ok2 := sel.Type().(*types.Signature)
		if !ok || !ok2 {
			continue
		}
		h := methodHash(obj, sig)
		out.Hashes = append(out.Hashes, h)
		ref := methodRef{Hash: h, Library: l.libraryMethod(obj, t)}
		if fn := l.methodValue(sel); fn != nil {
			l.source.Enqueue(fn)
			ref.Symbol = ssax.FuncSymbol(fn)
		}
		if ref.Symbol != "" || ref.Library.Name != "" {
			out.Methods = append(out.Methods, ref)
		}
	}
	slices.Sort(out.Hashes)
	return out
}

func (l *Package) methodValue(sel *types.Selection) (fn *ssa.Function) {
	if crash.Try(func() { fn = l.source.SSA.MethodValue(sel) }) != nil {
		return nil
	}
	return fn
}

// libraryMethod returns the catalog symbol of a method, or the zero symbol.
func (l *Package) libraryMethod(obj *types.Func, t types.Type) catalog.Symbol {
	for _, s := range ssax.CatalogSymbols(obj, t) {
		if _, ok := l.source.Catalog.Function(s); ok {
			return s
		}
	}
	return catalog.Symbol{}
}

// importFunc adds the function with the given symbol to the program if necessary,
// and reports whether it exists.
func (l *Package) importFunc(symbol string) bool {
	if l.prog.Funcs[symbol] != nil {
		return true
	}
	f := l.imports.graph(symbol, l.source.Catalog)
	if f == nil {
		return false
	}
	l.prog.Funcs[symbol] = f
	l.worklist = append(l.worklist, symbol)
	if origin := l.imports.origin(symbol); origin != symbol { // the flows in the body name the generic function
		l.forwardArgs(symbol, origin, len(f.Params))
	}
	return true
}

// forwardArgs records that the functions in the first n parameters of from reach those of to.
func (l *Package) forwardArgs(from, to string, n int) {
	for i := range n {
		key := ir.ParamKey(to, i)
		l.flows[key] = append(l.flows[key], callgraph.Inflow{Merged: callgraph.Sources{Locations: []string{ir.ParamKey(from, i)}}})
	}
}

// scanGraph imports the functions that a function calls or refers to.
func (l *Package) scanGraph(symbol string) {
	f := l.prog.Funcs[symbol]
	for n := range f.All() {
		l.scanNode(f, n)
	}
	for _, v := range f.Returns {
		l.scanValue(f, v)
	}
}

func (l *Package) scanNode(f *ir.Func, n *ir.Node) {
	if n.Static != "" && n.Entry == nil {
		l.importFunc(n.Static)
	}
	if n.Iface != "" && n.Entry == nil {
		l.linkCall(n)
	}
	if n.Entry != nil && n.Entry.Kind == catalog.Handler {
		l.read[ir.RegisteredKey(f.Symbol, n.ID)] = true
	}
	l.scanValue(f, n.Dynamic)
	for _, v := range slices.Concat(n.Args, n.Results) {
		l.scanValue(f, v)
	}
}

func (l *Package) scanValue(f *ir.Func, v *ir.Value) {
	if v == nil {
		return
	}
	switch v.Kind {
	case ir.ValueFunc, ir.ValueClosure:
		l.importFunc(v.Name)
	case ir.ValueGlobal, ir.ValueField, ir.ValueParam, ir.ValueFree:
		l.read[v.LocationKey(f.Symbol)] = true
	}
	for _, x := range v.Of {
		l.scanValue(f, x)
	}
}

// linkLocations resolves the functions in the locations that the program reads, and imports them.
// An imported function may read further locations and add flows, so Link calls it until none is added.
func (l *Package) linkLocations() {
	isMissing := func(symbol string) bool { return !l.importFunc(symbol) }
	for _, key := range slices.Sorted(maps.Keys(l.read)) {
		direct, all := l.flows.Funcs(key)
		if all = slices.DeleteFunc(all, isMissing); len(all) > 0 {
			l.linker.SetFuncsIn(key, slices.DeleteFunc(direct, isMissing), all)
			if l.flows.IsRewrapped(key) {
				l.linker.SetRewrapped(key)
			}
		}
	}
}

// linkCall resolves an interface call to the implementing types that are converted
// to an interface or, if there are none, to all implementing types.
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
	targets := map[string]bool{}
	for _, t := range l.implementers(hashes) {
		m := t.method(method)
		switch {
		case m == nil:
		case m.Symbol != "" && l.importFunc(m.Symbol):
			targets[m.Symbol] = true
		case m.Library.Name != "" && l.calls.LibraryMethod(key) == nil:
			if e, ok := l.source.Catalog.Function(m.Library); ok {
				l.linker.SetLibraryMethod(key, &e)
			}
		}
	}
	if len(targets) > limit.Implementations.Max() {
		l.linker.SetOpen(key, true)
		return
	}
	if len(targets) > 0 {
		l.linker.SetImplementations(key, slices.Sorted(maps.Keys(targets)))
	}
	for target := range targets {
		l.forwardArgs(key, target, len(n.Args))
	}
}

// interfaceMethod returns the method hashes of the interface that n calls through,
// the hash of the called method, and whether the interface may be implemented
// outside the module.
func (l *Package) interfaceMethod(n *ir.Node) (hashes []uint64, method uint64, foreign bool) {
	if m, ok := l.source.Ifaces[n.Iface+"."+n.Method]; ok {
		iface, ok := m.Typ.Underlying().(*types.Interface)
		if !ok || ssax.IsStdInterface(m.Typ) {
			return nil, 0, true
		}
		return hashesOf(iface), methodHash(m.Method, m.Method.Signature()), !l.inModule(m.Typ)
	}
	set := l.imports.ifaces[n.Iface]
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

// ImportsImplement reports whether an import, or another module, may implement the interface t.
func (l *Package) ImportsImplement(t types.Type) bool {
	hashes := hashesOf(t.Underlying().(*types.Interface))
	return !l.inModule(t) || slices.ContainsFunc(l.imports.types, func(set *methodSet) bool { return set.implements(hashes) })
}

// inModule reports whether t is unnamed or declared in the package's module.
func (l *Package) inModule(t types.Type) bool {
	n := ssax.NamedOf(t)
	if n == nil || n.Obj().Pkg() == nil || l.source.IsAnalyzed(n.Obj().Pkg()) {
		return true
	}
	path := n.Obj().Pkg().Path()
	return l.module != "" && (path == l.module || strings.HasPrefix(path, l.module+"/"))
}

func (l *Package) implementers(hashes []uint64) []*methodSet {
	var all, live []*methodSet
	for _, t := range l.sets {
		if t.implements(hashes) {
			all = append(all, t)
			if l.live[t.Name] {
				live = append(live, t)
			}
		}
	}
	if len(live) == 0 {
		return all
	}
	return live
}
