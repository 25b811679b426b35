package callgraph

import (
	"go/types"
	"maps"
	"slices"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file keeps the callees that the rules disregard. They look for what a call may do, and so have no use
// for an implementation that does nothing. A question about what it must do needs those most:
//
//	var bus Publisher = stubBus{}
//	if conn, err := dial(); err == nil { bus = conn }

// EveryCallee is like [Graph.PossibleCallees], but includes no-op implementations, the test doubles that
// the program converts to an interface, the methods of libraries that the catalog ignores, and the functions
// whose calls a declaration describes. The body of a test double or a library is not always in the program.
func (g *Graph) EveryCallee(f *ir.Func, n *ir.Node) []string {
	switch held, isTraced := g.heldCandidates[n]; {
	case isTraced:
		return held
	case n.Iface != "":
		return g.candidates[n.Iface+"."+n.Method]
	case g.prog.Funcs[n.Static] != nil:
		return []string{n.Static}
	}
	return g.PossibleCallees(f, n)
}

// linkCandidates records the implementations of an interface method, which are targets and those of the stand-ins.
func (l *Linker) linkCandidates(key string, m ssax.IfaceMethod, c candidates, targets map[string]bool) {
	fns, programs := slices.Collect(maps.Keys(targets)), l.out.binariesOfType(m.Typ)
	implements := func(t types.Type, iface *types.Interface) bool {
		return programs.Intersects(l.out.binariesOfType(t)) && types.Implements(t, iface)
	}
	standIns := slices.Collect(c.doubles.Implementing(m.Typ, implements))
	for _, t := range l.implementing(c, m.Typ) {
		if c.Converted[t] && l.isIgnored(t, m.Method) { // such as a broker that stays in the process
			standIns = append(standIns, t)
		}
	}
	for _, t := range standIns {
		method := l.lowerer.SSA.MethodSets.MethodSet(t).Lookup(m.Method.Pkg(), m.Method.Name())
		if fn := l.lowerer.SSA.MethodValue(method); fn != nil {
			fns = append(fns, ssax.FuncSymbol(fn))
		}
	}
	if len(fns) > 0 {
		slices.Sort(fns)
		l.out.candidates[key] = fns
	}
}

// isIgnored reports whether the catalog says that the method m of t has no effect.
func (l *Linker) isIgnored(t types.Type, m *types.Func) bool {
	method := l.lowerer.SSA.MethodSets.MethodSet(t).Lookup(m.Pkg(), m.Name())
	return method != nil && slices.ContainsFunc(ssax.CatalogSymbols(method.Obj().(*types.Func), t), func(s catalog.Symbol) bool {
		e, ok := l.lowerer.Catalog.Function(s)
		return ok && e.Kind == catalog.Ignore
	})
}
