package handlers

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/valueflow"
)

// markDispatched finds where handlers pass a delivery, or what they made of it, on
// to the code that handles its kind: a function out of a table, or a method of an
// interface, if it is given the delivery itself or has a handler's name.
func (p *Set) markDispatched() {
	a := valueflow.NewProvenance(p.values)
	roots := slices.Sorted(maps.Keys(p.roots))
	slices.SortStableFunc(roots, func(s, t string) int { // one that has the loop knows better than its wrapper
		return cmp.Or(ir.Btoi(p.roots[s].Way == ByDirective)-ir.Btoi(p.roots[t].Way == ByDirective),
			ir.Btoi(p.roots[t].Receive != nil)-ir.Btoi(p.roots[s].Receive != nil))
	})
	for _, s := range roots {
		if h := p.roots[s]; h.Way != ByWebhook && h.Symbol != "" {
			d := dispatching{p: p, a: a, root: h, into: p.dispatched, seen: map[string]bool{}}
			d.follow(s, nil, 5)
		}
	}
	roots = slices.DeleteFunc(roots, func(s string) bool { return p.roots[s].Symbol == "" })
	for _, s := range roots {
		d := dispatching{p: p, a: a, root: p.roots[s], into: p.delegates, seen: map[string]bool{}}
		d.pass(s, 2)
		if d.root.Way == ByWebhook {
			clear(d.seen)
			d.follow(s, nil, 5)
		}
	}
	for _, s := range slices.Sorted(maps.Keys(p.delegates)) {
		if h := p.delegates[s]; h.Way == ByWebhook && len(h.Messages) > 0 && h.Symbol == s {
			d := dispatching{p: p, a: a, root: h, into: p.delegates, named: true, seen: map[string]bool{}}
			d.pass(s, 1)
		}
	}
	for _, s := range slices.Sorted(maps.Keys(p.dispatched)) {
		d := dispatching{p: p, a: a, root: p.dispatched[s], into: p.delegates, seen: map[string]bool{}}
		d.pass(s, 1)
	}
}

type dispatching struct {
	// into is where what is found is noted.
	into map[string]Handler
	// named: that the root is a handler is only its name's word.
	named bool
	p     *Set
	a     *valueflow.Provenance
	root  Handler
	seen  map[string]bool
}

// follow goes down from a function that the calls of a path lead to.
func (d *dispatching) follow(symbol string, path []ir.Call, depth int) {
	f := d.p.prog.Funcs[symbol]
	if f == nil || depth == 0 || d.seen[symbol] {
		return
	}
	d.seen[symbol] = true
	for _, n := range f.Nodes {
		if n == nil || n.Kind > ir.NodeDefer || n.Entry != nil {
			continue
		}
		to := append(slices.Clone(path), ir.Call{Func: f, Node: n})
		for _, t := range d.lent(f, n) {
			d.follow(t, to, depth)
		}
		for _, t := range d.a.Targets(f, n) {
			switch {
			case d.hands(f, n, t):
				messages := d.messages(to)
				for _, own := range d.p.Unbound(t) {
					if d.p.adapts(own) {
						d.follow(own, to, depth)
						continue
					}
					d.markGiven(own, behindReceiver(messages, own != t))
					d.follow(own, to, depth-1)
				}
			case d.p.prog.Funcs[t].Synthetic, d.p.prog.Funcs[t].Parent == symbol:
				d.follow(t, to, depth)
			case n.Iface == "" || heuristic.Handles(n.Method):
				d.follow(t, to, depth-1)
			}
		}
	}
}

// lent are the function literals that are given to a function which was not read: one
// that tries again, or recovers, calls them at once.
func (d *dispatching) lent(f *ir.Func, n *ir.Node) []string {
	if n.Static == "" || d.p.prog.Funcs[n.Static] != nil {
		return nil
	}
	var out []string
	for _, v := range n.Args {
		if v != nil && v.Kind == ir.ValueClosure && d.p.prog.Funcs[v.Name] != nil && d.p.prog.Funcs[v.Name].Parent == f.Symbol {
			out = append(out, v.Name)
		}
	}
	return out
}

// hands reports whether a call hands what was delivered to a function that handles
// it, which it finds in a table, in a field or behind an interface.
func (d *dispatching) hands(f *ir.Func, n *ir.Node, target string) bool {
	g := d.p.prog.Funcs[target]
	const lasting = ir.Writes | ir.Publishes | ir.Outboxes | ir.Transacts | ir.Outside
	named := heuristic.HandlesByName(ownName(g))
	switch {
	case n.Static != "" || heuristic.Asks(ownName(g)):
		return false
	case d.root.Way == ByWebhook && (!named || d.p.summary.Reach(target)&lasting == 0):
		return false
	case n.Iface == "" && !named && !onlyFails(g) && !takesDeliveries(g):
		return false // what it returns is looked at: it decodes, or finds something
	case n.Iface != "" && !heuristic.Handles(n.Method) && !(takesDeliveries(g) && onlyFails(g) && !heuristic.Settles(n.Method)):
		return false
	case g.Parent != "" && !takesDeliveries(g):
		return false
	}
	return d.given(f, n)
}

