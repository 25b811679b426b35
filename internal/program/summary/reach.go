package summary

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// AnyReaches reports whether one of the functions may have an effect of one of the
// kinds.
func (p *Table) AnyReaches(symbols []string, kinds ir.Kinds) bool {
	return slices.ContainsFunc(symbols, func(s string) bool { return p.reach[s]&kinds != 0 })
}

// computeReach computes the callers and the transitive effect kinds of every
// function.
func (p *Table) computeReach() {
	for f := range p.prog.All() {
		k := ir.Kinds(0)
		for n := range f.All() {
			k |= p.nodeKinds(f, n)
		}
		p.reach[f.Symbol] = k
	}
	p.markCallbackWrappers()
	p.propagate()
	p.markChannels()
	for f, n := range p.prog.Nodes() {
		if n.Kind == ir.NodeSend && slices.ContainsFunc(n.Args, func(c *ir.Value) bool { return p.ChannelPublishes(f, c) }) {
			p.reach[f.Symbol] |= ir.Publishes
		}
	}
	p.propagate()
	for _, s := range p.prog.Order {
		if p.reach[s]&^(ir.AccessesKeys|ir.AccessesDurableKeys) != 0 {
			p.relevant[s] = true
		}
	}
	p.markDispatchers()
}

// markCallbackWrappers gives [ir.CallsParam] to the functions that run a closure, or have a
// helper run it, if the closure calls a function that they were given.
func (p *Table) markCallbackWrappers() {
	callsGiven := func(v *ir.Value) bool {
		return v != nil && v.Kind == ir.ValueClosure && p.reach[v.Name].Has(ir.CallsParam) && slices.ContainsFunc(v.Of, func(x *ir.Value) bool {
			x = x.Unwrap()
			return x != nil && (x.Kind == ir.ValueParam || x.Kind == ir.ValueFree)
		})
	}
	for changed := true; changed; {
		changed = false
		for _, s := range slices.Backward(p.prog.Order) { // closures first
			if p.reach[s].Has(ir.CallsParam) {
				continue
			}
			for n := range p.prog.Funcs[s].Calls() {
				if n.Kind != ir.NodeGo &&
					(callsGiven(n.Dynamic) || slices.ContainsFunc(n.Args, callsGiven) && p.AnyReaches(p.calls.Resolve(n).Symbols, ir.CallsParam)) {
					p.reach[s], changed = p.reach[s]|ir.CallsParam, true
				}
			}
		}
	}
}

// markDispatchers makes relevant the functions that pass work on through a channel, a goroutine
// or a table of functions, and their callers. Their own summaries show no effect.
func (p *Table) markDispatchers() {
	var work []string
	for f := range p.prog.All() {
		if (!p.relevant[f.Symbol] || p.reach[f.Symbol] == ir.CallsParam) && f.Any(func(n *ir.Node) bool {
			return n.Kind == ir.NodeSend && p.HasDurableReader(n) ||
				n.Kind == ir.NodeGo && p.runsDurableCallback(n.Static) ||
				n.Kind == ir.NodeCall && n.Static == "" && n.Dynamic != nil && p.AnyReaches(p.calls.PossibleCallees(f, n), ir.Writes|ir.WritesOutbox|ir.Publishes)
		}) {
			p.relevant[f.Symbol], work = true, append(work, p.calls.Callers(f.Symbol)...)
		}
	}
	for i := 0; i < len(work); i++ {
		if s := work[i]; !p.relevant[s] {
			p.relevant[s], work = true, append(work, p.calls.Callers(s)...)
		}
	}
}

// runsDurableCallback reports whether fn calls a supplied function that may write or publish.
func (p *Table) runsDurableCallback(fn string) bool {
	f := p.prog.Funcs[fn]
	return p.reach[fn].Has(ir.CallsParam) && f.Any(func(n *ir.Node) bool {
		return n.CallsFuncValue() && p.AnyReaches(p.calls.PossibleCallees(f, n), ir.Writes|ir.WritesOutbox|ir.Publishes)
	})
}

func (p *Table) nodeKinds(f *ir.Func, n *ir.Node) ir.Kinds {
	k := ir.Kinds(0)
	for i := range n.Effects {
		k |= ir.KindOf(&n.Effects[i])
	}
	if n.KeyAccess != nil {
		k |= ir.AccessesKeys
		if !n.KeyAccess.Memory {
			k |= ir.AccessesDurableKeys
		}
	}
	if !n.IsCall() {
		return k
	}
	t := p.calls.ResolveIn(f, n)
	if n.Dynamic != nil && n.Static == "" {
		if root := n.Dynamic; root.Kind == ir.ValueParam || root.Kind == ir.ValueFree {
			k |= ir.CallsParam
		}
	}
	if len(t.Symbols) > 0 {
		for _, e := range classify.PassedEffects(n) {
			k |= ir.KindOf(&e)
		}
	}
	if t.Entry != nil && n.Entry == nil {
		k |= ir.KindOf(&ir.Effect{Kind: t.Entry.Kind})
		if classify.KeyOpOf(t.Entry.Kind) != 0 {
			k |= ir.AccessesKeys | ir.AccessesDurableKeys
		}
		if t.Entry.Kind == catalog.SQL {
			k |= ir.Writes
		}
	}
	return k
}

// propagate adds the kinds of callees to their callers until it reaches a fixpoint.
func (p *Table) propagate() {
	for work := slices.Clone(p.prog.Order); len(work) > 0; work = work[1:] {
		k := p.reach[work[0]] &^ ir.CallsParam
		for _, caller := range p.calls.Callers(work[0]) {
			if !p.reach[caller].Has(k) {
				p.reach[caller] |= k
				work = append(work, caller)
			}
		}
	}
}

// CallReaches reports whether n or its callees have an effect of kind k.
func CallReaches(p *Table, n *ir.Node, k ir.Kinds) bool {
	if n.HasEffect(func(e *ir.Effect) bool { return ir.KindOf(e).Has(k) }) {
		return true
	}
	return slices.ContainsFunc(p.calls.Resolve(n).Symbols, func(s string) bool { return p.reach[s].Has(k) })
}

// WritesOutbox reports whether a function reaches an outbox write, or is the method
// of an adapter type such as PublisherFunc that may wrap a function that does.
func (p *Table) WritesOutbox(symbol string) bool {
	return p.reach[symbol].Has(ir.WritesOutbox) || p.AnyReaches(p.calls.IndirectFuncsIn(ir.ParamKey(symbol, 0)), ir.WritesOutbox)
}
