package callgraph

import (
	"go/types"
	"maps"
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// dropUninstantiated removes the generic functions that have instances, since the
// instances have more precise callers and types.
func (g *Graph) dropUninstantiated() {
	instances := map[string]bool{}
	for s, f := range g.prog.Funcs {
		if bare := ir.WithoutTypeArgs(s); bare != s && !f.Uninstantiated {
			instances[bare] = true
		}
	}
	dropped := func(s string) bool {
		f := g.prog.Funcs[s]
		return f != nil && f.Uninstantiated && instances[ir.WithoutTypeArgs(s)]
	}
	for _, known := range []map[string][]string{g.impls, g.funcsIn, g.indirectFuncs, g.handlerMethods, g.mediated} {
		for k, symbols := range known {
			known[k] = slices.DeleteFunc(symbols, dropped)
		}
	}
	maps.DeleteFunc(g.prog.Funcs, func(s string, _ *ir.Func) bool { return dropped(s) })
}

// IsUnusedGeneric reports whether f is generic, and no program has an instance of it. [Graph.IsNeverCalled]
// does not decide that for the methods of a generic type.
func (g *Graph) IsUnusedGeneric(f *ir.Func) bool {
	f = g.prog.Outermost(f)
	mayRunElsewhere := !g.prog.Whole || g.isLibraryPackage(f.Package) || len(f.Annotations) > 0
	return f.Uninstantiated && !mayRunElsewhere && !g.exposedGenerics()[ir.WithoutTypeArgs(f.Symbol)]
}

// findExposedGenerics returns the symbols, without type arguments, of the methods of generic types that
// a library may call through an interface. Such a call adds no instance to the program.
func (l *Linker) findExposedGenerics() map[string]bool {
	exposed := map[string]bool{}
	for _, t := range l.convertedTypes.Keys() {
		for selection := range types.NewMethodSet(t).Methods() {
			if m := selection.Obj().(*types.Func); m != m.Origin() {
				exposed[ir.WithoutTypeArgs(m.Origin().FullName())] = true
			}
		}
	}
	return exposed
}
