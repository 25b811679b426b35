package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/summary"
)

// This file examines what a function does with the row count of a write that succeeds only once.

// AppliesOnce reports whether a second run of e changes no row.
func AppliesOnce(e *ir.Effect) bool {
	return e.Kind == catalog.Write && (e.Op == catalog.Delete || classify.IgnoresDuplicates(e) || store.IsStateTransition(e))
}

// TestsResult reports whether the branch of b examines more of the results of n than
// whether it failed.
func TestsResult(b *ir.Block, n *ir.Node) bool {
	return slices.ContainsFunc(b.CallTests(), func(t ir.CallTest) bool { return t.Node == n.ID && t.Kind != ir.TestsSuccess })
}

// FailsOnResult reports whether f creates an error depending on the results of n.
func FailsOnResult(f *ir.Func, n *ir.Node) bool {
	return slices.ContainsFunc(f.Blocks, func(b ir.Block) bool {
		return TestsResult(&b, n) && !b.If.TestsError() && slices.ContainsFunc(b.Succs, func(to int) bool { return cfg.ReturnsNewError(f, to) })
	})
}

// IsIgnoredClaim reports whether e, the effect of n, claims the message and f never learns
// whether it succeeded.
func (cs *Checks) IsIgnoredClaim(f *ir.Func, n *ir.Node, e *ir.Effect) bool {
	if e.Kind != catalog.Write || !IsClaimingInsert(e) || !n.ResultsIgnored {
		return false
	}
	return cs.isInboxInsert(f, n, e) && !readsAfter(f, n, e)
}

// readsAfter reports whether f reads the table of insert again after the call claim.
func readsAfter(f *ir.Func, claim *ir.Node, insert *ir.Effect) bool {
	reads := func(e *ir.Effect) bool { return e.Kind == catalog.Read && e.SeemsToShareTable(insert) }
	g := cfg.GraphOf(f)
	return f.Any(func(n *ir.Node) bool { return n.HasEffect(reads) && g.Before(claim, n) })
}

// isInboxInsert reports whether e only records that a message was processed.
func (cs *Checks) isInboxInsert(f *ir.Func, n *ir.Node, e *ir.Effect) bool {
	switch {
	case cs.prog.IR.Catalog.InboxTable(e.Table):
		return true
	case !InsertsOnlyKeys(e):
		return false
	case heuristic.InboxTable.Matches(e.Table):
		return true
	case !cs.prog.Handlers.Reaches(f.Symbol) || !cs.CallUsesMessage(f, n):
		return false
	}
	// Creating a row after other writes, or one that the function then updates, is not a claim.
	g := cfg.GraphOf(f)
	updatesRow := func(x *ir.Effect) bool { return x.Op == catalog.Update && x.SeemsToShareTable(e) }
	for m := range f.Calls() {
		writesEarlier := m.Kind == ir.NodeCall && g.Before(m, n) && summary.CallReaches(cs.prog.Summary, m, ir.Writes)
		if m != n && (writesEarlier || m.HasEffect(updatesRow)) {
			return false
		}
	}
	return true
}

// IsKeyedByMessage reports whether e finds or inserts its row by the ID of a message. The row is then
// a record of that message, whatever else it holds.
func (cs *Checks) IsKeyedByMessage(e *ir.Effect) bool {
	keys := [][]string{store.ConditionColumns(e)}
	if e.Statement != nil {
		keys = append(keys, e.Statement.ConflictColumns)
	}
	if table := cs.prog.Store.TableOf(e); table != nil && (e.Op == catalog.Insert || IsClaimingInsert(e)) {
		keys = append(keys, table.Keys...)
	}
	// With a further ID, the row links an event of the domain to something else.
	isOtherID := func(column string) bool {
		return heuristic.ReferenceColumn.Matches(column) && !heuristic.MessageIDColumn.Matches(column) && !heuristic.ScopeColumn.Matches(column)
	}
	return slices.ContainsFunc(keys, func(key []string) bool {
		return slices.ContainsFunc(key, heuristic.MessageIDColumn.Matches) && !slices.ContainsFunc(key, isOtherID)
	})
}
