package wire

import (
	"go/ast"
	"go/token"
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// This file walks the call graph for the planner. A finding is often reported at the call of a helper,
// such as s.notify(order), whereas the call to wrap is that of the broker's client somewhere below it.

// startingCalls returns the calls from which wiring starts, which are those at the positions of the findings.
// If there are none, and no earlier run has wired the module, it returns all of the module's publishes.
func (p *planner) startingCalls(findings []token.Position) []ir.Call {
	var reported, publishes []ir.Call
	var isWired bool
	for f := range p.prog.IR.All() {
		for _, c := range callsOf(f) {
			if c.Node.Intercept != nil && p.syntaxOf(c.Node) != nil { // the outbox intercepts a call in the module
				isWired = true
			}
			if slices.Contains(findings, c.Node.Pos.Start()) {
				reported = append(reported, c)
			} else if p.isPublish(c) && p.syntaxOf(c.Node) != nil {
				publishes = append(publishes, c)
			}
		}
	}
	if len(reported) == 0 && !isWired {
		return publishes
	}
	return reported
}

// withLaterPublishes adds the publishing calls that follow each reported one in its
// function. Some are reported only after the first has been fixed. It goes by source lines, so it may
// add a call from another branch, and leaves unwired one that follows only in the next round of a loop.
func (p *planner) withLaterPublishes(reported []ir.Call) []ir.Call {
	calls := slices.Clone(reported)
	for _, first := range reported {
		for _, c := range callsOf(first.Func) {
			isLater := c.Node.Pos.Line > first.Node.Pos.Line
			if isLater && !slices.Contains(calls, c) && p.reaches([]ir.Call{c}, p.isPublish) {
				calls = append(calls, c)
			}
		}
	}
	return calls
}

// withoutSkipping refuses the calls whose publisher may succeed without calling its client, and returns
// the others. Wrapping that client would only make the loss of such an event look repaired.
func (p *planner) withoutSkipping(reported []ir.Call) []ir.Call {
	return slices.DeleteFunc(reported, func(c ir.Call) bool {
		drop := p.producers.CheckAlwaysStores(c)
		if drop != nil {
			p.refuse(c.Node.Pos.Start(), c.Node.Text, drop)
		}
		return drop != nil
	})
}

// surroundings returns the calls among which to look for the database of the outbox. For each reported call
// that leads to a wrapped publish, they are all calls that are reachable from its top-level function.
func (p *planner) surroundings(reported []ir.Call) []ir.Call {
	var calls []ir.Call
	for _, c := range reported {
		if p.leadsTo([]ir.Call{c}, p.wrapped) {
			calls = append(calls, callsOf(p.prog.IR.Outermost(c.Func))...)
		}
	}
	return p.reachable(calls)
}

// leadsTo reports whether one of the targets is reachable from calls.
func (p *planner) leadsTo(calls []ir.Call, targets []*ast.CallExpr) bool {
	return p.reaches(calls, func(c ir.Call) bool { return slices.Contains(targets, p.syntaxOf(c.Node)) })
}

// callsOf returns all operations of f, which may be nil. Unlike [ir.Func.CallSites], it includes
// those that call nothing, such as a send on a channel.
func callsOf(f *ir.Func) []ir.Call {
	if f == nil {
		return nil
	}
	var calls []ir.Call
	for n := range f.All() {
		calls = append(calls, ir.Call{Func: f, Node: n})
	}
	return calls
}

// reachable returns the roots and the calls that they lead to, except those inside the outbox package.
func (p *planner) reachable(roots []ir.Call) []ir.Call {
	var calls []ir.Call
	p.reaches(roots, func(c ir.Call) bool {
		calls = append(calls, c)
		return false
	})
	return calls
}

// reaches reports whether match holds for one of the roots, or for a call that they lead to.
// It searches breadth-first, passes each call to match at most once, and skips the outbox package.
func (p *planner) reaches(roots []ir.Call, match func(ir.Call) bool) bool {
	var queue []*ir.Func
	visitedRoots := map[*ir.Node]bool{} // the search may come back to the function of a root
	queued := map[string]bool{}         // the symbols of the functions in queue
	visit := func(c ir.Call) bool {
		if visitedRoots[c.Node] || c.Func.Package == p.outbox.ImportPath {
			return false
		}
		for _, symbol := range p.funcsRunBy(c) {
			if f := p.prog.IR.Funcs[symbol]; !queued[symbol] && f != nil {
				queued[symbol] = true
				queue = append(queue, f)
			}
		}
		return match(c)
	}
	for _, c := range roots {
		if visit(c) {
			return true
		}
		visitedRoots[c.Node] = true
	}
	for i := 0; i < len(queue); i++ {
		for n := range queue[i].All() {
			if visit(ir.Call{Func: queue[i], Node: n}) {
				return true
			}
		}
	}
	return false
}

// funcsRunBy returns the symbols of the functions that c calls or passes as arguments.
func (p *planner) funcsRunBy(c ir.Call) []string {
	if c.Node.Intercept != nil {
		return nil // the call is wrapped already, so the relay runs its callees
	}
	var callees []string
	// A callback is reached from the call that passes it, not from the helper that runs it.
	if c.Node.Dynamic == nil || c.Node.Dynamic.Kind != ir.ValueParam {
		callees = slices.Clip(p.prog.Calls.PossibleCallees(c.Func, c.Node))
	}
	for _, arg := range c.Node.Args {
		callees = append(callees, p.prog.Calls.DirectFuncs(arg, c.Func.Symbol)...)
	}
	return callees
}
