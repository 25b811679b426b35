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
	p.bindWrapperArgs()
	p.bindSoleAdapters()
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

// bindSoleAdapters makes the call in the PublisherFunc of a generated outbox direct, if the whole
// program converts only one function to that type. Other adapters stay indirect: they dispatch to
// handlers or wrap middleware, which must not be walked as part of every caller of their interface.
func (p *Linker) bindSoleAdapters() {
	if !p.out.prog.Whole {
		return
	}
	for _, receiver := range slices.Compact(slices.Sorted(slices.Values(p.adapters))) {
		if found := p.flow.search(allEdges).location(receiver); !found.open && len(found.funcs) == 1 {
			p.flow.assign(receiver, found.funcs[0])
			p.out.soleAdapters = append(p.out.soleAdapters, receiver)
		}
	}
}

// bindWrapperArgs records the functions that are passed to function values:
//
//	for _, wrap := range middleware { handle = wrap(handle) }
func (p *Linker) bindWrapperArgs() {
	for _, c := range p.wrapperCalls {
		for _, fn := range p.flow.search(allEdges).callees(c) {
			for i, arg := range c.Args {
				if holdsMessageFunc(arg.Type()) && len(fn.Params) == len(c.Args) {
					p.flow.merge(ir.ParamKey(ssax.FuncSymbol(fn), i), arg)
				}
			}
		}
	}
}

// implementations returns the methods that the interface call c may run, if they return a function.
func (p *Linker) implementations(c *ssa.CallCommon) (methods []*ssa.Function) {
	for _, symbol := range p.out.impls[p.lowerer.RecordInterfaceCall(c.Value.Type(), c.Method)+"."+c.Method.Name()] {
		if fn := p.factories[symbol]; fn != nil {
			methods = append(methods, fn)
		}
	}
	return methods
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
// gets there. Such an edge cannot join unrelated callers. It also resolves the calls of
// what a factory or middleware returns.
func (p *Linker) linkSoleFuncs() {
	for _, c := range p.calledValues {
		if c.v.Parent() == nil || len(p.out.DirectFuncs(c.lowered, ssax.FuncSymbol(c.v.Parent()))) > 0 {
			continue
		}
		if fn := p.lowerer.SoleFunc(c.v); fn != nil {
			p.lowerer.Enqueue(fn)
			p.out.soleFuncs[c.lowered] = ssax.FuncSymbol(fn)
		} else if isProduct(c.lowered) && holdsMessageFunc(c.v.Type()) {
			made := p.lowerAll(p.flow.search(allEdges).values(c.v).funcs)
			if len(made) > 0 && !p.out.prog.Limits.Exceeds(limit.IndirectCallees, len(made), "") {
				p.out.products[c.lowered] = made
			}
		}
	}
	p.lowerer.Drain()
}

// isProduct reports whether v may be the result of a call.
func isProduct(v *ir.Value) bool {
	v = v.Unwrap()
	return v != nil && (v.Kind == ir.ValueCall || v.Kind == ir.ValueChoice)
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
		if returned := p.returnedFuncs(inner, owner); len(returned) > 0 {
			return returned
		}
	}
	if made := p.products[v]; made != nil {
		return made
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
