package handlers

import (
	"strings"

	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
)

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
