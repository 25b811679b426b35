package callgraph

import (
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// linkReceivers finds the methods that a call through a field, global or captured
// variable may run. It skips locations that may hold a value from unseen
// code, such as a dependency injection container.
func (l *Linker) linkReceivers() {
	memo := map[receiver][]string{}
	for _, f := range l.out.prog.Funcs {
		for n := range f.All() {
			if n.Iface == "" {
				continue
			}
			method, key := n.Iface+"."+n.Method, receiverOf(f, n)
			all := slices.Concat(l.out.impls[method], l.out.omitted[method])
			candidates := l.out.candidates[method]
			// A sole candidate may still have a rival, which is the client of a library.
			hasChoice := len(candidates) > 1 || len(candidates) == 1 && (n.Entry != nil || l.out.implEntries[method] != nil)
			if !hasChoice || key.location == "" {
				continue
			}
			if _, done := memo[key]; !done {
				memo[key] = l.methodsAt(key.location, l.lowerer.Ifaces[method].Method)
			}
			held := func(fns []string) []string {
				return slices.DeleteFunc(slices.Clone(fns), func(fn string) bool {
					return !slices.Contains(memo[key], strings.TrimSuffix(fn, ssax.DeclaredSuffix))
				})
			}
			if len(all) > 1 {
				l.out.receiverMethods[n] = held(all)
			}
			if memo[key] != nil {
				l.out.heldCandidates[n] = held(candidates)
			}
		}
	}
}

// methodsAt returns the implementations of m by the types that a location may
// hold, or nil if these are not all known.
func (l *Linker) methodsAt(location string, m *types.Func) []string {
	search := l.flow.search(allEdges).location(location)
	if search.open {
		return nil
	}
	var symbols []string
	for _, t := range search.types {
		sel := l.lowerer.SSA.MethodSets.MethodSet(t).Lookup(m.Pkg(), m.Name())
		if sel == nil {
			continue
		}
		fn := l.lowerer.SSA.MethodValue(sel)
		// An adapter type says nothing about the function behind it.
		if fn == nil || ssax.IsUninstantiated(fn) || holdsFunc(t) {
			return nil
		}
		symbols = append(symbols, ssax.FuncSymbol(fn))
	}
	return symbols
}

// A receiver identifies the calls of one method through one location.
type receiver struct{ location, method string }

// receiverOf returns the receiver of the interface call n in f, or the zero value if
// it is not a field, global or captured variable.
func receiverOf(f *ir.Func, n *ir.Node) receiver {
	if len(n.Args) == 0 || n.Args[0] == nil {
		return receiver{}
	}
	switch v := n.Args[0]; v.Kind {
	case ir.ValueField, ir.ValueGlobal, ir.ValueFree:
		return receiver{v.LocationKey(f.Symbol), n.Method}
	}
	return receiver{}
}

// narrowByReceiver restricts the callees of n to the types that its receiver may
// hold. It returns all if those are unknown.
func (g *Graph) narrowByReceiver(n *ir.Node, all []string) []string {
	known := g.receiverMethods[n]
	if len(known) == 0 {
		return all
	}
	if !slices.ContainsFunc(known, func(s string) bool { return !slices.Contains(all, s) }) {
		return slices.Clip(known)
	}
	out := slices.DeleteFunc(slices.Clone(all), func(s string) bool { return !slices.Contains(known, s) })
	if len(out) == 0 { // the receiver holds only implementations without effects
		return known
	}
	return out
}
