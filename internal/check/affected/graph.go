package affected

import (
	"maps"
	"slices"

	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/program/summary"
)

// A graph links each function with those that it may run. It tells a call, which continues a flow,
// from a start, which begins another: a registration, a dispatch, or the call of a consumer's loop.
// Otherwise main would connect all flows.
type graph struct {
	prog             *engine.Result
	callees, callers edges
	starts, starters edges
	// dispatches holds the starts that are part of a delivery: the handler is the work of its dispatcher.
	dispatches edges
}

type edges map[*ir.Func][]*ir.Func

type funcSet map[*ir.Func]bool

func newGraph(p *engine.Result) *graph {
	g := &graph{p, edges{}, edges{}, edges{}, edges{}, edges{}}
	for f := range p.IR.All() {
		if parent := p.IR.Funcs[f.Parent]; parent != nil {
			g.link(parent, f, false)
		}
		for n := range f.All() {
			g.addNode(f, n)
		}
	}
	return g
}

func (g *graph) addNode(f *ir.Func, n *ir.Node) {
	p := g.prog
	resolved := p.Calls.Resolve(n).Symbols
	for _, callee := range p.Calls.Edges().Callees[n] {
		g.link(f, callee, callee.Symbol == n.Static || n.Iface != "" && slices.Equal(resolved, []string{callee.Symbol}))
	}
	others := slices.Concat(p.Calls.HandedOver(f, n), p.Calls.Servers(n))
	if len(n.Sent()) > 0 {
		others = append(others, p.Summary.Receivers(summary.ChannelKey(n.Args[0]))...)
	}
	for _, symbol := range others {
		g.link(f, p.IR.Funcs[symbol], false)
	}
	if n.CallsParameter() { // middleware depends on its handlers, whereas other callbacks belong to the calls that pass them
		for _, symbol := range p.Calls.PossibleCallees(f, n) {
			if callee := p.IR.Funcs[symbol]; callee != nil && g.isEntry(callee) {
				g.link(f, callee, false)
			}
		}
	}
}

// link adds an edge to callee, which may be nil. It is certain if f calls that very function.
func (g *graph) link(f, callee *ir.Func, isCertain bool) {
	if callee == nil {
		return
	}
	h, _ := g.prog.Handlers.HandlerFor(callee.Symbol)
	if h.Loop != nil || !isCertain && g.isEntry(callee) {
		g.starts[f], g.starters[callee] = append(g.starts[f], callee), append(g.starters[callee], f)
		if h.Loop == nil && g.runsForDelivery(f) {
			g.dispatches[f] = append(g.dispatches[f], callee)
		}
	} else {
		g.callees[f], g.callers[callee] = append(g.callees[f], callee), append(g.callers[callee], f)
	}
}

// isEntry reports whether f is an entry point, or the wrapper of a method that is one.
func (g *graph) isEntry(f *ir.Func) bool {
	return g.prog.IsEntry(f) || f.Synthetic && f.Any(func(n *ir.Node) bool {
		return slices.ContainsFunc(g.prog.Calls.Edges().Callees[n], g.prog.IsEntry)
	})
}

// dependentStarts returns the entry points that f starts, and whose results may change with it or its callees.
func (g *graph) dependentStarts(f *ir.Func, isEdited bool) (entries []*ir.Func) {
	for _, entry := range g.starts[f] {
		switch {
		case g.runsForDelivery(f): // it may be middleware that guards the entry
			entries = append(entries, entry)
		case !isEdited:
		case entry.Parent != "", g.prog.Handlers.Reaches(entry.Symbol): // it may supply other values; a route's method gets none
			entries = append(entries, entry)
		}
	}
	return entries
}

// runsForDelivery reports whether f runs for a message or a request, rather than when the program starts.
func (g *graph) runsForDelivery(f *ir.Func) bool {
	return g.prog.Handlers.Reaches(f.Symbol) || g.isEntry(f)
}

// above returns funcs and their callers, up to the starts of their flows.
func (g *graph) above(funcs []*ir.Func) funcSet { return reachable(funcs, g.callers) }

// below returns funcs and all that they call.
func (g *graph) below(funcs []*ir.Func) funcSet { return reachable(funcs, g.callees) }

func reachable(start []*ir.Func, kinds ...edges) funcSet {
	next := func(f *ir.Func) (list []*ir.Func) {
		for _, e := range kinds {
			list = append(list, e[f]...)
		}
		return list
	}
	set := funcSet{}
	for f := range cfg.Reachable(next, start...) {
		set[f] = true
	}
	return set
}

func (s funcSet) list() []*ir.Func { return slices.Collect(maps.Keys(s)) }
