package callgraph

import (
	"maps"
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// dropUninstantiated removes the generic functions that have instances, since the
// instances have more precise callers and types.
func (p *Graph) dropUninstantiated() {
	instances := map[string]bool{}
	for s, f := range p.prog.Funcs {
		if bare := ir.WithoutTypeArgs(s); bare != s && !f.Uninstantiated {
			instances[bare] = true
		}
	}
	dropped := func(s string) bool {
		f := p.prog.Funcs[s]
		return f != nil && f.Uninstantiated && instances[ir.WithoutTypeArgs(s)]
	}
	for _, known := range []map[string][]string{p.impls, p.funcsIn, p.indirectFuncs, p.handlerMethods, p.mediated} {
		for k, symbols := range known {
			known[k] = slices.DeleteFunc(symbols, dropped)
		}
	}
	maps.DeleteFunc(p.prog.Funcs, func(s string, _ *ir.Func) bool { return dropped(s) })
}
