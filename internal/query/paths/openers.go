package paths

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
)

// This file finds the caller in whose transaction a function runs. One summary serves many callers, so
// the walk only notes the calls that it makes in a transaction, and the search follows them backwards.

func (w *Walker) noteCallInTx(act *activation, s *State, n *ir.Node) {
	if open := len(s.Txs); open > 0 {
		isOwn := open > act.entryTxs && !s.Txs[open-1].Outer
		w.callsInTx[n] = w.callsInTx[n] || isOwn
	}
}

// OpenerOf returns the nearest call that leads to f in a transaction which the call or its function has
// opened. It reports false if f opens one itself, or the walks so far have seen no such call.
func (w *Walker) OpenerOf(f *ir.Func) (_ ir.Call, ok bool) {
	if beginsTx(f) {
		return ir.Call{}, false
	}
	seen := map[*ir.Func]bool{f: true}
	for queue := []*ir.Func{f}; len(queue) > 0; queue = queue[1:] {
		for _, at := range w.Prog.Calls.Edges().Callers[queue[0]] {
			switch isOwn, isInTx := w.callsInTx[at.Node]; {
			case isOwn, w.passesToTxHelper(at.Node, queue[0]):
				return at, true
			case isInTx && !seen[at.Func]:
				seen[at.Func], queue = true, append(queue, at.Func)
			}
		}
	}
	return ir.Call{}, false
}

// passesToTxHelper reports whether n passes f to code that runs its callback in a new transaction:
//
//	store.WithTx(ctx, f)
func (w *Walker) passesToTxHelper(n *ir.Node, f *ir.Func) bool {
	if !slices.ContainsFunc(n.Args, func(arg *ir.Value) bool { return arg.IsFunc() && arg.Name == f.Symbol }) {
		return false
	}
	helpers := func(n *ir.Node) []*ir.Func {
		return slices.DeleteFunc(slices.Clone(w.Prog.Calls.Edges().Callees[n]), func(g *ir.Func) bool {
			return g == f || !w.Prog.Summary.Reach(g.Symbol).Has(ir.Transacts)
		})
	}
	inner := func(g *ir.Func) (list []*ir.Func) {
		for call := range g.Calls() {
			list = append(list, helpers(call)...)
		}
		return list
	}
	opens := func(g *ir.Func) bool { return g.Any(func(call *ir.Node) bool { return w.callsInTx[call] }) }
	return cfg.Reaches(opens, inner, helpers(n)...)
}
