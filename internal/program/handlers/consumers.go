package handlers

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/front/callgraph"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// constructorCalls returns the library calls that may have created the consumer or
// delivery channel v. A parameter without callers is assumed to come from a
// constructor of library lib by dependency injection, as is a field that is never assigned.
func (set *Set) constructorCalls(f *ir.Func, v *ir.Value, lib string) []ir.Call {
	var out []ir.Call
	for _, d := range set.values.DefinitionsIn(f, v, valueflow.Search{Through: derivedFrom, Everywhere: true}) {
		switch c := d.Call(); {
		case d.InContext:
		case isConstructor(c.Node):
			out = append(out, c)
		case lib != "" && (d.Kind == ir.ValueParam || d.Kind == ir.ValueField && set.prog.Whole):
			out = append(out, set.injected(d.Func, lib)...)
		case d.Kind == ir.ValueField:
			out = append(out, set.ownerConstructors(d)...)
		}
	}
	return out
}

// ownerConstructors returns the library calls that may have created the struct of a field,
// such as the subscription of the channel sub.C.
func (set *Set) ownerConstructors(field valueflow.Definition) []ir.Call {
	var out []ir.Call
	for _, d := range set.values.DefinitionsIn(field.Func, field.Of[0], valueflow.Search{Everywhere: true}) {
		if c := d.Call(); isConstructor(c.Node) {
			out = append(out, c)
		}
	}
	return out
}

func isConstructor(n *ir.Node) bool {
	return n != nil && n.Entry != nil && classify.TakesConsumerSettings(n.Entry)
}

// derivedFrom returns the receiver of a library method that has no consumer settings of its own.
func derivedFrom(result valueflow.Definition) []*ir.Value {
	if n := result.Call().Node; n.Entry != nil && n.Recv && !isConstructor(n) {
		return n.Args[:1]
	}
	return nil
}

// injected returns the constructors of lib that may provide a consumer to f: those of its
// package, or else those of its programs if they all select one ack mode.
func (set *Set) injected(f *ir.Func, lib string) []ir.Call {
	all := memo.Get(&set.providers, lib, set.findProviders)
	found := slices.DeleteFunc(slices.Clone(all), func(c ir.Call) bool { return c.Func.Package != f.Package })
	if len(found) > 0 || !set.prog.Whole {
		return found
	}
	found = slices.DeleteFunc(slices.Clone(all), func(c ir.Call) bool {
		from, to := set.calls.BinariesOf(c.Func.Package), set.calls.BinariesOf(f.Package)
		return from == callgraph.AllBinaries || to == callgraph.AllBinaries || !from.Intersects(to)
	})
	if slices.ContainsFunc(found, func(c ir.Call) bool { return c.Node.Mode().Ack != found[0].Node.Mode().Ack }) {
		return nil
	}
	return found
}

// findProviders returns the constructor calls of lib whose results their functions return.
func (set *Set) findProviders(lib string) []ir.Call {
	var out []ir.Call
	for f, n := range set.prog.Nodes() {
		isResult := func(v *ir.Value) bool { v = v.Unwrap(); return v != nil && v.Kind == ir.ValueCall && v.Index == n.ID }
		if isConstructor(n) && n.Entry.Symbol.Package == lib && slices.ContainsFunc(f.Returns, isResult) {
			out = append(out, ir.Call{Func: f, Node: n})
		}
	}
	return out
}

// consumerConfigCalls returns the calls that configure the consumer used by n: n
// itself and the constructors of its receiver or channel.
func (set *Set) consumerConfigCalls(f *ir.Func, n *ir.Node) []ir.Call {
	var out []ir.Call
	if isConstructor(n) {
		out = append(out, ir.Call{Func: f, Node: n})
	}
	if n.Entry != nil && n.Entry.Kind == catalog.Handler && !n.Recv {
		return out
	}
	lib := ""
	if n.Entry != nil {
		lib = n.Entry.Symbol.Package
	}
	if len(n.Args) > 0 {
		out = append(out, set.constructorCalls(f, n.Args[0], lib)...)
	}
	for _, c := range n.Received() {
		out = append(out, set.constructorCalls(f, c, lib)...)
	}
	for _, c := range slices.Clone(out) {
		switch e := c.Node.Entry; {
		case e.Kind == catalog.Receive && c.Node != n && c.Node.Recv: // it has made the channel, as in range batch.Messages()
			out = append(out, set.consumerConstructors(c.Func, c.Node.Args[0], e.Symbol.Package)...)
		case e.Kind == catalog.Handler && catalog.PortableBrokers.Has(e.Broker): // a router is given its subscriber
			for _, arg := range c.Node.Args[1:] {
				out = append(out, set.consumerConstructors(c.Func, arg, "")...)
			}
		}
	}
	return out
}

// consumerConstructors is like constructorCalls, but returns only the consumers, and no receives.
func (set *Set) consumerConstructors(f *ir.Func, v *ir.Value, lib string) []ir.Call {
	return slices.DeleteFunc(set.constructorCalls(f, v, lib), func(c ir.Call) bool { return c.Node.Entry.Kind != catalog.Consumer })
}
