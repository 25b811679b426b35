package callgraph

import (
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"maps"
	"slices"
	"strings"

	gotypeutil "golang.org/x/tools/go/types/typeutil"
	"honnef.co/go/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/front/lower"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// IsUnreachable reports whether no binary of the module can run f. If found is set,
// a library may call f by reflection, so a method is reachable whenever its type
// is.
func (g *Graph) IsUnreachable(f *ir.Func, found bool) bool { return g.isBelow(implementing, f, found) }

// IsNeverCalled is like [Graph.IsUnreachable], but it is not enough for a method to implement an
// interface. Reachable code must call such a method through one, or a library must be able to.
func (g *Graph) IsNeverCalled(f *ir.Func) bool { return g.isBelow(called, f, false) }

// A usage says how a function or type is reached from the entry points.
type usage uint8

const (
	implementing usage = iota + 1 // only through code that never runs, or an uncalled method that implements an interface
	called
)

// isBelow reports whether f is known to have less than the given usage.
func (g *Graph) isBelow(least usage, f *ir.Func, found bool) bool {
	f = g.prog.Outermost(f)
	symbol, _, _ := strings.Cut(f.Symbol, "$") // of a method's value, and of a package-level one's literal
	name, _, _ := strings.Cut(symbol, "#")     // of several init functions
	isGeneric, isInit := strings.ContainsRune(symbol, '['), name == f.Package+".init"
	if !g.prog.Whole || isGeneric || isInit {
		return false
	}
	if g.isLibraryPackage(f.Package) || len(f.Annotations) > 0 { // its callers may be elsewhere
		return false
	}
	live := g.live()
	if live == nil {
		return false
	}
	if recv, _, ok := strings.Cut(strings.TrimPrefix(symbol, "("), ")."); ok {
		if live[strings.TrimPrefix(recv, "*")] < least {
			return true
		}
		if found {
			return false
		}
	}
	return live[symbol] < least
}

// isLibraryPackage reports whether other modules may import pkg and no binary of
// this module does. A shared package is analyzed only for the module that imports it.
func (g *Graph) isLibraryPackage(pkg string) bool {
	return g.binaries[pkg].IsEmpty() && !strings.Contains(pkg+"/", "/internal/") && !g.prog.Shared[pkg]
}

// IsLinked reports whether a binary of the module contains pkg.
func (g *Graph) IsLinked(pkg string) bool { return !g.binaries[pkg].IsEmpty() }

// liveness computes the functions and types that the entry points refer to,
// transitively.
type liveness struct {
	decls map[types.Object]declaration
	// interfaces holds each distinct interface under the name and signature of one of its methods.
	interfaces map[ssax.MethodKey][]*types.Interface
	// isGeneric has the name of every interface method, and reports whether a generic
	// interface declares it.
	isGeneric map[string]bool
	work      []types.Object
	// marked holds the objects behind live. A local type has the symbol of its namesake in the package.
	marked map[types.Object]bool
	live   map[string]usage
	// usage is given to the objects that are marked next.
	usage usage
	// idle holds the results of idlePart, which wait until all that is called has been marked.
	idle []declaration
	// conditional holds the arguments that a library is not yet known to run.
	conditional []conditionalUse
	// reflects reports whether reachable code may call any exported method by
	// reflection.
	reflects bool
	// isConverted reports whether a type may be converted to an interface. The methods of other
	// types wait in dormant until reachable code calls such a method through an interface.
	isConverted func(*types.Named) bool
	dormant     map[ssax.MethodKey][]*types.Func
	dispatched  map[ssax.MethodKey]bool
	// own holds the packages of the module. mentioned holds the interface methods that any code refers
	// to, and mentionedKeys their names and signatures.
	own           map[*types.Package]bool
	mentioned     map[*types.Func]bool
	mentionedKeys map[ssax.MethodKey]bool
}

// declaration is the syntax of a function or type with its type information.
type declaration struct {
	node ast.Node
	info *types.Info
}

// findLive returns the usage of the reachable functions and types by symbol, or nil if the
// module has no entry point.
func (l *Linker) findLive(all map[string]*types.Package) map[string]usage {
	lv := &liveness{
		decls:      map[types.Object]declaration{},
		interfaces: map[ssax.MethodKey][]*types.Interface{},
		isGeneric:  map[string]bool{},
		marked:     map[types.Object]bool{},
		live:       map[string]usage{},
		usage:      called,

		isConverted: l.isConverted,
		dormant:     map[ssax.MethodKey][]*types.Func{},
		dispatched:  map[ssax.MethodKey]bool{},

		own:           map[*types.Package]bool{},
		mentioned:     map[*types.Func]bool{},
		mentionedKeys: map[ssax.MethodKey]bool{},
	}
	lv.addNamedInterfaces(all)
	dropped := map[string]bool{} // the names in code that could not be read
	for _, u := range l.lowerer.Units {
		maps.Copy(dropped, u.Dropped)
		lv.own[u.Types] = u.Own
		lv.addMentions(u)
	}
	for _, u := range l.lowerer.Units {
		every := !u.Own && !u.Target || l.out.isLibraryPackage(u.Path) || hasIdleMain(u)
		isEntry := func(name string) bool { return every || dropped[name] }
		for _, f := range u.Files {
			lv.addInterfaceLiterals(u, f)
			for _, d := range f.Decls {
				lv.declare(u, d, isEntry)
			}
		}
	}
	for _, fn := range l.registered {
		lv.markLive(fn)
	}
	if len(lv.work) == 0 {
		return nil
	}
	lv.propagate()
	lv.markConditionalUses()
	lv.usage = implementing
	for _, d := range lv.idle {
		lv.markUses(d)
	}
	for _, methods := range lv.dormant {
		for _, m := range methods {
			lv.markLive(m)
		}
	}
	lv.propagate()
	return lv.live
}

// addMentions records the interface methods that u refers to.
func (l *liveness) addMentions(u *lower.Unit) {
	for _, o := range u.Info.Uses {
		if m, ok := o.(*types.Func); ok && isAbstract(m) && !l.mentioned[m] {
			l.mentioned[m], l.mentionedKeys[methodKey(m)] = true, true
		}
	}
}

func isAbstract(m *types.Func) bool {
	return m.Signature().Recv() != nil && types.IsInterface(m.Signature().Recv().Type())
}

// hasIdleMain reports whether u has a main function that only serves to make it compile: it at most prints.
func hasIdleMain(u *lower.Unit) bool {
	doesWork := func(n ast.Node) bool {
		call, ok := n.(*ast.CallExpr)
		if !ok {
			return false
		}
		callee := gotypeutil.StaticCallee(u.Info, call)
		return callee == nil || !catalog.OnlyPrints(ssax.ObjectSymbol(callee))
	}
	isIdle := func(d ast.Decl) bool {
		fn, ok := d.(*ast.FuncDecl)
		isMain := ok && fn.Name.Name == "main" && fn.Body != nil
		return isMain && !slices.ContainsFunc(slices.Collect(ast.Preorder(fn.Body)), doesWork)
	}
	return slices.ContainsFunc(u.Files, func(f *ast.File) bool { return slices.ContainsFunc(f.Decls, isIdle) })
}

// isConverted reports whether t or a pointer to it may be converted to an interface.
func (l *Linker) isConverted(t *types.Named) bool {
	return t.TypeParams() != nil || l.convertedTypes.At(t) != nil || l.convertedTypes.At(types.NewPointer(t)) != nil
}

// declare indexes d and marks it live if it is an entry point.
func (l *liveness) declare(u *lower.Unit, d ast.Decl, wanted func(name string) bool) {
	add := func(id *ast.Ident, node ast.Node, runs bool) {
		if o := u.Info.Defs[id]; o != nil {
			l.decls[o] = declaration{node, u.Info}
			if runs || wanted(id.Name) {
				l.markLive(o)
			}
		}
	}
	switch d := d.(type) {
	case *ast.FuncDecl:
		add(d.Name, d, d.Recv == nil && d.Name.Name == "main" && u.Types.Name() == "main" || hasToolDirective(d))
		if d.Recv == nil && d.Name.Name == "init" {
			l.markUses(declaration{d, u.Info}) // several have the name
		}
	case *ast.GenDecl:
		for _, spec := range d.Specs {
			switch spec := spec.(type) {
			case *ast.TypeSpec:
				add(spec.Name, spec, false)
			case *ast.ValueSpec:
				if d.Tok == token.VAR && (spec.Names[0].Name != "_" || callsFunc(u.Info, spec)) {
					l.markUses(declaration{spec, u.Info})
				}
			}
		}
	}
}

// callsFunc reports whether the initializer of spec calls a function, as in var _ = register(f).
// Other blank variables only assert types.
func callsFunc(info *types.Info, spec *ast.ValueSpec) bool {
	for n := range ast.Preorder(spec) {
		if call, ok := n.(*ast.CallExpr); ok && info.Types[call.Fun].IsValue() {
			return spec.Type == nil // var _ I = New() is an assertion too
		}
	}
	return false
}

func (l *liveness) propagate() {
	for len(l.work) > 0 {
		o := l.work[len(l.work)-1]
		l.work = l.work[:len(l.work)-1]
		l.visit(o)
	}
}

// visit marks the objects that the declaration of o refers to and, for a type, the
// methods that may be called dynamically.
func (l *liveness) visit(o types.Object) {
	l.markUses(l.decls[o])
	if m, ok := o.(*types.Func); ok && isAbstract(m) {
		l.dispatched[methodKey(m)] = true
		for _, method := range l.dormant[methodKey(m)] {
			l.markLive(method)
		}
	}
	if n, ok := o.Type().(*types.Named); ok && n.Obj() == o {
		l.visitMethods(n)
	}
}

func (l *liveness) visitMethods(t *types.Named) {
	methods := methodsOf(t)
	required := l.requiredMethods(t, methods)
	for _, m := range methods {
		switch {
		case l.reflects && m.Exported():
			l.markLive(m)
		case required[m.Id()] == 0:
		case l.usage == implementing, l.dispatched[methodKey(m)], required[m.Id()] == called && l.isConverted(t):
			l.markLive(m)
		default:
			l.dormant[methodKey(m)] = append(l.dormant[methodKey(m)], m)
		}
	}
}

// methodsOf returns the methods that t declares and those that it gets from embedded
// fields. An embedded type need not implement the interface through which its method is called.
func methodsOf(t *types.Named) []*types.Func {
	s, ok := t.Underlying().(*types.Struct)
	if !ok || !slices.ContainsFunc(slices.Collect(s.Fields()), (*types.Var).Embedded) {
		return slices.Collect(t.Methods())
	}
	var out []*types.Func
	for m := range types.NewMethodSet(types.NewPointer(t)).Methods() {
		out = append(out, m.Obj().(*types.Func))
	}
	return out
}

// markUses marks the functions and types that d refers to.
func (l *liveness) markUses(d declaration) {
	if d.node == nil {
		return
	}
	idle := map[ast.Node]bool{}
	ast.Inspect(d.node, func(n ast.Node) bool {
		if idle[n] {
			return false
		}
		if call, ok := n.(*ast.CallExpr); ok && l.usage == called {
			for _, use := range l.conditionalUses(d.info, call) {
				idle[use.node], l.conditional = true, append(l.conditional, use)
			}
		}
		if id, ok := n.(*ast.Ident); ok {
			l.markLive(d.info.Uses[id])
		} else if part := idlePart(d.info, n); part != nil && l.usage == called {
			idle[part], l.idle = true, append(l.idle, declaration{part, d.info})
		}
		return true
	})
}

// idlePart returns the part of n that refers to functions without ever running them, or nil:
//
//	_ = relay
//	if false { go relay() }
func idlePart(info *types.Info, n ast.Node) ast.Node {
	switch n := n.(type) {
	case *ast.IfStmt:
		if value := info.Types[n.Cond].Value; value != nil && value.Kind() == constant.Bool {
			if constant.BoolVal(value) {
				return n.Else
			}
			return n.Body
		}
	case *ast.AssignStmt:
		if target, ok := n.Lhs[0].(*ast.Ident); !ok || target.Name != "_" {
			return nil
		}
		switch value := n.Rhs[0].(type) {
		case *ast.Ident:
			return value
		case *ast.SelectorExpr:
			return value.Sel
		}
	}
	return nil
}

func (l *liveness) markLive(o types.Object) {
	switch x := o.(type) {
	case *types.Func:
		if x = x.Origin(); !l.marked[x] {
			if !l.reflects && catalog.ReflectsOnMethods(ssax.ObjectSymbol(x).Package, x.Name()) {
				l.allowReflection()
			}
			l.add(x, typeutil.FuncName(x))
		}
	case *types.TypeName:
		if x.Pkg() != nil && !l.marked[x] {
			l.add(x, x.Pkg().Path()+"."+x.Name())
		}
	}
}

// allowReflection sets reflects, and visits the live types again.
func (l *liveness) allowReflection() {
	l.reflects = true
	for o := range l.marked {
		if _, ok := o.(*types.TypeName); ok {
			l.work = append(l.work, o)
		}
	}
}

func (l *liveness) add(o types.Object, symbol string) {
	l.marked[o], l.live[symbol] = true, max(l.live[symbol], l.usage)
	l.work = append(l.work, o)
}

func methodKey(m *types.Func) ssax.MethodKey { return ssax.KeyOfMethod(m.Name(), m.Signature()) }

// usageThrough returns the usage that m, a method of i, gives to its implementations even if no
// reachable code calls it.
func (l *liveness) usageThrough(i *types.Interface, m *types.Func) usage {
	switch {
	case !l.own[m.Pkg()]: // a library may call it
		return called
	case l.mentionedKeys[methodKey(m)]:
		return implementing
	}
	for other := range i.Methods() {
		if l.mentioned[other] && l.own[other.Pkg()] {
			return 0
		}
	}
	return implementing // nothing calls through i, so a framework may find its methods by reflection
}

// requiredMethods returns the usage, by ID, of the methods by which t implements an interface. If
// either is generic, the name is enough.
func (l *liveness) requiredMethods(t *types.Named, methods []*types.Func) map[string]usage {
	required := map[string]usage{}
	for _, m := range methods {
		generic, declared := l.isGeneric[m.Name()]
		if generic || declared && t.TypeParams() != nil {
			required[m.Id()] = called
		}
		if !declared || t.TypeParams() != nil {
			continue
		}
		for _, i := range l.interfaces[methodKey(m)] {
			if types.Implements(types.NewPointer(t), i) {
				for listed := range i.Methods() {
					required[listed.Id()] = max(required[listed.Id()], l.usageThrough(i, listed))
				}
			}
		}
	}
	return required
}

// addNamedInterfaces indexes the interfaces that the packages declare.
func (l *liveness) addNamedInterfaces(all map[string]*types.Package) {
	for _, t := range all {
		if t == nil {
			continue
		}
		for _, name := range t.Scope().Names() {
			if n, ok := t.Scope().Lookup(name).Type().(*types.Named); ok {
				l.addInterface(n.Underlying(), n.TypeParams() != nil)
			}
		}
	}
}

// addInterfaceLiterals indexes the interface types written out in f.
func (l *liveness) addInterfaceLiterals(u *lower.Unit, f *ast.File) {
	ast.Inspect(f, func(n ast.Node) bool {
		if x, ok := n.(*ast.InterfaceType); ok {
			l.addInterface(u.Info.TypeOf(x), false)
		}
		return true
	})
}

// addInterface indexes t under its least common method, so that a type with a common one,
// such as Close, is not compared with every interface.
func (l *liveness) addInterface(t types.Type, generic bool) {
	i, ok := t.(*types.Interface)
	if !ok || i.NumMethods() == 0 {
		return
	}
	var keys []ssax.MethodKey
	for m := range i.Methods() {
		l.isGeneric[m.Name()] = l.isGeneric[m.Name()] || generic
		keys = append(keys, methodKey(m))
	}
	isListed := func(key ssax.MethodKey) bool {
		return slices.ContainsFunc(l.interfaces[key], func(other *types.Interface) bool { return types.Identical(i, other) })
	}
	if !slices.ContainsFunc(keys, isListed) {
		key := slices.MinFunc(keys, func(a, b ssax.MethodKey) int { return len(l.interfaces[a]) - len(l.interfaces[b]) })
		l.interfaces[key] = append(l.interfaces[key], i)
	}
}

// hasToolDirective reports whether d has a directive such as //export or
// //encore:api, through which a tool may call it.
func hasToolDirective(d *ast.FuncDecl) bool {
	return d.Doc != nil && slices.ContainsFunc(d.Doc.List, func(c *ast.Comment) bool {
		if strings.HasPrefix(c.Text, "//deliverylint:ignore") || strings.HasPrefix(c.Text, "//nolint:deliverylint") {
			return false // it would create the sites that it then hides
		}
		tool, _, ok := strings.Cut(strings.TrimPrefix(c.Text, "//"), ":")
		return strings.HasPrefix(c.Text, "//export ") || ok && tool != "" && strings.Trim(tool, "abcdefghijklmnopqrstuvwxyz") == ""
	})
}
