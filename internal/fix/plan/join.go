package plan

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// join adds the step that puts writes into one transaction, unless they are in one. It returns the
// words by which a later step refers to that transaction.
func (p *planner) join(writes ...*facts.Operation) (tx string) { return p.joinAround(nil, writes...) }

// joinAround is like join, but the transaction must also reach the place of other, which may be nil.
func (p *planner) joinAround(other *facts.Operation, writes ...*facts.Operation) (tx string) {
	// They are named in their order, and each once.
	ordered := p.ops.Where(func(op *facts.Operation) bool { return slices.Contains(writes, op) })
	owner := p.shownCall(ordered.First())
	if spanned := p.ops.Where(func(op *facts.Operation) bool { return op == other || slices.Contains(writes, op) }); len(spanned) > 1 {
		owner = spanned.Owner()
	}
	for _, w := range writes {
		if !slices.Contains(ordered, w) { // the mark of a worker, which is above the flow
			ordered, owner = append(ordered, w), w.Frames()[0]
		}
	}
	// A write is named by the call of the owner that leads to it.
	inOwner := func(w *facts.Operation) facts.Frame { return append(w.FramesFrom(owner), w.At)[0] }
	first, last := ordered.First(), ordered.Last()
	isApart := func(w *facts.Operation) bool { return w != first && !w.CommitsWith(first) }
	if first.InTx() && !slices.ContainsFunc(ordered, isApart) {
		return "the transaction of the write at " + p.place(last.Statement.Pos)
	}
	if held := ordered.Where((*facts.Operation).InTx).First(); held != nil {
		others := ordered.Where(func(w *facts.Operation) bool { return w != held })
		p.stepAt(others.First().At.Pos, "Move "+p.citeAll(others...)+" into the transaction of the write at "+
			p.place(held.Statement.Pos)+", and run each statement on that transaction.", "")
	} else {
		// A caller that the trace does not show, such as a middleware, may have begun one.
		calls := slicex.Map(ordered, func(w *facts.Operation) string { return p.cite(inOwner(w)) })
		p.stepAt(inOwner(first).Pos, "In "+owner.Func+", begin a transaction unless there is one, and pass it down to "+
			enumerate(calls)+". Commit it at the end.", "")
	}
	p.cautionAboutTransaction(ordered)
	return "that transaction"
}

// cautionAboutTransaction says what else changes if writes, which are in their order, get a new transaction.
func (p *planner) cautionAboutTransaction(writes facts.Operations) {
	first, last := writes.First(), writes.Last()
	if !p.isRelational(first) {
		p.caution(cmp.Or(catalog.TraitsOf(first.Library).Transaction, "If this store has no transactions, these steps do not apply."))
	}
	if first.Library != last.Library {
		p.caution("The writes use different libraries. They must be in one database to share a transaction.")
	}
	if inner := p.between(first, last, facts.TableWrite); len(inner) > 0 {
		p.caution("Pass the transaction to " + p.citeAll(inner...) + " too, or it may wait for the transaction's locks.")
	}
	if outside := p.between(first, last, facts.Outside); len(outside) > 0 {
		p.caution("A rollback does not undo " + p.citeAll(outside...) + ". Make it safe to repeat, or store it as a job.")
	}
}
