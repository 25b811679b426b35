package summary

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/lower"
)

// AnyReaches reports whether one of the functions can do one of some kinds.
func (p *Table) AnyReaches(symbols []string, kinds ir.Kinds) bool {
	return slices.ContainsFunc(symbols, func(s string) bool { return p.reach[s]&kinds != 0 })
}

// mark computes Reach, Relevant and Callers by a fixpoint over the call graph.
func (p *Table) mark() {
	for _, s := range p.prog.Order {
		f := p.prog.Funcs[s]
		k := ir.Kinds(0)
		for _, n := range f.Nodes {
			k |= p.nodeKinds(f, n)
		}
		p.reach[s] = k
	}
	p.spread()
	p.markChannels()
	for _, s := range p.prog.Order {
		f := p.prog.Funcs[s]
		for _, n := range f.Nodes {
			if n == nil || n.Kind != ir.NodeSend {
				continue
			}
			for _, c := range n.Args {
				if p.Published(f, c) {
					p.reach[s] |= ir.Publishes
				}
			}
		}
	}
	p.spread()
	for _, s := range p.prog.Order {
		if p.reach[s]&^(ir.Remembering|ir.Storing) != 0 {
			p.relevant[s] = true
		}
	}
}

func (p *Table) nodeKinds(f *ir.Func, n *ir.Node) ir.Kinds {
	if n == nil {
		return 0
	}
	k := ir.Kinds(0)
	for i := range n.Effects {
		k |= ir.KindOf(&n.Effects[i])
	}
	if n.Keyed != nil {
		k |= ir.Remembering
		if !n.Keyed.Memory {
			k |= ir.Storing
		}
	}
	if n.Kind > ir.NodeDefer {
		return k
	}
	t := p.calls.ResolveIn(f, n)
	if n.Dynamic != nil && n.Static == "" {
		if root := n.Dynamic; root.Kind == ir.ValueParam || root.Kind == ir.ValueFree {
			k |= ir.CallsParam
		}
	}
	if len(t.Symbols) > 0 {
		k |= textKinds(n)
	}
	if t.Entry != nil && n.Entry == nil {
		k |= ir.KindOf(&ir.Effect{Kind: t.Entry.Kind})
		if lower.KeyedOp(t.Entry.Kind) != 0 {
			k |= ir.Remembering | ir.Storing
		}
		if t.Entry.Kind == catalog.SQL {
			k |= ir.Writes
		}
	}
	return k
}

// spread carries kinds from callees to callers until nothing changes.
func (p *Table) spread() {
	work := append([]string(nil), p.prog.Order...)
	queued := map[string]bool{}
	for _, s := range work {
		queued[s] = true
	}
	for len(work) > 0 {
		s := work[0]
		work = work[1:]
		queued[s] = false
		k := p.reach[s] &^ ir.CallsParam
		for _, c := range p.calls.Callers(s) {
			if p.reach[c]|k != p.reach[c] {
				p.reach[c] |= k
				if !queued[c] {
					queued[c] = true
					work = append(work, c)
				}
			}
		}
	}
}

// ReachesBy reports whether a call does something of a kind, itself or below.
func ReachesBy(p *Table, n *ir.Node, k ir.Kinds) bool {
	for i := range n.Effects {
		if ir.KindOf(&n.Effects[i]).Has(k) {
			return true
		}
	}
	return slices.ContainsFunc(p.calls.Resolve(n).Symbols, func(s string) bool { return p.reach[s].Has(k) })
}

// StoresEvents reports whether a function reaches an outbox, or is the method of a
// function type (PublisherFunc) as which some function that does is handed on: that
// may stand around all others.
func (p *Table) StoresEvents(symbol string) bool {
	return p.reach[symbol].Has(ir.Outboxes) || slices.ContainsFunc(p.calls.IndirectFuncsIn(ir.ParamKey(symbol, 0)), func(s string) bool {
		return p.reach[s].Has(ir.Outboxes)
	})
}
