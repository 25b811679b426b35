package plan

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/facts"
)

// join adds the step that puts one or more writes into one transaction. with names a new statement that
// belongs there too, or is "".
func (p *planner) join(with string, ops ...*facts.Operation) {
	writes := p.ops.Where(func(op *facts.Operation) bool { return slices.Contains(ops, op) })
	first, owner := writes[0], writes.Owner()
	apart := writes[1:].Where(func(w *facts.Operation) bool { return !w.CommitsWith(first) })
	if first.InTx() && len(apart) == 0 {
		p.stepAt(first.Statement.Pos, first.Statement.Func+" writes to "+cmp.Or(first.Table, "the database")+" in a transaction already. Run "+
			cmp.Or(with, "the statement of the next step")+" in that transaction, before the commit.", "")
		p.note(otherCallers)
		return
	}
	// A caller that the trace does not show, such as a middleware, may have begun one.
	p.stepAt(owner.Pos, "Run "+when(with != "", with+" and ")+cmp.Or(when(len(writes) == 1, "this write"), "these writes")+
		" in one transaction. Begin one unless the code has one, and pass it to each query on the way:", listing(p.describeAll(writes)))
	p.note("Include any other write that must commit with it, and any statement on its rows. Move no cache update, goroutine or call to another service into it.",
		"If the code tolerates a failure of such another statement today, that must not roll back the rest.",
		otherCallers,
		when(len(writes) > 1, "This needs the writes to be in one database."),
		p.transactionNote(first))
}

// transactionNote says what a transaction takes in the store of op, or returns "" for a usual SQL database.
func (p *planner) transactionNote(op *facts.Operation) string {
	if p.isRelational(op) {
		return ""
	}
	return cmp.Or(libraries[op.Library].transaction, "If this store has no transactions, stop here: these steps do not apply.")
}
