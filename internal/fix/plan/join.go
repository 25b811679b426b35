package plan

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
)

// This file plans the transaction that a claim or a stored message shares with the work.

// writesWith returns the writes that run together with all of ops, below the function that leads to those.
func (p *planner) writesWith(ops ...*facts.Operation) facts.Operations {
	owner := facts.Operations(ops).Owner()
	// A transaction should not grow across a call to another service.
	calls := p.beside(ops[0]).Of(facts.Publish | facts.Request)
	before := calls.Where(func(c *facts.Operation) bool { return slicex.Count(ops, c.Precedes) == len(ops) })
	after := calls.Where(func(c *facts.Operation) bool { return !slices.ContainsFunc(ops, c.Precedes) })
	return p.ops.Of(facts.TableWrite | facts.OutboxWrite).Where(func(w *facts.Operation) bool {
		switch frames := w.FramesFrom(owner); {
		case slices.Contains(ops, w):
			return true
		case frames == nil, w.IsAuxiliary(), w.IsIndex(), slices.ContainsFunc(frames, facts.Frame.IsGo):
			return false
		case slices.ContainsFunc(ops, w.CommitsWith):
		case slices.ContainsFunc(before, w.Precedes), slices.ContainsFunc(after, func(c *facts.Operation) bool { return c.Precedes(w) }):
			return false
		case isSideTask(frames, calls) && !slices.ContainsFunc(ops, func(op *facts.Operation) bool { return op.IsBelow(frames[0].Pos) }):
			return false
		case ops[0].Kind == facts.TableWrite && usesSQL(w) != usesSQL(ops[0]): // another database
			return false
		}
		return !slices.ContainsFunc(ops, func(op *facts.Operation) bool { return !w.Accompanies(op) })
	})
}

// isSideTask reports whether the first of the frames starts work with steps of its own, which a rollback
// must not erase: it makes one of the requests, or has several layers and reports no failure.
func isSideTask(frames []facts.Frame, calls facts.Operations) bool {
	const layers = 3 // more than a repository's method and its statement
	return len(frames) >= layers && !frames[0].HasError() ||
		slices.ContainsFunc(calls.Of(facts.Request), func(c *facts.Operation) bool { return c.IsBelow(frames[0].Pos) })
}

// join adds the steps that put writes, which is not empty, into one transaction. with names a new
// statement that belongs there too, or is "".
func (p *planner) join(writes facts.Operations, with string) {
	first, owner := writes[0], writes.Owner()
	apart := writes[1:].Where(func(w *facts.Operation) bool { return !w.CommitsWith(first) })
	if first.InTx() && len(apart) == 0 {
		p.stepAt(first.Statement.Pos, first.Statement.Func+" writes to "+cmp.Or(first.Table, "the database")+" in a transaction already. Run "+cmp.Or(with, "the statement of the next step")+" in that transaction, before the commit."+
			when(with != "" && first.Statement.Func != p.call().Func, " Pass that function what it needs; its other callers stay as they are."), "")
		return
	}
	lines := slicex.Map(writes, func(w *facts.Operation) string {
		return p.describe(w) + when(w.Statement.Pos != w.At.Pos, " at "+p.place(w.Statement.Pos)) + when(w.InTx(), ", in a transaction today")
	})
	means := libraries[first.Library].begin
	if slices.ContainsFunc(writes, (*facts.Operation).InTx) {
		means = "the one that exists"
	} else if helper, ok := p.flow.TxHelper(); ok {
		means = helper.Func + " (" + p.place(helper.Pos) + ")"
	}
	text := "In " + owner.Func + ", run " + when(with != "", with+" and ") + cmp.Or(when(len(writes) == 1, "this write"), "these writes") + " in one transaction" + when(means != "", ", using "+means) +
		". Pass that transaction to each query on the way" + when(first.Statement.IsGenerated() && sqlcHeader.MatchString(first.SQL()), ", with WithTx") + ", and leave other callers of those functions as they are:"
	p.stepAt(owner.Pos, text, listing(lines))

	fallbacks := p.ops.Of(facts.TableRead | facts.TableWrite).Where(func(op *facts.Operation) bool {
		return followsError(op) && slices.ContainsFunc(writes, func(w *facts.Operation) bool { return w.Precedes(op) && op.IsBelow(w.At.Pos) })
	})
	p.caution("These statements follow a failed one, which in PostgreSQL aborts the transaction. Avoid that failure, as with ON CONFLICT DO NOTHING, or run them after the rollback:",
		"it follows a failure, which aborts a PostgreSQL transaction", p.describeAll(fallbacks))

	between := p.beside(first).Of(facts.Outside).Where(func(op *facts.Operation) bool {
		return first.Precedes(op) && op.Precedes(writes.Last()) && (op.Kind != facts.KeyWrite || !op.IsCited && op.Library != "")
	})
	p.caution("These calls are between those writes, and a rollback does not undo them:", "", slicex.Map(between, func(op *facts.Operation) string {
		return p.describe(op) + "; " + outsideTx[op.Kind]
	}))
}

var outsideTx = map[facts.OperationKind]string{
	facts.KeyWrite: "update it after the commit",
	facts.Publish:  "store it in an outbox in the transaction",
	facts.Request:  "store it as a job in the transaction, or else give it an idempotency key first",
}

// swallowed returns a line for each of the calls whose error may be lost.
func (p *planner) swallowed(frames []facts.Frame) (lines []string) {
	for _, f := range frames {
		switch {
		case !f.SwallowsError():
		case f.IsRetried(): // the analysis does not count attempts, so it may take a way out that the last one cannot
			lines = append(lines, fmt.Sprintf("%s: %s retries %s; check that it returns the last error", p.place(f.Pos), f.Func, f.Callee))
		default:
			lines = append(lines, fmt.Sprintf("%s: %s may drop the error of %s", p.place(f.Pos), f.Func, f.Callee))
		}
	}
	return lines
}

// failTogether adds the step that makes a failure of one of the writes reach the sender of the message.
func (p *planner) failTogether(writes facts.Operations) {
	lines := p.swallowed(slices.Concat(slicex.Map(writes, (*facts.Operation).Frames)...))
	outcome := "lead to a limited number of retries, and then to a dead letter"
	if _, how := p.flow.Receiver(); how == facts.ByResponse {
		outcome = "be answered with status 500"
	}
	p.caution("A failed write must roll the transaction back, and "+outcome+". One that may fail without harm goes after the commit. Today:", "make sure that this failure leads to a redelivery", lines)
}
