package callgraph

import (
	"maps"
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// dropTemplates leaves out generic functions of which there are instances: these run, and
// tell what calls them with which types.
func (p *Graph) dropTemplates() {
	instances := map[string]bool{}
	for s, f := range p.prog.Funcs {
		if bare := ir.WithoutTypeArgs(s); bare != s && !f.Template {
			instances[bare] = true
		}
	}
	dropped := func(s string) bool {
		f := p.prog.Funcs[s]
		return f != nil && f.Template && instances[ir.WithoutTypeArgs(s)]
	}
	for _, known := range []map[string][]string{p.impls, p.funcsIn, p.indirectFuncs, p.handlerMethods, p.mediated} {
		for k, symbols := range known {
			known[k] = slices.DeleteFunc(symbols, dropped)
		}
	}
	maps.DeleteFunc(p.prog.Funcs, func(s string, _ *ir.Func) bool { return dropped(s) })
}
