package checkthenact

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/store"
)

// This file tells whether an early mark can lose more than an event. If it cannot, the finding of
// publishoutsidetx for that event stands for it.

// noteOtherWork sets OnlyPublishes in the finding of r if it is an early mark, and no call after that does other work.
func (c *checker) noteOtherWork(r *report) {
	found := r.finding.Check
	if r.finding.Category != markBefore || found == nil {
		return
	}
	i := slices.IndexFunc(r.site.Calls, func(at ir.Call) bool { return at.Node.Pos.Start() == found.Effect })
	if i < 0 {
		return
	}
	mark, effect := r.site.At, r.site.Calls[i]
	later := slices.Concat([]ir.Call{effect}, callsAfter(mark), callsAfter(effect))
	graph := cfg.GraphOf(effect.Func)
	handlesFailure := func(at ir.Call) bool { // a crash does not lose what only a failure asks for
		return at != effect && at.Func == effect.Func && graph.AlwaysPrecedes(effect.Node, at.Node) && graph.OnErrorPath(at.Node)
	}
	found.OnlyPublishes = !slices.ContainsFunc(later, func(at ir.Call) bool { return at != mark && !handlesFailure(at) && c.working.At(at) })
}

// callsAfter returns the calls that may follow first in its function.
func callsAfter(first ir.Call) []ir.Call {
	graph := cfg.GraphOf(first.Func)
	return slices.DeleteFunc(first.Func.CallSites(), func(at ir.Call) bool { return !graph.Precedes(first.Node, at.Node) })
}

// isOtherWork reports whether a call changes something that no outbox would make up for.
func isOtherWork(at ir.Call) bool {
	return at.Node.HasEffect(func(e *ir.Effect) bool {
		switch {
		case e.Kind != catalog.Write:
			return e.Kind == catalog.SideEffect
		case e.Op != catalog.Insert && heuristic.InboxTable.Matches(e.Table): // it completes or removes the mark
			return false
		}
		return !e.IsAuxiliary() || len(store.IncrementedColumns(e)) > 0 // an increment matters even in a table named like a log
	})
}
