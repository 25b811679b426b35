package facts

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// This file follows a call into the functions that it runs.

// pathsTo returns the call paths from c to the calls that have one of the effects themselves. It searches
// depth-first, and enters only calls that lead to such an effect. It returns nil, false if it would
// have to visit more than [limit.FixCallees] calls.
func (p *Program) pathsTo(c ir.Call, effects Effects) (found [][]ir.Call, complete bool) {
	budget := limit.FixCallees.Max()
	var visit func(path []ir.Call)
	visit = func(path []ir.Call) {
		last := path[len(path)-1:]
		if budget < 0 || !p.reachable(last).Any(effects) {
			return
		}
		budget--
		own := p.expand(last)
		if own.effects.Any(effects) && last[0].Node.Kind == ir.NodeCall {
			found = append(found, path)
		}
		for _, callee := range own.callees {
			if callee == nil || p.isDetour(path, callee) {
				continue
			}
			for _, inner := range callee.CallSites() {
				if !slices.Contains(path, inner) {
					visit(append(slices.Clip(path), inner))
				}
			}
		}
	}
	visit([]ir.Call{c})
	if budget < 0 {
		return nil, false
	}
	return found, true
}

// statementsBelow returns the call paths from c to the reads, writes and transaction calls that it may run.
// It returns none if there are too many to list.
func (p *Program) statementsBelow(c ir.Call) [][]ir.Call {
	found, _ := p.pathsTo(c, ReadsStore|WritesStore|Transacts)
	return found
}

// calleesAndCallbacks returns the functions that the last call of path runs or passes on.
// Unlike [Program.expand], it resolves a dynamic call with the help of the callers on path.
func (p *Program) calleesAndCallbacks(path []ir.Call) []*ir.Func {
	at := path[len(path)-1]
	if !at.Node.IsCall() {
		return nil
	}
	var symbols []string
	if len(at.Node.Effects) == 0 { // known effects take the place of the callee's body
		symbols = slices.Clone(p.from.CalleesAt(path))
	}
	for _, arg := range at.Node.Args {
		symbols = append(symbols, p.prog.Calls.DirectFuncs(arg, at.Func.Symbol)...)
	}
	for _, task := range p.prog.Calls.TasksOf(at.Func, at.Node) {
		if !slices.Contains(symbols, task) {
			symbols = append(symbols, task)
		}
	}
	return p.prog.IR.Lookup(symbols...)
}

// isDetour reports whether path gets to f through a wrapper, although the call of that wrapper may
// run f directly. If n types embed one interface, each of their promoted methods may call all the
// others, which makes n! paths to the same code.
func (p *Program) isDetour(path []ir.Call, f *ir.Func) bool {
	last := len(path) - 1
	return last > 0 && path[last].Func.Synthetic && slices.Contains(p.calleesAndCallbacks(path[:last]), f)
}
