package callgraph

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// Edges connects each call with every function that it may run. A
// callback belongs to the call that passes it; otherwise a shared transaction helper would
// connect all of its callers. Registering a handler does not run it.
type Edges struct {
	Callees map[*ir.Node][]*ir.Func
	Callers map[*ir.Func][]ir.Call
}

// Edges returns the edges of the program, which must be completely linked.
func (p *Graph) Edges() Edges {
	p.edgesOnce.Do(func() {
		p.edges = Edges{map[*ir.Node][]*ir.Func{}, map[*ir.Func][]ir.Call{}}
		for f, n := range p.prog.Calls() {
			p.addEdges(f, n)
		}
	})
	return p.edges
}

func (p *Graph) addEdges(f *ir.Func, n *ir.Node) {
	var symbols []string
	if !n.CallsParameter() || slices.Contains(p.soleAdapters, n.Dynamic.LocationKey(f.Symbol)) {
		symbols = slices.Concat(p.PossibleCallees(f, n), p.Omitted(f, n))
	}
	for _, arg := range n.Args {
		if arg.IsFunc() && (n.Entry == nil || n.Entry.Kind != catalog.Handler) {
			symbols = append(symbols, arg.Name)
		}
	}
	for _, s := range symbols {
		if g := p.prog.Funcs[s]; g != nil && g != f && !slices.Contains(p.edges.Callees[n], g) {
			p.edges.Callees[n] = append(p.edges.Callees[n], g)
			p.edges.Callers[g] = append(p.edges.Callers[g], ir.Call{Func: f, Node: n})
		}
	}
}

// HandedOver returns the functions that n gives to code that may run them unseen: an unread
// function, such as a retry helper, or the reader of a channel.
func (p *Graph) HandedOver(f *ir.Func, n *ir.Node) (funcs []string) {
	values := n.Sent()
	mayRunArgs := n.IsCall() && n.Entry == nil && !n.IsBuiltin() && !n.ReturnsFunc
	if mayRunArgs && len(p.PossibleCallees(f, n)) == 0 {
		values = n.Args
	}
	for _, v := range values {
		funcs = append(funcs, p.PossibleFuncs(v, f.Symbol)...)
	}
	return funcs
}

// Handovers returns the nodes for which [Graph.HandedOver] returns fn. The program must be
// completely linked.
func (p *Graph) Handovers(fn string) []ir.Call {
	p.handoversOnce.Do(func() {
		p.handovers = map[string][]ir.Call{}
		for f, n := range p.prog.Nodes() {
			for _, s := range p.HandedOver(f, n) {
				p.handovers[s] = append(p.handovers[s], ir.Call{Func: f, Node: n})
			}
		}
	})
	return p.handovers[fn]
}
