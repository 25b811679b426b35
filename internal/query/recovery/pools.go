package recovery

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// This file asks whether a generated relay reads the database that its rows are stored in.
// A program with one pool is taken to have the database of the module's other programs.

// mayUseOtherPool applies if the program of l or that of store opens several pools, unless
// the relay and the transactions around store have one and the same.
func (l launch) mayUseOtherPool(store ir.Call) verdict.Reason {
	if l.kind != ir.CalledOutbox { // the other kinds store and send through one value
		return verdict.Reason{}
	}
	var ofRelay, ofTx []valueflow.Definition
	for _, c := range l.callsOf([]string{"NewRelay"}) {
		if l.runs(c.Func) {
			ofRelay = append(ofRelay, l.poolsBehind(c.Func, c.Node.Arg(0))...)
		}
	}
	for f := range cfg.Reachable(l.callersOf, store.Func) {
		ofTx = append(ofTx, l.poolsBegunBy(f)...)
	}
	for main := range l.prog.IR.All() {
		if !isMain(main) || !l.sharesProgram(main, store.Func) && !l.sharesProgram(main, l.path[0].Func) {
			continue
		}
		isElsewhere := func(d valueflow.Definition) bool { return !l.sharesProgram(main, d.Func) }
		relay, tx := slices.DeleteFunc(slices.Clone(ofRelay), isElsewhere), slices.DeleteFunc(slices.Clone(ofTx), isElsewhere)
		used := slicex.Map(slices.Concat(relay, tx), valueflow.Definition.Call)
		isOneValue := len(relay) > 0 && len(tx) > 0 && used[0].Node != nil && len(slices.Compact(slices.Clone(used))) == 1 && !l.mayRunTwice(main, used[0])
		if !isOneValue && (l.opensSeveral(main, used) || l.hidesSeveral(main, used)) {
			return notRunning(otherPool, l.entry().Node)
		}
	}
	return verdict.Reason{}
}

// poolsBegunBy returns the pools on which f, or a helper that it calls, begins a transaction.
func (ix *Index) poolsBegunBy(f *ir.Func) (pools []valueflow.Definition) {
	funcs := []*ir.Func{f}
	for n := range f.Calls() {
		funcs = slicex.AppendNew(funcs, ix.Callees(n)...)
	}
	for _, g := range funcs {
		for n := range g.Calls() {
			if n.Entry != nil && n.Entry.Library == ir.UnitLibrary { // a unit begins on a context, and opens no pool
				continue
			}
			for _, e := range n.Effects {
				if (e.Kind == catalog.Begin || e.Kind == catalog.RunInTx) && !ix.prog.IsInGeneratedOutbox(g) {
					pools = append(pools, ix.poolsBehind(g, e.Handle)...)
				}
			}
		}
	}
	return pools
}

// poolsBehind returns the values that a handle in f is a copy of, or a connection or wrapper of.
func (ix *Index) poolsBehind(f *ir.Func, handle *ir.Value) []valueflow.Definition {
	wrapped := func(d valueflow.Definition) []*ir.Value {
		return slices.DeleteFunc(slices.Clone(d.Call().Node.Args), func(arg *ir.Value) bool {
			return arg == nil || arg.Class != catalog.Pool && !arg.AdmitsTx()
		})
	}
	return ix.prog.Values.DefinitionsIn(f, handle, valueflow.Search{Everywhere: true, Through: wrapped})
}

// opensSeveral reports whether the program of main calls the functions that have returned the used pools more than once in all.
func (l launch) opensSeveral(main *ir.Func, used []ir.Call) bool {
	isOpen := func(n *ir.Node) bool {
		return n.Static != "" && slices.ContainsFunc(used, func(c ir.Call) bool { return c.Node != nil && c.Node.Static == n.Static })
	}
	opens := slices.DeleteFunc(l.prog.IR.Select(isOpen), func(c ir.Call) bool { return !l.isMadeBy(main, c) })
	return len(opens) > 1 || len(opens) == 1 && l.mayRunTwice(main, opens[0])
}

// hidesSeveral reports whether a used pool has an unknown origin, such as a shared map,
// while the program of main opens several pools of one kind.
func (l launch) hidesSeveral(main *ir.Func, used []ir.Call) bool {
	isOpen := func(n *ir.Node) bool { return n != nil && catalog.PoolOpeners.Has(n.Static) }
	return slices.ContainsFunc(used, func(c ir.Call) bool { return !isOpen(c.Node) }) &&
		slices.ContainsFunc(l.prog.IR.Select(isOpen), func(c ir.Call) bool { return l.opensSeveral(main, []ir.Call{c}) })
}

// mayRunTwice reports whether several calls in the program of main lead to c, or a loop does.
// A loop does not count if the relay is started in each round of one, as for each tenant.
func (l launch) mayRunTwice(main *ir.Func, c ir.Call) bool {
	callsOf := func(c ir.Call) []ir.Call {
		return slices.DeleteFunc(slices.Clone(l.Graph().Callers[l.prog.IR.Outermost(c.Func)]), func(c ir.Call) bool { return !l.isMadeBy(main, c) })
	}
	hasManyRelays := slices.ContainsFunc(l.path, runsEachRound)
	return cfg.Reaches(func(c ir.Call) bool { return len(callsOf(c)) > 1 || isRepeated(c) && !hasManyRelays }, callsOf, c)
}

// isRepeated reports whether c is in a loop that does more than wait for the database.
func isRepeated(c ir.Call) bool {
	f := c.Func
	goesOn := func(head int) bool {
		return !f.Any(func(n *ir.Node) bool {
			return n.InLoop && cfg.InnermostLoop(f, f.BlockOf(n)) == head && (n.WaitsOnTimer || len(cfg.RetryBlocks(f, n)) > 0)
		})
	}
	return f.LoopBody && !f.Any(func(n *ir.Node) bool { return n.WaitsOnTimer }) || c.Node.InLoop && slices.ContainsFunc(f.Blocks[f.BlockOf(c.Node)].Loops, goesOn)
}

// runsEachRound reports whether c is in a loop that has no round without it, and that does more than try it again.
func runsEachRound(c ir.Call) bool {
	own := c.Func.BlockOf(c.Node)
	avoidsCall := func(block, _ int) bool { return block != own }
	return isRepeated(c) && (!c.Node.InLoop || !cfg.Repeats(c.Func, cfg.InnermostLoop(c.Func, own), avoidsCall))
}

// isMadeBy reports whether the program of main may make the call c.
func (ix *Index) isMadeBy(main *ir.Func, c ir.Call) bool {
	return !c.Func.Synthetic && ix.runs(c.Func) && ix.sharesProgram(main, c.Func)
}