// onlyFails: a function returns no more than whether it has failed. One that decodes a
// delivery returns what it found.
func onlyFails(f *ir.Func) bool {
	for i, t := range f.Results {
		if i != f.ErrResult && i != f.BoolResult && !strings.HasSuffix(t, "Error") {
			return false
		}
	}
	return true
}

// adapts reports whether all that a function does is to call another that it was
// given.
func (p *Set) adapts(symbol string) bool {
	var calls int
	f := p.prog.Funcs[symbol]
	for _, n := range f.Nodes {
		if n == nil || n.Kind > ir.NodeDefer {
			continue
		}
		if calls++; !n.CallsGiven() {
			return false
		}
	}
	return calls == 1
}

// Unbound is a function, or of a method's value or expression the methods that it
// calls.
func (p *Set) Unbound(symbol string) []string {
	if !strings.HasSuffix(symbol, "$bound") && !strings.HasSuffix(symbol, "$thunk") {
		return []string{symbol}
	}
	var out []string
	for _, n := range p.prog.Funcs[symbol].Nodes {
		if n != nil && n.Kind <= ir.NodeDefer {
			out = append(out, p.calls.Resolve(n).Symbols...)
		}
	}
	return out
}

// given: the delivery, or something made from it, is an argument.
func (d *dispatching) given(f *ir.Func, n *ir.Node) bool {
	return slices.ContainsFunc(n.From, func(o *ir.Lineage) bool { return d.a.Of(f, o).Has(ir.FromMessage) })
}

// messages are the arguments that are made of the delivery and of nothing stored.
func (d *dispatching) messages(path []ir.Call) []int {
	var out []int
	for i, o := range path[len(path)-1].Node.From {
		if from := d.a.At(path, o); from.Has(ir.FromMessage) && !from.Has(ir.FromStored) {
			out = append(out, i)
		}
	}
	return out
}

// behindReceiver are the same parameters of a method whose value was called.
func behindReceiver(list []int, bound bool) []int {
	out := slices.Clone(list)
	for i := range out {
		if bound {
			out[i]++
		}
	}
	return out
}

// markGiven notes a handler and which of its parameters carry the delivery.
func (d *dispatching) markGiven(symbol string, messages []int) {
	_, before := d.into[symbol]
	d.mark(symbol)
	if h, ok := d.into[symbol]; ok && !before {
		h.Messages = messages
		d.into[symbol] = h
	}
}

func (d *dispatching) mark(symbol string) {
	if h, ok := d.p.roots[symbol]; ok {
		if h.Way != ByDirective || d.root.Way == ByDirective {
			return
		}
		delete(d.p.roots, symbol) // what was read tells more than the comment
	}
	_, dispatched := d.p.dispatched[symbol]
	if _, ok := d.into[symbol]; !ok && !dispatched {
		h := d.root
		h.Symbol, h.Receive, h.Loop = symbol, nil, nil
		d.into[symbol] = h
	}
}

// pass notes the functions that a handler, or one of its literals, calls to handle its
// delivery, and those that these call in turn.
func (d *dispatching) pass(symbol string, depth int) {
	f := d.p.prog.Funcs[symbol]
	if f == nil || depth == 0 || d.seen[symbol] {
		return
	}
	d.seen[symbol] = true
	for _, n := range f.Nodes {
		if n == nil || n.Kind > ir.NodeDefer || n.Entry != nil {
			continue
		}
		for _, t := range d.a.Targets(f, n) {
			if d.takesOver(f, n, t) {
				d.mark(t)
				d.pass(t, depth-1)
			}
		}
		for _, v := range append([]*ir.Value{n.Dynamic}, n.Args...) {
			if v != nil && v.Kind == ir.ValueClosure && d.p.prog.Funcs[v.Name] != nil {
				d.pass(v.Name, depth)
			}
		}
	}
}

// takesOver reports whether a function that is called handles the delivery: it is given
// the delivery itself and does something lasting, or by its name handles what was made
// of it.
func (d *dispatching) takesOver(f *ir.Func, n *ir.Node, target string) bool {
	g := d.p.prog.Funcs[target]
	if g == nil || g.Synthetic || g.Parent != "" || g.Test || d.p.adapts(target) {
		return false
	}
	name := ownName(g)
	if heuristic.PutsAside(name) {
		return false
	}
	const lasting = ir.Writes | ir.Publishes | ir.Outboxes | ir.Transacts | ir.Outside | ir.CallsParam
	whole := takesDeliveries(g) && onlyFails(g) && !heuristic.Settles(name) && d.p.summary.Reach(target)&lasting != 0
	return (whole || heuristic.HandlesByName(name)) && (d.named || d.given(f, n))
}

// ownName is a function's name without its receiver.
func ownName(f *ir.Func) string { return f.Name[strings.LastIndexByte(f.Name, '.')+1:] }
