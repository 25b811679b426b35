package callgraph

import (
	"go/types"
	"sort"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/lower"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// MaxImpl caps the implementers of one interface method; more means unknown.
const MaxImpl = 24

// Link resolves interface calls and func values over the whole program. New
// implementers are built on the way, which may show further interface calls.
func (p *Linker) Link() {
	done := map[string]bool{}
	p.linkInterfaces(done)
	p.linkMediated()
	p.linkHandlers()
	p.linkInterfaces(done) // of generic handlers, which only a library calls
	p.linkFuncs()
	p.linkInterfaces(done)
	p.linkHeld()
}

func (p *Linker) linkInterfaces(done map[string]bool) {
	for {
		var keys []string
		for k := range p.lowerer.Ifaces {
			if !done[k] {
				keys = append(keys, k)
			}
		}
		if len(keys) == 0 {
			return
		}
		sort.Strings(keys)
		types := p.ConcreteTypes()
		for _, k := range keys {
			done[k] = true
			p.linkMethod(k, p.lowerer.Ifaces[k], types)
		}
		p.lowerer.Drain()
	}
}

// candidates are concrete types by the names of their methods.
type candidates struct {
	ByMethod map[string][]types.Type
	Live     map[types.Type]bool
}

// ConcreteTypes are the types converted to some interface, and as a second
// choice those declared in the units.
func (p *Linker) ConcreteTypes() candidates {
	c := candidates{ByMethod: map[string][]types.Type{}, Live: map[types.Type]bool{}}
	var all []types.Type
	for t := range p.convert {
		if !types.IsInterface(t) {
			all = append(all, t)
			c.Live[t] = true
		}
	}
	for _, u := range p.lowerer.Units {
		scope := u.Types.Scope()
		for _, name := range scope.Names() {
			tn, ok := scope.Lookup(name).(*types.TypeName)
			if !ok || tn.IsAlias() || types.IsInterface(tn.Type()) {
				continue
			}
			if n, ok := tn.Type().(*types.Named); ok && n.TypeParams().Len() == 0 {
				all = append(all, types.NewPointer(n))
			}
		}
	}
	sort.SliceStable(all, func(i, j int) bool { return types.TypeString(all[i], nil) < types.TypeString(all[j], nil) })
	for _, t := range all {
		set := p.lowerer.SSA.MethodSets.MethodSet(t)
		for i := range set.Len() {
			name := set.At(i).Obj().Name()
			c.ByMethod[name] = append(c.ByMethod[name], t)
		}
	}
	return c
}

func (p *Linker) linkMethod(key string, m lower.IfaceMethod, c candidates) {
	iface, ok := m.Typ.Underlying().(*types.Interface)
	if !ok || ssax.SkipInterface(m.Typ) {
		p.out.open[key] = true
		return
	}
	if n := ssax.NamedOf(m.Typ); n != nil && n.Obj().Pkg() != nil && !p.lowerer.Own(n.Obj().Pkg()) {
		p.out.open[key] = true // a library's interface has implementers there
	}
	var live, declared []types.Type
	for _, t := range c.ByMethod[m.Method.Name()] {
		if ssax.IsDouble(t) || !types.Implements(t, iface) {
			continue
		}
		if c.Live[t] {
			live = append(live, t)
		} else {
			declared = append(declared, t)
		}
	}
	if len(live) == 0 {
		live = declared
	}
	targets := map[string]bool{}
	for _, t := range live {
		p.linkTarget(key, m.Method, t, targets)
	}
	if len(targets) > MaxImpl {
		p.out.open[key] = true
		return
	}
	for s := range targets {
		p.out.impls[key] = append(p.out.impls[key], s)
	}
	sort.Strings(p.out.impls[key])
}

func (p *Linker) linkTarget(key string, m *types.Func, t types.Type, targets map[string]bool) {
	sel := p.lowerer.SSA.MethodSets.MethodSet(t).Lookup(m.Pkg(), m.Name())
	if sel == nil {
		return
	}
	fn := p.lowerer.SSA.MethodValue(sel)
	if fn == nil {
		return
	}
	if len(fn.Blocks) > 0 {
		p.lowerer.Enqueue(fn)
		targets[ssax.SymbolOf(fn)] = true
		return
	}
	if obj, ok := sel.Obj().(*types.Func); ok {
		for _, s := range ssax.CatalogSymbols(obj, t) {
			if e, ok := p.lowerer.Catalog.Function(s); ok && p.out.implEntries[key] == nil {
				p.out.implEntries[key] = &e
			}
		}
	}
}

// linkFuncs resolves what the fields, variables and parameters of func type
// may hold.
func (p *Linker) linkFuncs() {
	collect := func(table map[string][]ssa.Value) {
		keys := make([]string, 0, len(table))
		for k := range table {
			keys = append(keys, k)
		}
		sort.Strings(keys)
		for _, k := range keys {
			out := map[string]bool{}
			for _, v := range table[k] {
				p.funcsOf(v, out, 6)
			}
			if len(out) == 0 || len(out) > MaxImpl {
				continue
			}
			for s := range out {
				p.out.funcsIn[k] = append(p.out.funcsIn[k], s)
			}
			sort.Strings(p.out.funcsIn[k])
		}
	}
	collect(p.fields)
	collect(p.args)
	p.linkWide()
	p.lowerer.Drain()
}

// funcsOf are the functions that v may be, through parameters too.
func (p *Linker) funcsOf(v ssa.Value, out map[string]bool, depth int) {
	if depth == 0 {
		return
	}
	switch x := v.(type) {
	case *ssa.Function:
		p.lowerer.Enqueue(x)
		if len(x.Blocks) > 0 {
			out[ssax.SymbolOf(x)] = true
		}
	case *ssa.MakeClosure:
		p.funcsOf(x.Fn, out, depth)
	case *ssa.ChangeType:
		p.funcsOf(x.X, out, depth)
	case *ssa.Phi:
		for _, e := range x.Edges {
			p.funcsOf(e, out, depth-1)
		}
	case *ssa.Slice:
		p.funcsOf(x.X, out, depth-1)
	case *ssa.Alloc:
		for _, r := range *x.Referrers() {
			if ix, ok := r.(*ssa.IndexAddr); ok {
				for _, s := range *ix.Referrers() {
					if st, ok := s.(*ssa.Store); ok {
						p.funcsOf(st.Val, out, depth-1)
					}
				}
			}
		}
	case *ssa.Call:
		if ssax.Builtin(&x.Call) == "append" {
			for _, a := range x.Call.Args {
				p.funcsOf(a, out, depth-1)
			}
			return
		}
		for _, lit := range literalsOf(x.Call.StaticCallee()) {
			p.funcsOf(lit, out, depth-1)
		}
	case *ssa.Parameter:
		for i, q := range x.Parent().Params {
			if q == x {
				for _, a := range p.args[ir.ParamKey(ssax.SymbolOf(x.Parent()), i)] {
					p.funcsOf(a, out, depth-1)
				}
			}
		}
	}
}

// literalsOf are the function literals that a function makes to return one: the makers of
// handlers and of hooks.
func literalsOf(fn *ssa.Function) []ssa.Value {
	if fn == nil || fn.Signature.Results().Len() != 1 {
		return nil
	}
	var out []ssa.Value
	for _, block := range fn.Blocks {
		r, ok := block.Instrs[len(block.Instrs)-1].(*ssa.Return)
		if !ok {
			continue
		}
		v := r.Results[0]
		if c, ok := v.(*ssa.ChangeType); ok {
			v = c.X
		}
		if m, ok := v.(*ssa.MakeClosure); ok {
			out = append(out, m)
		}
	}
	return out
}

// Target is what a call may reach: graphs, or a catalogued library method.
type Target struct {
	Symbols []string
	Entry   *catalog.Entry
}

// Resolve links the callee of a node as far as the program knows. What an entry tells the
// effects of is not looked into.
func (p *Graph) Resolve(n *ir.Node) Target {
	if n.Entry == nil && len(n.Declared) > 0 && len(n.Effects) > 0 {
		return Target{} // the comment tells all of it
	}
	if n.Static != "" {
		if p.prog.Funcs[n.Static] != nil && (n.Entry == nil || len(n.Effects) == 0) {
			return Target{Symbols: []string{n.Static}}
		}
		return Target{}
	}
	if n.Iface != "" {
		key := n.Iface + "." + n.Method
		return Target{Symbols: p.held(n, p.impls[key]), Entry: p.implEntries[key]}
	}
	return Target{Symbols: p.FuncsFrom(n.Dynamic, "")}
}

// FuncsFrom are the functions that a value of func type may be; owner is the
// symbol of the function that the value is in.
func (p *Graph) FuncsFrom(v *ir.Value, owner string) []string {
	return p.funcsFrom(v, owner, ir.FuncDepth)
}

func (p *Graph) funcsFrom(v *ir.Value, owner string, depth int) []string {
	v, depth = v.Content(depth)
	if v == nil {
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
			out = append(out, p.funcsFrom(c, owner, depth)...)
		}
		return out
	}
	return p.funcsIn[v.PlaceKey(owner)]
}
