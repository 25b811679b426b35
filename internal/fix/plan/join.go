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
	spanned := p.ops.Where(func(op *facts.Operation) bool { return op == other || slices.Contains(writes, op) })
	owner := p.shownCall(ordered.First())
	if len(spanned) > 1 {
		owner = spanned.Owner()
	}
	for _, w := range writes {
		if !slices.Contains(ordered, w) { // the mark of a worker, which is above the flow
			ordered, owner = append(ordered, w), w.Frames()[0]
		}
	}
	// An operation is named by the call of the owner that leads to it.
	inOwner := func(w *facts.Operation) facts.Frame { return append(w.FramesFrom(owner), w.At)[0] }
	first, last := ordered.First(), ordered.Last()
	apartFrom := func(w *facts.Operation) facts.Operations {
		return ordered.Where(func(op *facts.Operation) bool { return op != w && !op.CommitsWith(w) })
	}
	if first.InTx() && len(apartFrom(first)) == 0 {
		return "the transaction of the write at " + p.place(last.Statement.Pos)
	}

	calls := enumerate(slicex.Map(ordered, func(w *facts.Operation) string { return p.cite(inOwner(w)) }))
	// A caller that the trace does not show, such as a middleware, may have begun one.
	text := "In " + owner.Func + ", begin a transaction unless there is one, and pass it down to " + calls + "."
	if held := ordered.Where((*facts.Operation).InTx).First(); held != nil {
		text = "Extend the transaction of the write at " + p.place(held.Statement.Pos) + " to " + p.citeAll(apartFrom(held)...) + "."
	}
	end := spanned.Last()
	next, storesMore := p.endOfTransaction(end, other)
	text += " Commit on each successful path, right after " + either(other != end, "its last write", either(storesMore, "all messages are stored", "the message is stored"))
	if next != nil {
		call := inOwner(next)
		if call == inOwner(end) { // one call does both
			call = next.At
		}
		text += " and before " + p.cite(call)
	}
	p.stepAt(inOwner(first).Pos, text+".", "")
	p.cautionAboutTransaction(ordered, other != nil)
	return "that transaction"
}

// endOfTransaction returns the first work after end that must wait for the commit, or nil. storesMore reports
// whether the plan stores further messages before that, as it does that of send, which may be nil.
func (p *planner) endOfTransaction(end, send *facts.Operation) (next *facts.Operation, storesMore bool) {
	for _, op := range p.workAfter(end).Where(leavesDatabase) {
		isStored := send != nil && (p.isAtFinding(op) || slices.ContainsFunc(send.OtherPublishes(), op.IsBelow))
		if !isStored {
			return op, storesMore
		}
		storesMore = true
	}
	return nil, storesMore
}

// leavesDatabase reports whether op is work that no rollback undoes.
func leavesDatabase(op *facts.Operation) bool { return op.Kind&facts.Outside != 0 || usesRedis(op) }

// callsBetween returns the publishes and requests that run between two operations, which may be in any order.
func (p *planner) callsBetween(a, b *facts.Operation) facts.Operations {
	if slices.Index(p.ops, b) < slices.Index(p.ops, a) {
		a, b = b, a
	}
	return p.between(a, b, facts.Publish|facts.Request)
}

// isPerItem reports whether a loop makes write for items that commit or fail independently, and other is outside
// that loop. In one transaction with other, the failure of one item would undo them all.
func isPerItem(write, other *facts.Operation) bool {
	owner := facts.Operations{write, other}.Owner()
	frames, ofOther := write.FramesFrom(owner), other.FramesFrom(owner)
	for i, frame := range frames {
		sharesLoop := i == 0 && len(ofOther) > 0 && ofOther[0].InLoop()
		switch s := frame.Site(); {
		case !frame.InLoop(), sharesLoop:
		case write.InTx() && !frame.MayBeInTx(): // each item has its own transaction
			return true
		case !write.InTx() && s != nil && !frame.ReturnsError() && !exitsOnError(s): // the loop goes on after a failure
			return true
		}
	}
	return false
}

// cautionAboutTransaction says what else changes if writes, which are in their order, get a new transaction.
// storesMessage reports whether the plan replaces the finding's call by an insert.
func (p *planner) cautionAboutTransaction(writes facts.Operations, storesMessage bool) {
	first, last := writes.First(), writes.Last()
	if !p.isRelational(first) {
		p.caution(cmp.Or(catalog.TraitsOf(first.Library).Transaction, "If this store has no transactions, these steps do not apply."))
	}
	if first.Library != last.Library {
		p.caution("The writes use different libraries. They must be in one database to share a transaction.")
	}
	isLeftOut := func(op *facts.Operation) bool {
		return !slices.Contains(writes, op) && !usesRedis(op) && !slices.ContainsFunc(writes, op.CommitsWith)
	}
	if inner := p.between(first, last, facts.TableWrite|facts.TableRead).Where(isLeftOut); len(inner) > 0 {
		p.caution("Pass the transaction to " + p.citeAll(inner...) + " too, or it may wait for the transaction's locks.")
	}
	remains := func(op *facts.Operation) bool { return !storesMessage || !p.isAtFinding(op) }
	if outside := p.between(first, last, facts.Outside).Where(remains); len(outside) > 0 {
		p.caution("A rollback does not undo " + p.citeAll(outside...) + ", so keep that out of the transaction. " +
			"Store it as a job, or make it safe to repeat and run it first. If you can do neither, accept the finding instead.")
	}
	for _, w := range writes {
		if len(writes) > 1 && w.At.DropsError() && !w.InTx() {
			p.caution("Today the code goes on if " + p.citeAll(w) + " fails. In the transaction, return that error, or use a savepoint.")
			break
		}
	}
}
