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
func (l *Linker) linkFuncs() {
	for _, method := range slices.Sorted(maps.Keys(l.ifaceArgs)) {
		for _, arg := range l.ifaceArgs[method] {
			for _, fn := range l.out.impls[method] {
				l.flow.merge(ir.ParamKey(fn, arg.param), arg.value)
			}
		}
	}
	l.bindWrapperArgs()
	l.bindSoleAdapters()
	for _, key := range l.flow.locations() {
		if l.flow.holdsReceiver(key) {
			continue
		}
		if all := l.lowerAll(l.flow.search(allEdges).location(key).funcs); len(all) > 0 {
			l.SetFuncsIn(key, l.lowerAll(l.flow.search(assignedOnly).location(key).funcs), all)
		}
	}
	l.lowerer.Drain()
}

// SetFuncsIn replaces the functions that a location may hold: by direct assignment, and in any way.
// A list that exceeds its limit is left out.
func (l *Linker) SetFuncsIn(location string, direct, all []string) {
	delete(l.out.indirectFuncs, location)
	delete(l.out.funcsIn, location)
	if !l.out.prog.Limits.Exceeds(limit.IndirectCallees, len(all), "") {
		l.out.indirectFuncs[location] = all
	}
	switch {
	case len(direct) > limit.Implementations.Max():
		l.out.omitted[location] = direct
	case len(direct) > 0:
		l.out.funcsIn[location] = direct
	}
}

// bindSoleAdapters makes the call in the PublisherFunc of a generated outbox direct, if the whole
// program converts only one function to that type. Other adapters stay indirect: they dispatch to
// handlers or wrap middleware, which must not be walked as part of every caller of their interface.
func (l *Linker) bindSoleAdapters() {
	if !l.out.prog.Whole {
		return
	}
	for _, receiver := range slices.Compact(slices.Sorted(slices.Values(l.adapters))) {
		if found := l.flow.search(allEdges).location(receiver); !found.open && len(found.funcs) == 1 {
			l.flow.assign(receiver, found.funcs[0])
			l.out.soleAdapters = append(l.out.soleAdapters, receiver)
		}
	}
}

// bindWrapperArgs records the functions that are passed to function values:
//
//	for _, wrap := range middleware { handle = wrap(handle) }
//
// An argument may be the callee of another such call, as bus.On is in install(db)(bus.On), so the
// search repeats until it finds no new pair of a call and a callee.
func (l *Linker) bindWrapperArgs() {
	type edge struct {
		call   *ssa.CallCommon
		callee *ssa.Function
	}
	bound := map[edge]bool{}
	for changed := true; changed; {
		changed = false
		for _, c := range l.wrapperCalls {
			for _, fn := range l.flow.search(allEdges).callees(c) {
				if bound[edge{c, fn}] || len(fn.Params) != len(c.Args) {
					continue
				}
				bound[edge{c, fn}], changed = true, true
				for i, arg := range c.Args {
					if holdsMessageFunc(arg.Type()) {
						l.flow.merge(ir.ParamKey(ssax.FuncSymbol(fn), i), arg)
					}
				}
			}
		}
	}
}

// implementations returns the methods that the interface call c may run, if they return a function.
func (l *Linker) implementations(c *ssa.CallCommon) (methods []*ssa.Function) {
	for _, symbol := range l.out.impls[l.lowerer.RecordInterfaceCall(c.Value.Type(), c.Method)+"."+c.Method.Name()] {
		if fn := l.factories[symbol]; fn != nil {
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
func (l *Linker) CallValue(v ssa.Value, lowered *ir.Value) {
	if l.out.prog.Whole { // otherwise an importer may supply another function
		l.calledValues = append(l.calledValues, calledValue{v, lowered})
	}
}

// linkSoleFuncs resolves the remaining calls whose value has one definition, however it
// gets there. Such an edge cannot join unrelated callers. It also resolves the calls of
// what a factory or middleware returns.
func (l *Linker) linkSoleFuncs() {
	for _, c := range l.calledValues {
		if c.v.Parent() == nil || len(l.out.DirectFuncs(c.lowered, ssax.FuncSymbol(c.v.Parent()))) > 0 {
			continue
		}
		if fn := l.lowerer.SoleFunc(c.v); fn != nil {
			l.lowerer.Enqueue(fn)
			l.out.soleFuncs[c.lowered] = ssax.FuncSymbol(fn)
		} else if isProduct(c.lowered) && holdsMessageFunc(c.v.Type()) {
			made := l.lowerAll(l.flow.search(allEdges).values(c.v).funcs)
			if len(made) > 0 && !l.out.prog.Limits.Exceeds(limit.IndirectCallees, len(made), "") {
				l.out.products[c.lowered] = made
			}
		}
	}
	l.lowerer.Drain()
}

// isProduct reports whether v may be the result of a call.
func isProduct(v *ir.Value) bool {
	v = v.Unwrap()
	return v != nil && (v.Kind == ir.ValueCall || v.Kind == ir.ValueChoice)
}

// SoleFunc returns the only function that the called value v can be, if
// [Graph.DirectFuncs] finds none. Otherwise it returns nil.
func (g *Graph) SoleFunc(v *ir.Value) *ir.Func { return g.prog.Funcs[g.soleFuncs[v]] }

// lowerAll enqueues fns for lowering and returns their sorted symbols.
func (l *Linker) lowerAll(fns []*ssa.Function) []string {
	symbols := make([]string, len(fns))
	for i, fn := range fns {
		l.lowerer.Enqueue(fn)
		symbols[i] = ssax.FuncSymbol(fn)
	}
	return sortedSet(symbols)
}

// PossibleFuncs is like [Graph.DirectFuncs] but also follows captures, shared
// maps and channels, interface calls and call results. An empty result means unknown.
func (g *Graph) PossibleFuncs(v *ir.Value, owner string) []string {
	if sole := g.SoleFunc(v); sole != nil {
		return []string{sole.Symbol}
	}
	inner := v.Unwrap()
	if inner != nil && inner.Kind == ir.ValueCall {
		if returned := g.returnedFuncs(inner, owner); len(returned) > 0 {
			return returned
		}
	}
	if made := g.products[v]; made != nil {
		return made
	}
	direct := g.DirectFuncs(v, owner)
	if all := g.indirectFuncs[inner.LocationKey(owner)]; len(all) > len(direct) {
		return all
	}
	return direct
}

// returnedFuncs returns the functions that the call result v may refer to.
func (g *Graph) returnedFuncs(v *ir.Value, owner string) []string {
	f := g.prog.Funcs[owner]
	if f == nil || f.Node(v.Index) == nil {
		return nil
	}
	var out []string
	for _, s := range g.Resolve(f.Nodes[v.Index]).Symbols {
		if callee := g.prog.Funcs[s]; v.Result < len(callee.Returns) {
			out = append(out, g.DirectFuncs(callee.Returns[v.Result], s)...)
		}
	}
	return out
}
