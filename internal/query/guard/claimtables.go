package guard

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file lets the writes to different tables share their searches for claims. The table of the
// guarded write matters only to a delete from it or a conditional write to it; see isOnGuardedTable.

// claimTables holds what is known of those statements.
type claimTables struct {
	own   memo.Map[*ir.Func, tableUse]
	below memo.Search[claimQuery, bool]
}

// A tableUse lists the tables of such statements in one function, and its callees.
type tableUse struct {
	tables  []ir.TableID
	callees []*ir.Func
}

// generalized returns q without its table, if that cannot change the answer.
func (fd *claimFinder) generalized(q claimQuery) claimQuery {
	if !q.table.IsUnknown() && !fd.tableMatters(q.f, q.table) {
		q.table = ir.TableID{}
	}
	return q
}

func (fd *claimFinder) tableMatters(f *ir.Func, table ir.TableID) bool {
	return memo.Visit(&fd.tables.below, claimQuery{f: f, table: table}, func() bool {
		use := memo.Get(&fd.tables.own, f, fd.findTableUse)
		return slices.ContainsFunc(use.tables, table.IsLikely) ||
			slices.ContainsFunc(use.callees, func(g *ir.Func) bool { return fd.tableMatters(g, table) })
	})
}

func (fd *claimFinder) findTableUse(f *ir.Func) (use tableUse) {
	for n := range f.Calls() {
		effects := EffectsOf(n)
		if len(n.Effects) == 0 && n.Entry == nil { // as in claimPassedToHelper
			effects = slices.Concat(effects, classify.PassedEffects(n))
		}
		for i := range effects {
			if e := &effects[i]; e.Op == catalog.Delete || e.Op == catalog.Conditional {
				use.tables = append(use.tables, e.KnownTable())
			}
		}
		use.callees = append(use.callees, fd.Callees(f, n)...)
	}
	return use
}
