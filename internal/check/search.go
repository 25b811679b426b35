package check

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// Callees returns the functions that n may run, including callbacks passed to it.
func (p *Pass) Callees(n *ir.Node) []*ir.Func { return p.Prog.Calls.Edges().Callees[n] }

// HasCaller reports whether source code calls f or passes it to a call.
func (p *Pass) HasCaller(f *ir.Func) bool {
	return cfg.Reaches(func(g *ir.Func) bool { return g != f && !g.Synthetic }, p.callers, f)
}

// handlerReaches reports whether a handler is among the transitive callers of f in
// its own service.
func (p *Pass) handlerReaches(f *ir.Func) bool {
	isElsewhere := func(g *ir.Func) bool { return !paths.SameService(f.Package, g.Package) }
	return cfg.Reaches(p.Prog.IsHandler, func(g *ir.Func) []*ir.Func { return slices.DeleteFunc(p.callers(g), isElsewhere) }, f)
}

// callers returns the functions that call f or pass it to a call.
func (p *Pass) callers(f *ir.Func) (callers []*ir.Func) {
	for _, c := range p.Prog.Calls.Edges().Callers[f] {
		callers = append(callers, c.Func)
	}
	return callers
}

// A Search finds a function or call with some property around a site. It follows
// control flow and calls to any depth, but ignores branch conditions.
type Search struct {
	pass   *Pass
	inFunc func(*ir.Func) verdict.Reason
	atCall func(ir.Call) verdict.Reason

	within, above memo.Search[*ir.Func, verdict.Reason]
	earlier       memo.Map[ir.Call, verdict.Reason]
}

// NewSearch returns a search for a function or call for which inFunc or atCall
// returns a reason. Either may be nil. Their results must not change once the
// search is in use.
func (p *Pass) NewSearch(inFunc func(*ir.Func) verdict.Reason, atCall func(ir.Call) verdict.Reason) *Search {
	if inFunc == nil {
		inFunc = func(*ir.Func) verdict.Reason { return verdict.Reason{} }
	}
	if atCall == nil {
		atCall = func(ir.Call) verdict.Reason { return verdict.Reason{} }
	}
	return &Search{pass: p, inFunc: inFunc, atCall: atCall}
}

// Within searches f and its transitive callees.
func (s *Search) Within(f *ir.Func) verdict.Reason {
	return memo.Visit(&s.within, f, func() verdict.Reason { return s.nodes(f, f.Nodes) })
}

// At searches the function of a call, that call and its transitive callees.
func (s *Search) At(call ir.Call) verdict.Reason {
	return s.nodes(call.Func, []*ir.Node{call.Node})
}

// Before searches the functions of a call path and everything that may run before
// its last call, back to the start of the enclosing handler or request.
func (s *Search) Before(path []ir.Call) verdict.Reason {
	f := path[0].Func
	if r := s.Earlier(path); r.IsValid() || s.pass.Prog.IsEntry(f) {
		return r
	}
	return memo.Visit(&s.above, f, func() verdict.Reason {
		return first(s.pass.Prog.Calls.Edges().Callers[f], func(c ir.Call) verdict.Reason { return s.Before([]ir.Call{c}) })
	})
}

// Earlier is like Before but does not search the callers of the path.
func (s *Search) Earlier(path []ir.Call) verdict.Reason {
	search := func(at ir.Call) verdict.Reason { return s.nodes(at.Func, predecessors(at)) }
	for _, at := range slices.Backward(path) {
		if r := memo.Get(&s.earlier, at, search); r.IsValid() {
			return r
		}
	}
	return verdict.Reason{}
}

// nodes searches f itself, the given nodes of f and their callees.
func (s *Search) nodes(f *ir.Func, nodes []*ir.Node) verdict.Reason {
	if r := s.inFunc(f); r.IsValid() {
		return r
	}
	return first(nodes, func(n *ir.Node) verdict.Reason {
		if n == nil || !n.IsCall() {
			return verdict.Reason{}
		}
		if r := s.atCall(ir.Call{Func: f, Node: n}); r.IsValid() {
			return r.At(n.Pos.Start())
		}
		return first(s.pass.Callees(n), s.Within)
	})
}

// first returns the first valid reason for an element of list.
func first[E *ir.Node | *ir.Func | ir.Call](list []E, reason func(E) verdict.Reason) verdict.Reason {
	for _, e := range list {
		if r := reason(e); r.IsValid() {
			return r
		}
	}
	return verdict.Reason{}
}

// predecessors returns the calls that may run before at in its function, including
// goroutines that it may have awaited. Earlier iterations of the loops around at do not count.
func predecessors(at ir.Call) []*ir.Node {
	f := at.Func
	home := f.BlockOf(at.Node)
	if home < 0 {
		return nil
	}
	preds := make([][]int, len(f.Blocks))
	for i, b := range f.Blocks {
		for _, succ := range b.Succs {
			if !slices.Contains(b.Loops, succ) || !slices.Contains(f.Blocks[home].Loops, succ) {
				preds[succ] = append(preds[succ], i)
			}
		}
	}
	start, deferred := []int{home}, at.Node.Kind == ir.NodeDefer
	if deferred { // it runs at every exit ahead
		start = slices.Collect(cfg.Reachable(func(b int) []int { return f.Blocks[b].Succs }, home))
	}
	var out []*ir.Node
	for b := range cfg.Reachable(func(b int) []int { return preds[b] }, start...) {
		for _, id := range f.Blocks[b].Nodes {
			if deferred || b != home || id < at.Node.ID {
				out = append(out, f.Nodes[id])
			}
		}
	}
	joins := slices.ContainsFunc(out, waitsForGroupOrLocalChannel)
	return slices.DeleteFunc(out, func(n *ir.Node) bool { return n.Kind != ir.NodeCall && !(n.Kind == ir.NodeGo && joins) })
}

// waitsForGroupOrLocalChannel reports whether n may wait for a goroutine that its function has started.
func waitsForGroupOrLocalChannel(n *ir.Node) bool {
	isLocal := func(channel *ir.Value) bool { return summary.ChannelKey(channel) == "" && channel.Kind != ir.ValueCall }
	return n.Callback().Waits || !n.Delivery && !n.WaitsOnTimer &&
		(n.Kind == ir.NodeReceive && isLocal(n.Args[0]) || slices.ContainsFunc(n.Received(), isLocal))
}
