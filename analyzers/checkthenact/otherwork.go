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
	later = slices.DeleteFunc(later, func(at ir.Call) bool { return at == mark || handlesFailure(at) })
	records := c.tablesInsertedBy(mark)
	found.OnlyPublishes = !cfg.Reaches(func(at ir.Call) bool { return isOtherWork(at, records) }, c.callsBelow, later...)
}

// callsBelow returns the calls that the callees of at make if nothing fails.
func (c *checker) callsBelow(at ir.Call) (calls []ir.Call) {
	for _, f := range c.pass.Callees(at.Node) {
		calls = append(calls, f.CallSites()...)
	}
	return slices.DeleteFunc(calls, func(at ir.Call) bool { return cfg.GraphOf(at.Func).OnErrorPath(at.Node) })
}

// tablesInsertedBy returns the tables to which mark or its callees add a row.
func (c *checker) tablesInsertedBy(mark ir.Call) (tables []ir.TableID) {
	for at := range cfg.Reachable(c.callsBelow, mark) {
		for i := range at.Node.Effects {
			if e := &at.Node.Effects[i]; e.Op == catalog.Insert || e.Op == catalog.Upsert {
				tables = append(tables, e.TableID())
			}
		}
	}
	return tables
}

// callsAfter returns the calls that may follow first in its function.
func callsAfter(first ir.Call) []ir.Call {
	graph := cfg.GraphOf(first.Func)
	return slices.DeleteFunc(first.Func.CallSites(), func(at ir.Call) bool { return !graph.Precedes(first.Node, at.Node) })
}

// isOtherWork reports whether a call changes something that neither an outbox nor the next message would make up for.
// records lists the tables that hold the mark.
func isOtherWork(at ir.Call, records []ir.TableID) bool {
	return at.Node.HasEffect(func(e *ir.Effect) bool {
		holdsMark := heuristic.InboxTable.Matches(e.Table) || slices.ContainsFunc(records, e.TableID().MustBe)
		switch {
		case e.Kind != catalog.Write:
			return e.Kind == catalog.SideEffect && takesData(at)
		case e.Op != catalog.Insert && holdsMark: // it completes or removes the mark
			return false
		}
		return !e.IsAuxiliary() && takesData(at) || len(store.IncrementedColumns(e)) > 0 // an increment matters even in a table named like a log
	})
}

// takesData reports whether the arguments of a call may differ between messages, unlike those of a heartbeat.
func takesData(at ir.Call) bool {
	return slices.ContainsFunc(at.Node.Origins, func(o ir.Origin) bool {
		n := at.Func.Node(o.Index)
		isOfOperands := o.Kind == ir.OriginCall && n != nil && !n.Recv && len(n.Effects) == 0 // which are origins too
		return !isOfOperands
	})
}
