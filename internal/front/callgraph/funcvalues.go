package callgraph

import (
	"maps"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// linkFuncs resolves the functions that each location may hold.
func (p *Linker) linkFuncs() {
	for _, method := range slices.Sorted(maps.Keys(p.ifaceArgs)) {
		for _, arg := range p.ifaceArgs[method] {
			for _, fn := range p.out.impls[method] {
				p.flow.merge(ir.ParamKey(fn, arg.param), arg.value)
			}
		}
	}
	for _, key := range p.flow.locations() {
		if p.flow.holdsReceiver(key) {
			continue
		}
		all := p.lowerAll(p.flow.search(allEdges).location(key).funcs)
		if len(all) == 0 {
			continue
		}
		if !p.out.prog.Limits.Exceeds(limit.IndirectCallees, len(all), "") {
			p.out.indirectFuncs[key] = all
		}
		switch direct := p.lowerAll(p.flow.search(assignedOnly).location(key).funcs); {
		case len(direct) > limit.Implementations.Max():
			p.out.omitted[key] = direct
		case len(direct) > 0:
			p.out.funcsIn[key] = direct
		}
	}
	p.lowerer.Drain()
}

type calledValue struct {
	v       ssa.Value
	lowered *ir.Value
}

// CallValue implements [lower.Observer].
func (p *Linker) CallValue(v ssa.Value, lowered *ir.Value) {
	if p.out.prog.Whole { // otherwise an importer may supply another function
		p.calledValues = append(p.calledValues, calledValue{v, lowered})
	}
}

// linkSoleFuncs resolves the remaining calls whose value has one definition, however it
// gets there. Such an edge cannot join unrelated callers.
func (p *Linker) linkSoleFuncs() {
	for _, c := range p.calledValues {
		if c.v.Parent() == nil || len(p.out.DirectFuncs(c.lowered, ssax.FuncSymbol(c.v.Parent()))) > 0 {
			continue
		}
		if fn := p.lowerer.SoleFunc(c.v); fn != nil {
			p.lowerer.Enqueue(fn)
			p.out.soleFuncs[c.lowered] = ssax.FuncSymbol(fn)
		}
	}
	p.lowerer.Drain()
}

// SoleFunc returns the only function that the called value v can be, if
// [Graph.DirectFuncs] finds none. Otherwise it returns nil.
func (p *Graph) SoleFunc(v *ir.Value) *ir.Func { return p.prog.Funcs[p.soleFuncs[v]] }

// lowerAll enqueues fns for lowering and returns their sorted symbols.
func (p *Linker) lowerAll(fns []*ssa.Function) []string {
	symbols := make([]string, len(fns))
	for i, fn := range fns {
		p.lowerer.Enqueue(fn)
		symbols[i] = ssax.FuncSymbol(fn)
	}
	slices.Sort(symbols)
	return slices.Compact(symbols)
}

// PossibleFuncs is like [Graph.DirectFuncs] but also follows captures, shared
// maps and channels, interface calls and call results. An empty result means unknown.
func (p *Graph) PossibleFuncs(v *ir.Value, owner string) []string {
	if sole := p.SoleFunc(v); sole != nil {
		return []string{sole.Symbol}
	}
	inner := v.Unwrap()
	if inner != nil && inner.Kind == ir.ValueCall {
		return p.returnedFuncs(inner, owner)
	}
	direct := p.DirectFuncs(v, owner)
	if all := p.indirectFuncs[inner.LocationKey(owner)]; len(all) > len(direct) {
		return all
	}
	return direct
}

// returnedFuncs returns the functions that the call result v may refer to.
func (p *Graph) returnedFuncs(v *ir.Value, owner string) []string {
	f := p.prog.Funcs[owner]
	if f == nil || f.Node(v.Index) == nil {
		return nil
	}
	var out []string
	for _, s := range p.Resolve(f.Nodes[v.Index]).Symbols {
		if g := p.prog.Funcs[s]; v.Result < len(g.Returns) {
			out = append(out, p.DirectFuncs(g.Returns[v.Result], s)...)
		}
	}
	return out
}
